package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.connection.ClusterConnection;
import io.holdfast.lock.redis.internal.connection.Endpoint;
import io.holdfast.lock.redis.internal.connection.FailureListener;
import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.ServerConnection;
import io.holdfast.lock.redis.internal.script.Inbox;
import io.holdfast.lock.redis.internal.script.KeyListener;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each part of a cluster client reports a change by itself. In a whole client, a reconnect or a
 * redirect often does that too, and would hide a missing report.
 */
@DisplayName("[embedded] Changes of a cluster")
@Tag("ci")
class ClusterNoticesIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final ClusterTopology nodes = Topology.cluster(3, 1, Duration.ofHours(1));
  private final InMemoryRedis master = nodes.masterOf("job");
  private final InMemoryRedis replica = nodes.replicasOf(master).get(0);
  private final RedisClusterClient client = new ClientWithoutRefresh(master.uri());
  private final Endpoint endpoint = new Endpoint("cluster", client, TIMEOUT, "holdfast");
  private final AtomicInteger reports = new AtomicInteger();

  /**
   * A search starts Lettuce's own refresh if all nodes are slow to reply, as on a busy machine.
   * That refresh would report the same change again.
   */
  private static final class ClientWithoutRefresh extends RedisClusterClient {

    ClientWithoutRefresh(String uri) {
      super(/* clientResources= */ null, List.of(RedisURI.create(uri)));
    }

    @Override
    public CompletionStage<Void> refreshPartitionsAsync() {
      return CompletableFuture.completedStage(null);
    }
  }

  @AfterEach
  void close() {
    client.shutdown();
    nodes.close();
  }

  @Test
  void changeOfTheTopology_mayHaveChangedAnyKey() {
    try (ClusterConnection cluster =
        ClusterConnection.over(client.connect(), endpoint, FailureListener.NONE)) {
      assertThat(cluster.watch(KeyListener.of(key -> reports.incrementAndGet()))).isTrue();
      int before = reports.get();

      cluster.topologyChanged();

      assertThat(reports).hasValueGreaterThan(before);
    }
  }

  @Test
  void failover_isReportedOnce_althoughTheOldMasterDeniesIt() {
    StatefulRedisClusterConnection<String, String> connection = client.connect();
    TopologyRefresher topology = new TopologyRefresher(client, connection);
    topology.onChanged(reports::incrementAndGet);
    nodes.isolate(master);
    RawRedis.at(replica.port()).command("CLUSTER", "FAILOVER", "TAKEOVER");

    searchUntil(topology, () -> reports.get() > 0);
    long asked = timesAsked(master);
    searchUntil(topology, () -> timesAsked(master) > asked + 1);

    topology.close();
    assertThat(reports).hasValue(1);
    assertThat(
            connection.getPartitions().getMasterBySlot(SlotHash.getSlot("job")).getUri().getPort())
        .isEqualTo(replica.port());
  }

  private static void searchUntil(TopologyRefresher topology, Callable<Boolean> condition) {
    inTime()
        .until(() -> {
          topology.onFailure(Reason.LOST, Failures.connectionLost("master"));
          return condition.call();
        });
  }

  private static long timesAsked(InMemoryRedis node) {
    return ServerFixture.calls(
        RawRedis.at(node.port()).command("INFO", "commandstats"), "cluster|nodes");
  }

  /** Waiters may have missed the messages of their grants. */
  @Test
  void subscription_afterAReconnect_isReported() {
    try (ClusterInbox inbox =
        new ClusterInbox(new Inbox.Channels("inbox", "operator", "owner"), client, endpoint)) {
      inbox.listen(ServerProfile.CLUSTER, message -> {}, reports::incrementAndGet);
      inTime().until(() -> reports.get() == 1);

      nodes
          .nodes()
          .forEach(node -> RawRedis.at(node.port()).command("CLIENT", "KILL", "TYPE", "pubsub"));

      inTime().until(() -> reports.get() > 1);
    }
  }

  /** A replica of a cluster does not reply READONLY. */
  @Test
  void redirect_ofAReplicaToAPlainClient_losesTheConnection() {
    CompletableFuture<Reason> reason = new CompletableFuture<>();
    try (RedisClient plain = RedisClient.create(replica.uri());
        ServerConnection connection =
            ServerConnection.over(
                plain.connect(),
                new Endpoint("replica", plain, TIMEOUT, "holdfast"),
                (why, cause) -> reason.complete(why))) {

      assertThat(connection.run(Scripts.HEALTH, new String[] {"job"}))
          .failsWithin(TIMEOUT)
          .withThrowableThat()
          .withMessageContaining("is a replica");

      assertThat(reason).succeedsWithin(TIMEOUT).isEqualTo(Reason.LOST);
    }
  }
}
