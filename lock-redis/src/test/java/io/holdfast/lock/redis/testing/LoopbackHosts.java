package io.holdfast.lock.redis.testing;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A name service in which each name is that of this machine. */
public final class LoopbackHosts extends AddressResolverGroup<InetSocketAddress> {

  private final Supplier<CompletionStage<List<InetAddress>>> listing;

  /** Creates a name service that uses the supplier for each lookup of all addresses. */
  public LoopbackHosts(Supplier<CompletionStage<List<InetAddress>>> listing) {
    this.listing = listing;
  }

  /** Returns a name service that lists these addresses at once. */
  public static LoopbackHosts listing(InetAddress... all) {
    return new LoopbackHosts(() -> CompletableFuture.completedStage(List.of(all)));
  }

  /** Returns a name service that implements only the lookup that Lettuce uses. */
  public static LoopbackHosts firstAddressOnly() {
    return new LoopbackHosts(() -> {
      throw new UnsupportedOperationException();
    });
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
    return new InetNameResolver(executor) {
      @Override
      protected void doResolve(String name, Promise<InetAddress> address) {
        address.setSuccess(InetAddress.getLoopbackAddress());
      }

      @Override
      protected void doResolveAll(String name, Promise<List<InetAddress>> addresses) {
        listing.get().thenAccept(addresses::setSuccess);
      }
    }.asAddressResolver();
  }
}
