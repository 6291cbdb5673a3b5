package io.holdfast.lock.redis.internal.address;

import io.holdfast.lock.redis.internal.connection.NettyTimeSource;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.holdfast.lock.spi.TimeSource;
import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.BootstrapConfig;
import io.netty.resolver.AddressResolverGroup;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A Lettuce client that can connect to a chosen address of a host name. Lettuce itself tries only
 * the first address of a lookup, and a URI with an IP address would fail the TLS check of the name.
 */
@SuppressWarnings("deprecation") // Lettuce 6.8 has only the methods with Reactor's types.
public class PinningClient extends RedisClient {

  /** Lettuce asks for the address on the thread that starts to connect. */
  private static final ScopedValue<InetSocketAddress> PINNED = ScopedValue.newInstance();

  private final HostNames names;
  private volatile @Nullable BootstrapConfig lookupSettings;

  public PinningClient(ClientResources resources, RedisURI uri, HostNames names) {
    super(resources, uri);
    this.names = names;
  }

  /**
   * Starts to open a connection, which goes to the given address instead of that of its URI. Other
   * classes of clients ignore the address.
   *
   * @param address null to use the URI
   */
  public static <T> T pinned(@Nullable InetSocketAddress address, Supplier<T> connect) {
    return address == null ? connect.get() : ScopedValue.where(PINNED, address).call(connect::get);
  }

  @Override
  protected Mono<SocketAddress> getSocketAddress(RedisURI uri) {
    return PINNED.isBound() ? Mono.just(PINNED.get()) : super.getSocketAddress(uri);
  }

  /**
   * Returns a name whose lookups fail at the latest after its {@link KnownAddresses#lookupTimeout}.
   */
  HostName hostName(InetSocketAddress name, RedisURI uri) {
    TimeSource time = new NettyTimeSource(getResources().timer());
    return new HostName(name, names, () -> lookUp(name, uri, time), time);
  }

  /** If lookups are left to a proxy, the only address is the unresolved name. */
  private CompletionStage<List<InetSocketAddress>> lookUp(
      InetSocketAddress name, RedisURI uri, TimeSource time) {
    BootstrapConfig netty = lookupSettings(uri);
    AddressResolverGroup<?> resolvers = netty.resolver();
    if (resolvers == null) {
      return CompletableFuture.completedStage(List.of(name));
    }
    KnownAddresses known = names.get(name);
    return Timeouts.copy(
        HostLookup.lookUp(resolvers, netty.group().next(), name),
        time,
        known.lookupTimeout(uri.getTimeout()),
        late -> {
          known.gaveUp();
          late.completeExceptionally(
              new UnknownHostException(name.getHostString() + ": the lookup timed out"));
        });
  }

  /**
   * Returns the Netty settings for lookups. The application's customizer may replace the resolver,
   * for example to leave lookups to a proxy.
   *
   * <p>The result is kept, because each time the customizer may create a resolver with a socket of
   * its own, and Lettuce warns of socket options that the transport lacks.
   *
   * @param uri any URI with a host
   */
  private BootstrapConfig lookupSettings(RedisURI uri) {
    BootstrapConfig settings = lookupSettings;
    if (settings == null) {
      settings = bootstrap(uri).config();
      lookupSettings = settings;
    }
    return settings;
  }

  private Bootstrap bootstrap(RedisURI uri) {
    ConnectionBuilder builder =
        ConnectionBuilder.connectionBuilder()
            .clientOptions(getOptions())
            .clientResources(getResources());
    connectionBuilder(Mono.empty(), builder, uri);
    Bootstrap bootstrap = builder.bootstrap();
    getResources().nettyCustomizer().afterBootstrapInitialized(bootstrap);
    AddressResolverGroup<?> resolvers = bootstrap.config().resolver();
    return resolvers == null ? bootstrap : bootstrap.resolver(JvmResolver.ifBlocking(resolvers));
  }
}
