package io.holdfast.lock.redis.internal.startup;

import static io.holdfast.lock.redis.internal.failover.ClusterInbox.hasSlots;
import static io.holdfast.lock.redis.internal.failover.TopologyRefresher.isSameCluster;

import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.redis.internal.address.HostNames;
import io.holdfast.lock.redis.internal.connection.Closing;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.FetchedCredentials;
import io.holdfast.lock.redis.internal.connection.NettyTimeSource;
import io.holdfast.lock.redis.internal.connection.NodeTrials;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.ConnectionEvents;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.topology.ClusterTopologyRefresh;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.resource.ClientResources;
import io.netty.channel.ChannelOption;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** A cluster client whose topology refresh and attempts to connect suit locks. */
final class ClusterClient extends RedisClusterClient implements NodeTrials {

  /** Long enough for the first retransmission of TCP, which comes after a second. */
  static final Duration TCP_TIMEOUT = Duration.ofMillis(1_500);

  private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(10);

  private final Duration attemptTimeout;
  private final RedisClient trials;
  private final Iterable<RedisURI> seeds;
  private final AtomicBoolean isRefreshFailing = new AtomicBoolean();
  private volatile boolean hasConnected;
  private volatile long refreshPausedUntil = System.nanoTime();

  ClusterClient(ClientResources resources, List<RedisURI> uris, ConnectionOptions options) {
    super(resources, uris);
    this.seeds = getTopologyRefreshSource();
    this.attemptTimeout = Collections.max(List.of(TCP_TIMEOUT, options.requestTimeout()));
    this.trials =
        new AsyncOnlyClient(
            resources, getFirstUri(), new HostNames(), () -> options.singleServer(uris));
    addListener(
        new RedisConnectionStateListener() {
          @Override
          public void onRedisConnected(RedisChannelHandler<?, ?> any, SocketAddress node) {
            hasConnected = true;
            refreshPausedUntil = System.nanoTime();
          }
        });
  }

  @Override
  public CompletionStage<?> tryNewConnection(RedisURI node) {
    RedisURI uri =
        RedisURI.builder(getFirstUri())
            .withHost(node.getHost())
            .withPort(node.getPort())
            .withDatabase(0)
            .withTimeout(attemptTimeout.multipliedBy(2))
            .build();
    return trials
        .connectAsync(StringCodec.UTF8, uri)
        .toCompletableFuture()
        .thenCompose(this::runScriptAndClose);
  }

  /** Runs a script, because a node whose writes are paused still replies to PING. */
  private CompletionStage<?> runScriptAndClose(StatefulRedisConnection<String, String> trial) {
    return Timeouts.copy(
            trial.async().eval("return 1", ScriptOutputType.INTEGER),
            new NettyTimeSource(getResources().timer()),
            attemptTimeout,
            late -> late.completeExceptionally(new TimeoutException()))
        .whenComplete((reply, failure) -> Closing.start(trial));
  }

  /**
   * Pauses while all nodes refuse this client, as they do after a change of the password. Failed
   * reconnects would cause a refresh each second, which logs a stack trace for each node. A node
   * that cannot be reached may have moved, which only a refresh would show.
   *
   * <p>Of a series of failed refreshes, only the first fails its stage, because Lettuce logs the
   * stack traces of each failure.
   */
  @Override
  public CompletionStage<Void> refreshPartitionsAsync() {
    if (System.nanoTime() - refreshPausedUntil < 0) {
      return CompletableFuture.completedStage(null);
    }
    return super.refreshPartitionsAsync()
        .handle((refreshed, failure) -> {
          if (failure != null && isRefusal(Stages.unwrap(failure))) {
            refreshPausedUntil = System.nanoTime() + PAUSE_AFTER_REFUSAL.toNanos();
          }
          if (!isRefreshFailing.getAndSet(failure != null) && failure != null) {
            throw new CompletionException(Stages.unwrap(failure));
          }
          return null;
        });
  }

  /** The failure of a refresh has suppressed those of the known nodes and of the seed nodes. */
  private static boolean isRefusal(Throwable failure) {
    Throwable[] ofNodes = failure.getSuppressed();
    return ofNodes.length == 0
        ? !Failures.at("a node", failure).isRetryable()
        : Stream.of(ofNodes).allMatch(ClusterClient::isRefusal);
  }

  /** Lettuce connects with the TLS setting of the first URI, but may omit it in those of nodes. */
  @Override
  protected CompletableFuture<Partitions> loadPartitionsAsync() {
    return super.loadPartitionsAsync()
        .thenApply(nodes -> {
          nodes.forEach(node -> node.getUri().setSsl(getFirstUri().isSsl()));
          return nodes;
        });
  }

  /**
   * Accepts another cluster only from the seed addresses, where a cluster may be created again.
   * Lettuce tries them when the addresses of the known nodes have given no report.
   */
  @Override
  @SuppressWarnings("ReferenceEquality") // Lettuce tells the two lists apart in the same way.
  protected ClusterTopologyRefresh createTopologyRefresh() {
    ClusterTopologyRefresh refresh = super.createTopologyRefresh();
    return (sources, timeout, discovery) ->
        refresh
            .loadViews(sources, timeout, discovery)
            .thenApply(reports -> sources == seeds ? reports : ofOwnCluster(reports));
  }

  private Map<RedisURI, Partitions> ofOwnCluster(Map<RedisURI, Partitions> reports) {
    Map<RedisURI, Partitions> own = new LinkedHashMap<>(reports);
    own.values().removeIf(report -> !isSameCluster(report, getPartitions()));
    return own;
  }

  /**
   * Never takes the topology from a node that was removed and reset. Such a node reports a cluster
   * of itself alone. Lettuce prefers the report with the most known nodes, and decides a tie at
   * random. So if one node remains, it may never find that node again.
   */
  @Override
  protected Partitions determinePartitions(
      @Nullable Partitions current, Map<RedisURI, Partitions> reports) {
    Map<RedisURI, Partitions> withSlots = new LinkedHashMap<>(reports);
    withSlots.values().removeIf(report -> !hasSlots(report));
    if (!withSlots.isEmpty()) {
      return super.determinePartitions(current, withSlots);
    }
    // A copy, because Lettuce empties the current topology before it reads the result.
    return current != null && hasSlots(current)
        ? current.clone()
        : super.determinePartitions(current, reports);
  }

  @Override
  @SuppressWarnings("deprecation") // Lettuce 6.8 has only the methods with Reactor's types.
  protected void connectionBuilder(
      Mono<SocketAddress> address,
      ConnectionBuilder builder,
      ConnectionEvents events,
      RedisURI uri) {
    super.connectionBuilder(address, builder, events, uri);
    FetchedCredentials.attach(builder, uri);
    if (hasConnected) {
      // Lettuce makes one attempt at a time, and the retransmissions of TCP get ever rarer. A
      // shorter attempt notices sooner that packets arrive again.
      Duration given = getOptions().getSocketOptions().getConnectTimeout();
      if (given.compareTo(attemptTimeout) > 0) {
        builder
            .bootstrap()
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) attemptTimeout.toMillis());
      }
    }
  }
}
