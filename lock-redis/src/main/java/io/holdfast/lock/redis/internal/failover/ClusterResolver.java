package io.holdfast.lock.redis.internal.failover;

import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.HostLookup;
import io.holdfast.lock.redis.internal.connection.JvmResolver;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.holdfast.lock.spi.TimeSource;
import io.netty.channel.EventLoop;
import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the address of a host name for a cluster client. Lettuce opens the connections of a
 * cluster itself, and tries only the one address that its resolver returns.
 *
 * <pre>
 * the lookup                   the address
 * has one address              that address
 * has several addresses        the first that replies to a probe, starting with the last good one
 * fails, or takes too long     is chosen in the same way from the previous answer
 * </pre>
 *
 * <p>If no address replies, Lettuce gets the first one and reports why it cannot connect. It may
 * also succeed, for example through a proxy that the probes do not use. Thread-safe.
 */
public final class ClusterResolver extends AddressResolverGroup<InetSocketAddress> {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterResolver.class);

  /** The time after which RFC 8767 recommends the use of an expired answer. */
  private static final Duration LOOKUP_TIMEOUT = Duration.ofMillis(1800);

  private final AddressResolverGroup<?> resolvers;
  private final boolean isTls;
  private final Map<InetSocketAddress, List<InetSocketAddress>> answers = new ConcurrentHashMap<>();
  private final Map<InetSocketAddress, InetSocketAddress> lastGood = new ConcurrentHashMap<>();

  /**
   * Creates a resolver.
   *
   * @param resolvers look up the names, without blocking
   */
  public ClusterResolver(AddressResolverGroup<?> resolvers, boolean isTls) {
    this.resolvers = resolvers;
    this.isTls = isTls;
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor ioThread) {
    return new Resolver((EventLoop) ioThread);
  }

  /** Does all its work on one I/O thread, and is abandoned when that thread shuts down. */
  private final class Resolver extends AbstractAddressResolver<InetSocketAddress>
      implements TimeSource {

    private final EventLoop ioThread;
    private final AddressResolver<?> names;

    Resolver(EventLoop ioThread) {
      super(ioThread, InetSocketAddress.class);
      this.ioThread = ioThread;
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
              : lookUp(name).thenCompose(answer -> choose(name, answer)));
    }

    @Override
    protected void doResolveAll(InetSocketAddress name, Promise<List<InetSocketAddress>> result) {
      complete(result, lookUp(name));
    }

    /** A late answer is kept for the next connection. */
    private CompletionStage<List<InetSocketAddress>> lookUp(InetSocketAddress name) {
      List<InetSocketAddress> previous = answers.get(name);
      CompletionStage<List<InetSocketAddress>> lookup =
          HostLookup.lookUp(resolvers, ioThread, name)
              .thenApply(
                  answer -> {
                    answers.put(name, answer);
                    return answer;
                  });
      if (previous == null) {
        return lookup;
      }
      return Timeouts.copy(lookup, this, LOOKUP_TIMEOUT, late -> late.complete(previous))
          .exceptionally(
              failure -> {
                LOG.debug("Cannot look up {}; using its previous addresses", name, failure);
                return previous;
              });
    }

    private CompletionStage<InetSocketAddress> choose(
        InetSocketAddress name, List<InetSocketAddress> answer) {
      if (answer.size() == 1) {
        return CompletableFuture.completedStage(answer.get(0));
      }
      InetSocketAddress last = lastGood.get(name);
      List<InetSocketAddress> ordered =
          answer.stream().sorted(Comparator.comparing(next -> !next.equals(last))).toList();
      return AddressRace.run(ordered, next -> AddressProbe.start(ioThread, next, isTls), this)
          .thenApply(
              good -> {
                lastGood.put(name, good);
                return good;
              })
          .exceptionally(noReply -> ordered.get(0));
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
