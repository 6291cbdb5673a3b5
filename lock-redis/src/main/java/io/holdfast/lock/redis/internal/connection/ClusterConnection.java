package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.redis.internal.script.ClockStepDetector;
import io.holdfast.lock.redis.internal.script.ClusterSlots;
import io.holdfast.lock.spi.BackendException;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.push.PushMessage;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a cluster, behind which Lettuce has one to each master. They change with the
 * topology.
 */
public final class ClusterConnection extends CommandConnection {

  private final StatefulRedisClusterConnection<String, String> connection;
  private final ClockStepDetector clockWithoutMaster;
  private final Map<String, ClockStepDetector> clocksByNodeId = new ConcurrentHashMap<>();

  /**
   * The connections that send the commands of this object. The client has others, for its topology
   * refresh and for the caller's own commands; losing those does not matter here.
   */
  private final Set<Object> commandConnections =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /** The addresses of the servers, by connection. */
  private final Map<Object, String> addresses = Collections.synchronizedMap(new WeakHashMap<>());

  private ClusterConnection(
      StatefulRedisClusterConnection<String, String> connection,
      Endpoint endpoint,
      FailureListener failures) {
    super(endpoint, failures, connection, connection.async());
    this.connection = connection;
    this.clockWithoutMaster = new ClockStepDetector(endpoint.address());
  }

  /** Takes over an open connection, which {@link #close()} closes. */
  public static ClusterConnection over(
      StatefulRedisClusterConnection<String, String> connection,
      Endpoint endpoint,
      FailureListener failures) {
    ClusterConnection cluster = new ClusterConnection(connection, endpoint, failures);
    endpoint.client().addListener(cluster); // Reports the connections to each master.
    return cluster;
  }

  // ---- the masters

  /** Returns the master of a slot, or null if it has none. */
  private @Nullable RedisClusterNode masterOf(int slot) {
    return connection.getPartitions().getMasterBySlot(slot);
  }

  @Override
  CompletionStage<StatefulRedisConnection<String, String>> masterOf(String key) {
    RedisClusterNode master = masterOf(ClusterSlots.of(key));
    return master == null
        ? CompletableFuture.failedStage(
            BackendException.transientFailure("no master has the slot of " + key, null))
        : connectionTo(master);
  }

  @Override
  public List<CompletableFuture<StatefulRedisConnection<String, String>>> masters() {
    List<CompletableFuture<StatefulRedisConnection<String, String>>> masters = new ArrayList<>();
    for (RedisClusterNode node : connection.getPartitions()) {
      if (node.getRole().isUpstream() && !node.getSlots().isEmpty()) {
        masters.add(connectionTo(node));
      }
    }
    return masters;
  }

  /** Includes one of the slots that have no master. */
  @Override
  public IntStream sampleSlots() {
    Set<@Nullable RedisClusterNode> seen = new HashSet<>();
    return IntStream.range(0, ClusterSlots.COUNT).filter(slot -> seen.add(masterOf(slot)));
  }

  /** Includes the replicas, because a client may subscribe to any node. */
  @Override
  public List<CompletableFuture<Long>> subscribersByNode(String channel) {
    return connection.getPartitions().stream()
        .filter(node -> !node.is(RedisClusterNode.NodeFlag.FAIL))
        .map(
            node ->
                connectionTo(node)
                    .thenCompose(one -> one.async().pubsubNumsub(channel))
                    .thenApply(counts -> counts.getOrDefault(channel, 0L)))
        .toList();
  }

  private CompletableFuture<StatefulRedisConnection<String, String>> connectionTo(
      RedisClusterNode node) {
    return connectionTo(connection, node);
  }

  /**
   * Returns the connection to a node by its address, as Lettuce routes commands:
   * getConnectionAsync(nodeId) returns another one. Fails instead of throwing an exception if the
   * client is closed meanwhile.
   */
  public static CompletableFuture<StatefulRedisConnection<String, String>> connectionTo(
      StatefulRedisClusterConnection<String, String> cluster, RedisClusterNode node) {
    RedisURI uri = node.getUri();
    try {
      return cluster.getConnectionAsync(uri.getHost(), uri.getPort());
    } catch (RuntimeException closed) { // A RedisException, or later a NullPointerException.
      return CompletableFuture.failedFuture(closed);
    }
  }

  @Override
  String serverOf(String[] keys) {
    RedisClusterNode master = keys.length == 0 ? null : masterOf(ClusterSlots.of(keys[0]));
    return master == null ? address() : RedisAddress.describe(master.getUri());
  }

  @Override
  public ClockStepDetector clock(int slot) {
    RedisClusterNode master = masterOf(slot);
    return master == null
        ? clockWithoutMaster
        : clocksByNodeId.computeIfAbsent(
            master.getNodeId(),
            id -> new ClockStepDetector(RedisAddress.describe(master.getUri())));
  }

  @Override
  void addPushListener(Consumer<PushMessage> listener) {
    connection.addListener((node, push) -> listener.accept(push));
  }

  // ---- changes

  /**
   * Called when a slot has another master, to which there may already be a connection. It may lack
   * some writes, so any key may have changed.
   */
  public void topologyChanged() {
    useMasters();
    allChanged();
  }

  @Override
  void use(StatefulRedisConnection<String, String> master) {
    if (commandConnections.add(master)) {
      KeepAlive.start(master, () -> reconnect(master));
    }
    super.use(master);
  }

  /** Resets the socket of a connection, which Lettuce then opens again. */
  private void reconnect(StatefulRedisConnection<String, String> master) {
    var unused =
        Sockets.abandon(master, addresses.getOrDefault(master, address())).map(Channel::close);
  }

  @Override
  public void onRedisConnected(RedisChannelHandler<?, ?> connected, SocketAddress where) {
    if (where instanceof InetSocketAddress server) {
      String host = server.getHostString();
      RedisClusterNode known = connection.getPartitions().getPartition(host, server.getPort());
      addresses.put(
          connected,
          known == null ? host + ":" + server.getPort() : RedisAddress.describe(known.getUri()));
    }
    super.onRedisConnected(connected, where);
  }

  @Override
  public void onRedisDisconnected(RedisChannelHandler<?, ?> lost) {
    if (commandConnections.contains(lost)) {
      connectionLost(addresses.getOrDefault(lost, address()));
    }
  }
}
