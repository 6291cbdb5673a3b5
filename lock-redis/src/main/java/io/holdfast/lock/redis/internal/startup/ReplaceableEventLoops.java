package io.holdfast.lock.redis.internal.startup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.channel.AbstractEventLoopGroup;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The I/O threads of a client, which are replaced if one of them has ended. An event loop of Netty
 * ends permanently after an {@link Error}, for example while the memory is full, and Lettuce never
 * asks for another group. Its connections then stop replying, and those that replace them get new
 * threads.
 */
final class ReplaceableEventLoops extends AbstractEventLoopGroup {

  private static final Logger LOG = LoggerFactory.getLogger(ReplaceableEventLoops.class);

  private final Supplier<EventLoopGroup> factory;

  /** The last group gets new connections; the others may still serve old connections. */
  @GuardedBy("this")
  private final List<EventLoopGroup> groups = new ArrayList<>();

  @GuardedBy("this")
  private boolean isEnding;

  ReplaceableEventLoops(Supplier<EventLoopGroup> factory) {
    this.factory = factory;
    groups.add(factory.get());
  }

  private synchronized EventLoopGroup current() {
    return groups.get(groups.size() - 1);
  }

  private synchronized EventLoopGroup working() {
    for (EventExecutor loop : current()) {
      if (loop.isShuttingDown() && !isEnding) {
        groups.add(factory.get());
        LOG.error("An I/O thread of the lock client has ended; new connections get new threads");
        break;
      }
    }
    return current();
  }

  private synchronized List<EventLoopGroup> end() {
    isEnding = true;
    return List.copyOf(groups);
  }

  @Override
  public synchronized Iterator<EventExecutor> iterator() {
    List<EventExecutor> loops = new ArrayList<>();
    groups.forEach(group -> group.forEach(loops::add));
    return loops.iterator();
  }

  @Override
  public EventLoop next() {
    return working().next();
  }

  @Override
  public ChannelFuture register(Channel channel) {
    return next().register(channel);
  }

  @Override
  public ChannelFuture register(ChannelPromise promise) {
    return next().register(promise);
  }

  @Deprecated
  @Override
  public ChannelFuture register(Channel channel, ChannelPromise promise) {
    return next().register(channel, promise);
  }

  @Override
  public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
    end()
        .forEach(group -> {
          var _ = group.shutdownGracefully(quietPeriod, timeout, unit);
        });
    return terminationFuture();
  }

  @Deprecated
  @Override
  public void shutdown() {
    var _ = shutdownGracefully();
  }

  @Override
  public Future<?> terminationFuture() {
    return current().terminationFuture();
  }

  @Override
  public boolean isShuttingDown() {
    return current().isShuttingDown();
  }

  @Override
  public boolean isShutdown() {
    return current().isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return current().isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return current().awaitTermination(timeout, unit);
  }
}
