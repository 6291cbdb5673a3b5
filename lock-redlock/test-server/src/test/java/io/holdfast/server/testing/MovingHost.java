package io.holdfast.server.testing;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.lettuce.core.RedisClient;
import io.lettuce.core.resource.ClientResources;
import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A host name that a test points at its servers, and a Lettuce client that connects to it. The
 * lookup also chooses the port, because not every system has a second loopback address.
 */
public final class MovingHost implements AutoCloseable {

  public static final String NAME = "locks.test";

  private final AtomicInteger lookups = new AtomicInteger();
  private final ClientResources resources =
      ClientResources.builder().addressResolverGroup(new Resolvers()).build();
  private final List<RedisClient> clients = new ArrayList<>();
  private volatile int port;

  public MovingHost(int port) {
    this.port = port;
  }

  public void pointAt(int other) {
    port = other;
  }

  /** Returns a client of this name. The user is empty, or ends with an at sign. */
  public RedisClient client(String user) {
    RedisClient client = RedisClient.create(resources, "redis://" + user + NAME);
    clients.add(client);
    return client;
  }

  /** Returns a condition: the only client has completed a check of the name that begins later. */
  public Callable<Boolean> nextCheck() {
    int before = lookups.get();
    return () -> lookups.get() >= before + 2; // A check is complete when the next one begins.
  }

  @Override
  public void close() {
    clients.forEach(RedisClient::shutdown);
    resources.shutdown(0, 0, SECONDS).awaitUninterruptibly();
  }

  private InetSocketAddress address() throws UnknownHostException {
    return new InetSocketAddress(InetAddress.getByAddress(NAME, new byte[] {127, 0, 0, 1}), port);
  }

  private final class Resolvers extends AddressResolverGroup<InetSocketAddress> {
    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
      return new AbstractAddressResolver<>(executor, InetSocketAddress.class) {
        @Override
        protected boolean doIsResolved(InetSocketAddress address) {
          return !address.isUnresolved();
        }

        @Override
        protected void doResolve(InetSocketAddress name, Promise<InetSocketAddress> found)
            throws UnknownHostException {
          found.setSuccess(address());
        }

        @Override
        protected void doResolveAll(InetSocketAddress name, Promise<List<InetSocketAddress>> found)
            throws UnknownHostException {
          lookups.incrementAndGet();
          found.setSuccess(List.of(address()));
        }
      };
    }
  }
}
