package io.holdfast.lock.redis.internal.connection;

import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.resource.EventLoopGroupProvider;
import io.lettuce.core.resource.Transports;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;

/**
 * The I/O threads of a Lettuce client, which all of its connections share.
 *
 * <p>A connection moves to another of these threads when it is opened again. So all of them count,
 * not only those that serve the connections of the lock client at the moment.
 */
public final class IoThreads {

  private final EventExecutor[] threads;

  private IoThreads(EventExecutor[] threads) {
    this.threads = threads;
  }

  /** Finds the threads of a client that has opened a connection. */
  public static IoThreads of(AbstractRedisClient client) {
    EventLoopGroupProvider provider = client.getResources().eventLoopGroupProvider();
    // Returns the group that the client uses, and counts its users. The client remains one of them,
    // so the group goes on.
    EventLoopGroup group = provider.allocate(Transports.eventLoopGroupClass());
    var _ = provider.release(group, 0, 0, TimeUnit.SECONDS);
    return new IoThreads(
        StreamSupport.stream(group.spliterator(), false).toArray(EventExecutor[]::new));
  }

  /** Returns the one that was created last. Earlier ones may have been replaced. */
  public EventExecutor last() {
    return threads[threads.length - 1];
  }

  /** Returns whether the current thread is one of them. */
  public boolean includeCurrentThread() {
    for (EventExecutor thread : threads) {
      if (thread.inEventLoop()) {
        return true;
      }
    }
    return false;
  }
}
