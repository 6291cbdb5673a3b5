package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.testing.LogWarnings;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.StatefulRedisClusterConnectionImpl;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("[embedded] Topology refresh")
@Tag("ci")
class TopologyRefresherIT {

  /** Lettuce does not document whether its event comes before or after the update. */
  @Test
  void changeThatLettuceFinds_isReportedWhenTheConnectionUsesIt() throws Exception {
    try (ClusterTopology nodes = Topology.cluster(3, 0);
        RedisClusterClient client = RedisClusterClient.create(nodes.masters().get(0).uri())) {
      StatefulRedisClusterConnection<String, String> connection = client.connect();
      TopologyRefresher topology = new TopologyRefresher(client, connection);
      int slot = SlotHash.getSlot("job");
      CompletableFuture<Integer> portAtTheReport = new CompletableFuture<>();
      topology.onChanged(() ->
          portAtTheReport.complete(
              connection.getPartitions().getMasterBySlot(slot).getUri().getPort()));
      InMemoryRedis other =
          nodes.masters().get((nodes.masters().indexOf(nodes.masterOf("job")) + 1) % 3);
      nodes.moveSlotOf("job", other);

      client.refreshPartitions();

      assertThat(portAtTheReport.get(1, MINUTES)).isEqualTo(other.port());
      topology.close();
    }
  }

  @Test
  @Tag("ci")
  void lostMasters_areLoggedOnceEach_andSoIsTheirReturnOrReplacement() throws Exception {
    try (ClusterTopology nodes = Topology.cluster(3, 1, Duration.ofHours(1));
        LockClient locks = RedisLocks.builder().cluster().uri(nodes.uris().get(0)).connect();
        LogWarnings log = new LogWarnings(TopologyRefresher.class.getName(), Level.INFO)) {
      InMemoryRedis returning = nodes.masterOf("a");
      InMemoryRedis replaced = nodes.masterOf("b");
      InMemoryRedis replica = nodes.replicasOf(replaced).get(0);
      returning.stop();
      replaced.stop();
      for (String name : List.of("a", "b", "a")) {
        assertThatThrownBy(locks.lock(name)::tryAcquire)
            .isInstanceOf(LockUnavailableException.class);
      }

      returning.resume();
      RawRedis.at(replica.port()).command("CLUSTER", "FAILOVER", "TAKEOVER");

      awaitOutage(log, returning, "replies again");
      awaitOutage(log, replaced, "is no longer a master");
    }
  }

  @Test
  void formerMaster_thatStopsAfterAFailover_causesNoWarning() throws Exception {
    try (ClusterTopology nodes = Topology.cluster(3, 1, Duration.ofHours(1));
        LockClient locks = RedisLocks.builder().cluster().uri(nodes.uris().get(0)).connect();
        LogWarnings log = new LogWarnings(TopologyRefresher.class.getName());
        LogWarnings lettuce = new LogWarnings("io.lettuce.core.protocol")) {
      InMemoryRedis former = nodes.masterOf("a");
      InMemoryRedis replica = nodes.replicasOf(former).get(0);
      locks.lock("a").acquire().release();
      nodes.promote(replica);
      // The client has the new topology when it no longer asks the former master.
      inTime().until(() -> !isAsked(former, locks));

      former.close();

      inTime().until(() -> lettuce.soFar().toString().contains(":" + former.port()));
      assertThat(log.soFar()).isEmpty();
    }
  }

  private static boolean isAsked(InMemoryRedis node, LockClient locks) throws InterruptedException {
    RawRedis.at(node.port()).command("CONFIG", "RESETSTAT");
    locks.lock("a").acquire().release();
    return RawRedis.at(node.port()).command("INFO", "errorstats").contains("MOVED");
  }

  private static void awaitOutage(LogWarnings log, InMemoryRedis master, String end) {
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            assertThat(log.soFar())
                .filteredOn(line -> line.contains(master.uri() + " "))
                .satisfiesExactly(
                    line -> assertThat(line).contains("did not reply"),
                    line -> assertThat(line).contains(end)));
  }

  @Test
  void search_whileTheConnectionCloses_throwsNothing() {
    try (ClusterTopology nodes = Topology.cluster(1, 0);
        RedisClusterClient client = RedisClusterClient.create(nodes.masters().get(0).uri())) {
      StatefulRedisClusterConnection<String, String> connection = client.connect();
      closeAtTheNextSearch((StatefulRedisClusterConnectionImpl<String, String>) connection);
      TopologyRefresher topology = new TopologyRefresher(client, connection);

      assertThatCode(() -> topology.onFailure(Reason.LOST, Failures.connectionLost("node")))
          .doesNotThrowAnyException();

      topology.close();
    }
  }

  /** Closes the connection after a search has seen it open, and before its first request. */
  private static void closeAtTheNextSearch(
      StatefulRedisClusterConnectionImpl<String, String> connection) {
    Partitions closing =
        new Partitions() {
          @Override
          public void forEach(Consumer<? super RedisClusterNode> action) {
            connection.close();
            super.forEach(action);
          }
        };
    closing.reload(connection.getPartitions().getPartitions());
    connection.setPartitions(closing);
  }
}
