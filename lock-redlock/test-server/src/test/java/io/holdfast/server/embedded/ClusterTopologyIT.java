package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.testing.RespClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Clusters from {@link Topology#cluster}, and operations on them. */
@Execution(ExecutionMode.CONCURRENT) // The tests wait for timeouts, on separate servers.
@Tag("ci")
class ClusterTopologyIT {

  private static final String KEY = "b"; // In a slot of the first master.

  private ClusterTopology cluster;

  @BeforeEach
  void start() {
    cluster = Topology.cluster(3, 1, Duration.ofSeconds(3)); // A pause must not start a failover.
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void cluster_threeMastersWithOneReplicaEach_acceptsWrites() {
    assertThat(cluster.masters()).isEqualTo(cluster.nodes().subList(0, 3));
    assertThat(cluster.replicasOf(cluster.nodes().get(0))).containsExactly(cluster.nodes().get(3));
    assertThat(command(cluster.masterOf(KEY), "SET", KEY, "value")).isEqualTo("+OK\r\n");
  }

  @Test
  void cluster_startsWithOneEpochForEachNode() {
    assertThat(cluster.nodes())
        .extracting(node -> command(node, "CLUSTER", "INFO"))
        .allMatch(info -> info.contains("cluster_current_epoch:6\r\n"));
  }

  @Test
  void master_crashes_replicaTakesOver_andFormerMasterBecomesReplica() {
    InMemoryRedis former = cluster.masterOf(KEY);
    InMemoryRedis replica = cluster.replicasOf(former).get(0);
    try (RespClient client = RespClient.connect(former.port())) {
      client.command("SET", KEY, "value");
      assertThat(client.command("WAIT", "1", "50000")).isEqualTo(":1\r\n");
    }
    former.close();

    eventually(() -> command(replica, "GET", KEY).equals("$5\r\nvalue\r\n"));
    former.restart();

    eventually(() -> cluster.replicasOf(replica).contains(former));
  }

  @Test
  void master_isIsolated_losesWritesMadeBeforeItNoticed() {
    InMemoryRedis former = cluster.masterOf(KEY);
    InMemoryRedis replica = cluster.replicasOf(former).get(0);

    cluster.isolate(former);
    assertThat(command(former, "SET", KEY, "lost")).isEqualTo("+OK\r\n");
    eventually(() -> command(replica, "SET", KEY, "kept").equals("+OK\r\n"));
    eventually(() -> command(former, "SET", KEY, "refused").startsWith("-CLUSTERDOWN "));

    cluster.heal();
    eventually(() -> command(former, "GET", KEY).startsWith("-MOVED "));
    assertThat(command(replica, "GET", KEY)).isEqualTo("$4\r\nkept\r\n");
  }

  @Test
  void promote_replica_becomesMaster() {
    InMemoryRedis replica = cluster.replicasOf(cluster.masterOf(KEY)).get(0);

    cluster.promote(replica);

    assertThat(cluster.masterOf(KEY)).isSameAs(replica);
  }

  @Test
  void promote_formerMaster_waitsUntilMastersMayVoteAgain() {
    InMemoryRedis first = cluster.masterOf(KEY);
    InMemoryRedis second = cluster.replicasOf(first).get(0);
    cluster.promote(second);
    cluster.promote(first);

    cluster.promote(second);

    assertThat(cluster.masterOf(KEY)).isSameAs(second);
  }

  @Test
  void moveSlotOf_movesTheKeyAndRedirectsBlockedClients() {
    InMemoryRedis from = cluster.masterOf(KEY);
    InMemoryRedis to = cluster.masters().get(1);
    command(from, "SET", KEY, "value");
    try (RespClient blocked = RespClient.connect(from.port())) {
      blocked.send("BLPOP {b}list 0\r\n".getBytes(StandardCharsets.US_ASCII));
      eventually(() -> from.ask("INFO", "clients").contains("blocked_clients:1"));

      cluster.moveSlotOf(KEY, to);

      assertThat(cluster.masterOf(KEY)).isSameAs(to);
      assertThat(command(to, "GET", KEY)).isEqualTo("$5\r\nvalue\r\n");
      assertThat(blocked.reply()).isEqualTo("-MOVED 3300 127.0.0.1:" + to.port() + "\r\n");
    }
  }

  private static String command(InMemoryRedis node, String... args) {
    try (RespClient client = RespClient.connect(node.port())) {
      return client.command(args);
    }
  }

  private static void eventually(Callable<Boolean> condition) {
    await()
        .atMost(Duration.ofSeconds(100))
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptions()
        .until(condition);
  }
}
