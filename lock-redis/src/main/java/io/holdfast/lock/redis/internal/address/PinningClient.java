package io.holdfast.lock.redis.internal.address;

import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.resource.ClientResources;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.BootstrapConfig;
import io.netty.resolver.AddressResolverGroup;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A Lettuce client that can connect to a chosen address of a host name. Lettuce itself tries only
 * the first address of a lookup, and a URI with an IP address would fail the TLS check of the name.
 */
@SuppressWarnings("deprecation") // Lettuce 6 has only the methods with Reactor's types.
public class PinningClient extends RedisClient {

  /** Lettuce asks for the address on the thread that starts to connect. */
  private static final ThreadLocal<@Nullable InetSocketAddress> PINNED = new ThreadLocal<>();

  private volatile @Nullable BootstrapConfig lookupSettings;

  public PinningClient(ClientResources resources, RedisURI uri) {
    super(resources, uri);
  }

  /**
   * Starts to open a connection, which goes to the given address instead of that of its URI. Other
   * classes of clients ignore the address.
   *
   * @param address null to use the URI
   */
  public static <T> T pinned(@Nullable InetSocketAddress address, Supplier<T> connect) {
    PINNED.set(address);
    try {
      return connect.get();
    } finally {
      PINNED.remove();
    }
  }

  @Override
  protected Mono<SocketAddress> getSocketAddress(RedisURI uri) {
    InetSocketAddress address = PINNED.get();
    return address == null ? super.getSocketAddress(uri) : Mono.just(address);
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
  BootstrapConfig lookupSettings(RedisURI uri) {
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
