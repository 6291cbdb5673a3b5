package io.holdfast.lock.redis.internal.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.resolver.NoopAddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lookups with the resolvers that applications bring. */
class HostLookupTest {

  private static final InetSocketAddress NAME = InetSocketAddress.createUnresolved("locks.test", 1);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private static List<InetSocketAddress> lookUpWith(AddressResolverGroup<?> resolvers) {
    return HostLookup.lookUp(resolvers, ImmediateEventExecutor.INSTANCE, NAME)
        .toCompletableFuture()
        .join();
  }

  private static AddressResolverGroup<?> listing(List<InetAddress> all) {
    return new AddressResolverGroup<InetSocketAddress>() {
      @Override
      protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
        return new InetNameResolver(executor) {
          @Override
          protected void doResolve(String name, Promise<InetAddress> address) {
            address.setSuccess(LOOPBACK);
          }

          @Override
          protected void doResolveAll(String name, Promise<List<InetAddress>> addresses) {
            addresses.setSuccess(all);
          }
        }.asAddressResolver();
      }
    };
  }

  @Test
  void resolverThatLeavesTheLookupToAProxy_givesTheName() {
    assertThat(lookUpWith(NoopAddressResolverGroup.INSTANCE)).containsExactly(NAME);
  }

  @Test
  void resolverThatListsNothing_isAskedForOneAddress() {
    assertThat(lookUpWith(listing(List.of()))).containsExactly(new InetSocketAddress(LOOPBACK, 1));
  }

  @Test
  void repeatedAddress_countsOnce() {
    assertThat(lookUpWith(listing(List.of(LOOPBACK, LOOPBACK)))).hasSize(1);
  }
}
