package io.holdfast.lock.redis.internal.address;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.redis.RedisLocks;
import io.lettuce.core.RedisClient;
import io.lettuce.core.resource.ClientResources;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.resolver.dns.DnsAddressResolverGroup;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Netty's DNS resolver, which Lettuce 7 uses by default, with a name server that is silent. */
@Tag("ci")
class NettyResolverIT {

  @Test
  void failedStart_duringALookup_doesNotBlockLaterLookupsOfTheName() throws Exception {
    try (DatagramSocket silent = new DatagramSocket(0, NetUtil.LOCALHOST4)) {
      DnsAddressResolverGroup resolvers =
          new DnsAddressResolverGroup(
              new DnsNameResolverBuilder()
                  .datagramChannelType(NioDatagramChannel.class)
                  .nameServerProvider(
                      new SingletonDnsServerAddressStreamProvider(
                          (InetSocketAddress) silent.getLocalSocketAddress()))
                  .searchDomains(List.of())
                  .queryTimeoutMillis(4_000));
      ClientResources resources = ClientResources.builder().addressResolverGroup(resolvers).build();
      EventLoopGroup ioThreads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
      try (RedisClient client = RedisClient.create(resources, "redis://locks.test:1?timeout=1s")) {
        assertThatThrownBy(
                RedisLocks.builder().client(client).connectTimeout(Duration.ofSeconds(1))::connect)
            .hasMessageContaining("unknown host");

        Future<?> later =
            resolvers
                .getResolver(ioThreads.next())
                .resolveAll(InetSocketAddress.createUnresolved("locks.test", 1));

        await().until(later::isDone);
      } finally {
        ioThreads.shutdownGracefully(0, 0, SECONDS).get();
        resources.shutdown(0, 0, SECONDS).get();
      }
    }
  }
}
