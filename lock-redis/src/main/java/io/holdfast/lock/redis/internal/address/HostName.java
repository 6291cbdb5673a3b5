package io.holdfast.lock.redis.internal.address;

import io.holdfast.lock.redis.internal.connection.NettyTimeSource;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.netty.bootstrap.BootstrapConfig;
import io.netty.resolver.AddressResolverGroup;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The host name of a server, for a client that can connect to each of the name's addresses. */
public final class HostName {

  private final PinningClient client;
  private final RedisURI uri;
  private final InetSocketAddress name;

  private HostName(PinningClient client, RedisURI uri, InetSocketAddress name) {
    this.client = client;
    this.uri = uri;
    this.name = name;
  }

  /**
   * Returns the host name of the URI, after the client's mapping of addresses. Returns nothing for
   * an IP address, this machine or a socket, and for a client that chooses the address itself.
   */
  public static Optional<HostName> of(RedisClient client, RedisURI uri) {
    String host = uri.getHost();
    return client instanceof PinningClient own
            && host != null
            && !JvmResolver.isFixed(host)
            && own.getResources().socketAddressResolver().resolve(uri)
                instanceof InetSocketAddress mapped
            && mapped.isUnresolved()
            && !JvmResolver.isFixed(mapped.getHostString())
        ? Optional.of(new HostName(own, uri, mapped))
        : Optional.empty();
  }

  /**
   * Returns all addresses, without blocking. Fails at the latest after the timeout of the URI. If
   * lookups are left to a proxy, the only address is the unresolved name.
   */
  public CompletionStage<List<InetSocketAddress>> lookUp() {
    BootstrapConfig netty = client.lookupSettings(uri);
    AddressResolverGroup<?> resolvers = netty.resolver();
    if (resolvers == null) {
      return CompletableFuture.completedStage(List.of(name));
    }
    return Timeouts.copy(
        HostLookup.lookUp(resolvers, netty.group().next(), name),
        new NettyTimeSource(client.getResources().timer()),
        uri.getTimeout(),
        late ->
            late.completeExceptionally(
                new UnknownHostException(name.getHostString() + ": the lookup timed out")));
  }
}
