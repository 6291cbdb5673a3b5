package io.holdfast.server.testing;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.lettuce.core.RedisClient;
import io.lettuce.core.resource.ClientResources;
import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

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
  private final AtomicReference<List<Integer>> wrongAnswer = new AtomicReference<>();
  private volatile List<Integer> ports;
  private volatile boolean hangs;

  /** Creates a name that has one address for each port. */
  public MovingHost(int... ports) {
    pointAt(ports);
  }

  /** Sets the addresses of the name. Without any, lookups fail. */
  public void pointAt(int... others) {
    ports = Arrays.stream(others).boxed().toList();
  }

  /** Gives this address to the next lookup only. */
  public void answerOnce(int port) {
    wrongAnswer.set(List.of(port));
  }

  /** Leaves all further lookups without an answer. */
  public void hang() {
    hangs = true;
  }

  /** Returns the resources of Lettuce clients that know this name. */
  public ClientResources resources() {
    return resources;
  }

  /** Returns a client of this name. The user is empty, or ends with an at sign. */
  public RedisClient client(String user) {
    RedisClient client = RedisClient.create(resources, "redis://" + user + NAME);
    clients.add(client);
    return client;
  }

  /** Returns a condition: the only client has completed a check of the name that begins later. */
  public Callable<Boolean> nextCheck() {
    return afterLookups(2); // A check is complete when the next one begins.
  }

  /** Returns a condition that is true once at least {@code count} new lookups have started. */
  public Callable<Boolean> afterLookups(int count) {
    int before = lookups.get();
    return () -> lookups.get() >= before + count;
  }

  @Override
  public void close() {
    clients.forEach(RedisClient::shutdown);
    resources.shutdown(0, 0, SECONDS).awaitUninterruptibly();
  }

  private List<InetSocketAddress> addresses() throws UnknownHostException {
    List<Integer> answer = Objects.requireNonNullElse(wrongAnswer.getAndSet(null), ports);
    if (answer.isEmpty()) {
      throw new UnknownHostException(NAME);
    }
    // With a search domain, as in the answers of Netty's resolver.
    InetAddress loopback = InetAddress.getByAddress(NAME + ".search.", new byte[] {127, 0, 0, 1});
    return answer.stream().map(port -> new InetSocketAddress(loopback, port)).toList();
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
          if (!name.getHostString().equals(NAME)) { // An IP address that a Sentinel has reported.
            found.setSuccess(new InetSocketAddress(NetUtil.LOCALHOST4, name.getPort()));
          } else if (!hangs) {
            found.setSuccess(addresses().get(0));
          }
        }

        @Override
        protected void doResolveAll(InetSocketAddress name, Promise<List<InetSocketAddress>> found)
            throws UnknownHostException {
          lookups.incrementAndGet();
          if (!hangs) {
            found.setSuccess(addresses());
          }
        }
      };
    }
  }
}
