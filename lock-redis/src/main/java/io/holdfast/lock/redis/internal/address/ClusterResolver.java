package io.holdfast.lock.redis.internal.address;

import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.spi.TimeSource;
import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Gives a cluster client the first address of each {@link HostName}. Lettuce opens the connections
 * of a cluster itself, tries only the one address that its resolver returns, and repeats an attempt
 * that has failed. {@link NewConnection} moves a failed address to the end, so the next attempt
 * gets another address. Thread-safe.
 */
public final class ClusterResolver extends AddressResolverGroup<InetSocketAddress> {

  private final AddressResolverGroup<?> resolvers;
  private final HostNames names;
  private final TimeSource time;

  /**
   * Creates a resolver.
   *
   * @param resolvers look up the names, without blocking
   */
  public ClusterResolver(AddressResolverGroup<?> resolvers, HostNames names, TimeSource time) {
    this.resolvers = resolvers;
    this.names = names;
    this.time = time;
  }

  /** Returns how much longer than the connect timeout a start has to try the addresses so far. */
  public static Duration extraTime(AddressResolverGroup<?> resolvers) {
    return Duration.ofNanos(resolvers instanceof ClusterResolver own ? own.names.extraNanos() : 0);
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor ioThread) {
    return new Resolver(ioThread);
  }

  private final class Resolver extends AbstractAddressResolver<InetSocketAddress> {

    private final AddressResolver<?> resolver;

    Resolver(EventExecutor ioThread) {
      super(ioThread, InetSocketAddress.class);
      this.resolver = resolvers.getResolver(ioThread);
    }

    /** An application's resolver may leave the lookup to a proxy. */
    @Override
    protected boolean doIsResolved(InetSocketAddress address) {
      return !resolver.isSupported(address) || resolver.isResolved(address);
    }

    @Override
    protected void doResolve(InetSocketAddress name, Promise<InetSocketAddress> result) {
      complete(
          result,
          JvmResolver.isFixed(name.getHostString())
              ? HostLookup.stageOf(resolver.resolve(name)).thenApply(InetSocketAddress.class::cast)
              : addressesOf(name).thenApply(answer -> answer.get(0)));
    }

    @Override
    protected void doResolveAll(InetSocketAddress name, Promise<List<InetSocketAddress>> result) {
      complete(result, addressesOf(name));
    }

    private CompletionStage<List<InetSocketAddress>> addressesOf(InetSocketAddress name) {
      return new HostName(name, names, () -> HostLookup.lookUp(resolvers, executor(), name), time)
          .addresses();
    }

    private <T> void complete(Promise<T> result, CompletionStage<T> stage) {
      stage
          .thenApply(result::trySuccess)
          .exceptionally(failure -> result.tryFailure(Failures.root(failure)));
    }
  }
}
