package io.holdfast.lock.redis.internal.address;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.DefaultAddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Looks up host names as Netty's default resolver does, but each on a thread of its own.
 *
 * <p>Lettuce before 6.7 uses that resolver unless the application has {@code netty-resolver-dns}.
 * It blocks the I/O thread, so a slow name server would delay the renewals of all connections
 * there. It also uses the cache of the JVM, which {@link SystemNameService} avoids.
 */
public final class JvmResolver extends AddressResolverGroup<InetSocketAddress> {

  /** A lookup that blocks. */
  interface NameService {
    InetAddress[] lookUp(String host) throws UnknownHostException;
  }

  private final NameService names;

  JvmResolver(NameService names) {
    this.names = names;
  }

  /** Returns the given resolvers, or a replacement if they block. */
  public static AddressResolverGroup<?> ifBlocking(AddressResolverGroup<?> resolvers) {
    return resolvers instanceof DefaultAddressResolverGroup
        ? new JvmResolver(SystemNameService.ofThisJvm())
        : resolvers;
  }

  /** Returns whether the host is an IP address or this machine, which need no name server. */
  public static boolean isFixed(String host) {
    return host.equals("localhost")
        || NetUtil.isValidIpV4Address(host)
        || NetUtil.isValidIpV6Address(host);
  }

  /**
   * Returns the address with this host name, which TLS verifies and messages show. A lookup may
   * return another spelling, or add a search domain.
   */
  static InetAddress named(String host, InetAddress address) {
    try {
      return address instanceof Inet6Address scoped && scoped.getScopeId() != 0
          ? Inet6Address.getByAddress(host, address.getAddress(), scoped.getScopeId())
          : InetAddress.getByAddress(host, address.getAddress());
    } catch (UnknownHostException e) {
      throw new AssertionError("an address has 4 or 16 bytes", e);
    }
  }

  private List<InetAddress> lookUp(String host) throws UnknownHostException {
    List<InetAddress> found = List.of(names.lookUp(host));
    return isFixed(host) ? found : found.stream().map(address -> named(host, address)).toList();
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor ioThread) {
    return new InetNameResolver(ioThread) {
      @Override
      protected void doResolve(String host, Promise<InetAddress> address) {
        start(host, () -> complete(address, () -> lookUp(host).get(0)));
      }

      @Override
      protected void doResolveAll(String host, Promise<List<InetAddress>> addresses) {
        start(host, () -> complete(addresses, () -> lookUp(host)));
      }

      /* Drops the result after the shutdown of the client, when Netty would log an error. */
      private <T> void complete(Promise<T> result, Callable<T> lookup) {
        try {
          T found = lookup.call();
          if (!ioThread.isShuttingDown()) {
            result.trySuccess(found);
          }
        } catch (Exception | Error e) {
          if (!ioThread.isShuttingDown()) {
            result.tryFailure(e);
          }
        }
      }
    }.asAddressResolver();
  }

  /** The thread ends with its lookup, which cannot be interrupted. */
  private static void start(String host, Runnable lookup) {
    if (isFixed(host)) {
      lookup.run();
      return;
    }
    Thread thread = new Thread(lookup, "lock-lookup");
    thread.setDaemon(true);
    thread.start();
  }
}
