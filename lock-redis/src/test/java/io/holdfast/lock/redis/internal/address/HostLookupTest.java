package io.holdfast.lock.redis.internal.address;

import static io.holdfast.lock.redis.testing.LoopbackHosts.listing;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.NoopAddressResolverGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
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

  @Test
  void resolverThatLeavesTheLookupToAProxy_givesTheName() {
    assertThat(lookUpWith(NoopAddressResolverGroup.INSTANCE)).containsExactly(NAME);
  }

  @Test
  void resolverThatListsNothing_isAskedForOneAddress() {
    assertThat(lookUpWith(listing())).containsExactly(new InetSocketAddress(LOOPBACK, 1));
  }

  @Test
  void repeatedAddress_countsOnce() {
    assertThat(lookUpWith(listing(LOOPBACK, LOOPBACK))).hasSize(1);
  }
}
