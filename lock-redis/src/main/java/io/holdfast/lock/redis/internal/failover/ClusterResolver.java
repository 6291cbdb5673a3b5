package io.holdfast.lock.redis.internal.failover;

import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.HostLookup;
import io.holdfast.lock.redis.internal.connection.JvmResolver;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.holdfast.lock.spi.TimeSource;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the address of a host name for a cluster client. Lettuce opens the connections of a
 * cluster itself, tries only the one address that its resolver returns, and repeats an attempt that
 * has failed.
 *
 * <pre>
 * event                                    result
 * a lookup succeeds                        the last good address if the answer has it, else the first
 * a lookup fails, or takes too long        the same, from the previous answer
 * a connection fails before any reply,     all addresses are probed, and the first that replies
 *   or has no reply for a second           becomes the last good address
 * that is another address                  the connection is closed, so that Lettuce tries again
 * </pre>
 *
 * <p>A healthy server is never probed, because it would count each probe as an error. Thread-safe.
 */
public final class ClusterResolver extends AddressResolverGroup<InetSocketAddress> {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterResolver.class);

  /** The time after which RFC 8767 recommends the use of an expired answer. */
  private static final Duration LOOKUP_TIMEOUT = Duration.ofMillis(1800);

  private static final Duration PROBE_DELAY = Duration.ofSeconds(1);

  private final AddressResolverGroup<?> resolvers;
  private final boolean isTls;

  /** The last answer for each name, with the last good address first. */
  private final Map<InetSocketAddress, List<InetSocketAddress>> answers = new ConcurrentHashMap<>();

  /**
   * Creates a resolver.
   *
   * @param resolvers look up the names, without blocking
   */
  public ClusterResolver(AddressResolverGroup<?> resolvers, boolean isTls) {
    this.resolvers = resolvers;
    this.isTls = isTls;
  }

  /**
   * Watches a new connection until its first reply. Call this after the application has added its
   * handlers, so that a connection through a proxy shows the proxy's address, and causes no probes.
   */
  public void watch(Channel connection) {
    connection.pipeline().addFirst(new FirstReply());
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor ioThread) {
    return new Resolver(ioThread);
  }

  private static List<InetSocketAddress> startingWith(
      InetSocketAddress first, List<InetSocketAddress> addresses) {
    return addresses.stream().sorted(Comparator.comparing(next -> !next.equals(first))).toList();
  }

  private final class Resolver extends AbstractAddressResolver<InetSocketAddress> {

    private final AddressResolver<?> names;

    Resolver(EventExecutor ioThread) {
      super(ioThread, InetSocketAddress.class);
      this.names = resolvers.getResolver(ioThread);
    }

    /** An application's resolver may leave the lookup to a proxy. */
    @Override
    protected boolean doIsResolved(InetSocketAddress address) {
      return !names.isSupported(address) || names.isResolved(address);
    }

    @Override
    protected void doResolve(InetSocketAddress name, Promise<InetSocketAddress> result) {
      complete(
          result,
          JvmResolver.isFixed(name.getHostString())
              ? HostLookup.stageOf(names.resolve(name)).thenApply(InetSocketAddress.class::cast)
              : lookUp(name).thenApply(answer -> answer.get(0)));
    }

    @Override
    protected void doResolveAll(InetSocketAddress name, Promise<List<InetSocketAddress>> result) {
      complete(result, lookUp(name));
    }

    /** A late answer is kept for the next connection. */
    private CompletionStage<List<InetSocketAddress>> lookUp(InetSocketAddress name) {
      List<InetSocketAddress> previous = answers.get(name);
      CompletionStage<List<InetSocketAddress>> lookup =
          HostLookup.lookUp(resolvers, executor(), name)
              .thenApply(
                  answer ->
                      answers.merge(name, answer, (old, now) -> startingWith(old.get(0), now)));
      if (previous == null) {
        return lookup;
      }
      TimeSource time = new IoThreadTime(executor());
      return Timeouts.copy(lookup, time, LOOKUP_TIMEOUT, late -> late.complete(previous))
          .exceptionally(
              failure -> {
                LOG.debug("Cannot look up {}; using its previous addresses", name, failure);
                return previous;
              });
    }

    private <T> void complete(Promise<T> result, CompletionStage<T> stage) {
      stage.whenComplete(
          (value, failure) -> {
            if (failure == null) {
              result.trySuccess(value);
            } else {
              result.tryFailure(Failures.root(failure));
            }
          });
    }
  }

  /** Searches for a better address if its connection gets no reply. Runs on that I/O thread. */
  private final class FirstReply extends ChannelDuplexHandler {

    private boolean hasSearched;
    private boolean hasReply;

    @Override
    public void connect(
        ChannelHandlerContext context,
        SocketAddress remote,
        SocketAddress local,
        ChannelPromise result) {
      if (remote instanceof InetSocketAddress address) {
        searchIfSilent(context.channel(), address);
      }
      var unused = context.connect(remote, local, result);
    }

    private void searchIfSilent(Channel connection, InetSocketAddress address) {
      Runnable search = () -> searchOnce(connection, address);
      TimeSource.Cancellable timer =
          new IoThreadTime(connection.eventLoop()).schedule(PROBE_DELAY, search);
      var unused =
          connection
              .closeFuture()
              .addListener(
                  closed -> {
                    timer.cancel();
                    search.run();
                  });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object reply) {
      hasReply = true;
      context.pipeline().remove(this);
      context.fireChannelRead(reply);
    }

    private void searchOnce(Channel connection, InetSocketAddress address) {
      if (!hasReply && !hasSearched) {
        hasSearched = true;
        answers.forEach(
            (name, answer) -> {
              if (answer.size() > 1 && answer.contains(address)) {
                search(connection, name, startingWith(address, answer));
              }
            });
      }
    }

    private void search(
        Channel connection, InetSocketAddress name, List<InetSocketAddress> addresses) {
      EventLoop ioThread = connection.eventLoop();
      AddressRace.run(
              addresses,
              next -> AddressProbe.start(ioThread, next, isTls),
              new IoThreadTime(ioThread))
          .thenAccept(
              good -> {
                if (!hasReply && !good.equals(addresses.get(0))) {
                  answers.computeIfPresent(name, (any, answer) -> startingWith(good, answer));
                  var unused = connection.close();
                }
              });
    }
  }

  /** Runs tasks on an I/O thread, and drops them when that thread shuts down. */
  private record IoThreadTime(EventExecutor ioThread) implements TimeSource {

    @Override
    public long nanoTime() {
      return System.nanoTime();
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      Future<?> timer = ioThread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    }
  }
}
