package io.holdfast.lock.redis.internal.address;

import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.IoThreads;
import io.holdfast.lock.redis.internal.connection.ServerConnection;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the address that a connection has reached, and the addresses that its host name has now.
 * Also works with the caller's own Lettuce client, which does not reveal its URI.
 */
public final class HostLookup implements RedisConnectionStateListener, AutoCloseable {

  /** The lookups of Netty's DNS resolver that are in progress, with their threads. */
  private static final Map<CompletionStage<?>, EventExecutor> DNS_LOOKUPS =
      new ConcurrentHashMap<>();

  private final AbstractRedisClient client;
  private final AddressResolverGroup<?> resolvers;
  private final Map<Object, InetSocketAddress> addresses =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** Records the addresses of the connections that the client opens until {@link #close()}. */
  public HostLookup(AbstractRedisClient client) {
    this.client = client;
    this.resolvers = JvmResolver.ifBlocking(client.getResources().addressResolverGroup());
    client.addListener(this);
  }

  @Override
  public void onRedisConnected(RedisChannelHandler<?, ?> connection, SocketAddress server) {
    if (server instanceof InetSocketAddress address
        && !address.isUnresolved() // A proxy has looked it up.
        && !JvmResolver.isFixed(address.getHostString())) {
      addresses.put(connection, address);
    }
  }

  /** Returns the address of a server that has replied, if it was found by a host name. */
  public Optional<InetSocketAddress> addressOf(ServerConnection server) {
    return Optional.ofNullable(addresses.get(server.connection()));
  }

  /** Looks up the host name of an address as a new connection would, without blocking. */
  public CompletionStage<List<InetSocketAddress>> lookUp(InetSocketAddress address) {
    return lookUp(
        resolvers,
        IoThreads.of(client).last(),
        InetSocketAddress.createUnresolved(address.getHostString(), address.getPort()));
  }

  /** Returns the addresses of an unresolved name; at least one. */
  static CompletionStage<List<InetSocketAddress>> lookUp(
      AddressResolverGroup<?> resolvers, EventExecutor ioThread, InetSocketAddress name) {
    AddressResolver<?> resolver = resolvers.getResolver(ioThread);
    CompletionStage<List<? extends SocketAddress>> all = stageOf(resolver.resolveAll(name));
    if (resolvers.getClass().getName().startsWith("io.netty.resolver.dns.")) { // Optional.
      DNS_LOOKUPS.put(all, ioThread);
      all.whenComplete((found, failure) -> DNS_LOOKUPS.remove(all));
    }
    return all.exceptionally(
            failure -> {
              if (Failures.root(failure) instanceof UnknownHostException) {
                throw new CompletionException(Failures.root(failure));
              }
              return null;
            })
        .thenCompose(found ->
            // An application's resolver may implement only the method that Lettuce calls.
            found == null || found.isEmpty()
                ? stageOf(resolver.resolve(name)).thenApply(one -> List.of(named(name, one)))
                : CompletableFuture.completedStage(
                    found.stream().map(one -> named(name, one)).distinct().toList()));
  }

  /**
   * Completes when these threads may end. Netty's DNS resolver makes all lookups of a name in this
   * JVM wait for the one that is in progress. If its thread ends first, the name is never resolved
   * again.
   */
  public static CompletableFuture<Void> endOfLookups(EventExecutorGroup ioThreads) {
    Set<EventExecutor> threads = new HashSet<>();
    ioThreads.forEach(threads::add);
    return Stages.allOf(
        DNS_LOOKUPS.keySet().stream().filter(lookup -> threads.contains(DNS_LOOKUPS.get(lookup))));
  }

  /** Returns a stage that completes with the result of a lookup. */
  static <T> CompletionStage<T> stageOf(Future<? extends T> future) {
    CompletableFuture<T> stage = new CompletableFuture<>();
    future.addListener(done -> {
      if (done.isSuccess()) {
        stage.complete(future.getNow());
      } else {
        stage.completeExceptionally(done.cause());
      }
    });
    return stage;
  }

  private static InetSocketAddress named(InetSocketAddress name, SocketAddress found) {
    InetSocketAddress address = (InetSocketAddress) found;
    return address.isUnresolved()
        ? address
        : new InetSocketAddress(
            JvmResolver.named(name.getHostString(), address.getAddress()), address.getPort());
  }

  /** Leaves nothing in the client, which may be the caller's and live on. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  @Override
  public void close() {
    client.removeListener(this);
    if (resolvers != client.getResources().addressResolverGroup()) {
      resolvers.close();
    }
  }
}
