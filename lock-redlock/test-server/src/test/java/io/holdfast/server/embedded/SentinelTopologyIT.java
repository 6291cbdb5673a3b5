package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.testing.RespClient;
import io.holdfast.server.testing.TiltMode;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Topologies with Sentinels from {@link Topology#sentinel}, and operations on them. */
@Execution(ExecutionMode.CONCURRENT) // The tests wait for timeouts, on separate servers.
@Tag("ci")
class SentinelTopologyIT {

  private Topology topology;

  @BeforeEach
  void start() {
    topology = Topology.sentinel(2, Duration.ofSeconds(3)); // A pause must not start a failover.
    topology.sentinels().forEach(sentinel -> TiltMode.shorten(sentinel.port()));
  }

  @AfterEach
  void close() {
    topology.close();
  }

  @Test
  void start_sentinelsHaveDiscoveredEachOther() {
    for (InMemorySentinel sentinel : topology.sentinels()) {
      assertThat(sentinel.ask("SENTINEL", "CKQUORUM", "main")).startsWith("+OK 3 usable");
    }
    assertThat(topology.sentinelUri()).matches("redis-sentinel://(127.0.0.1:\\d+,?){3}#main");
  }

  @Test
  @Tag("slow")
  void primary_crashes_replicaIsPromoted_andFormerPrimaryBecomesReplica() {
    InMemoryRedis former = topology.primary();
    try (RespClient client = RespClient.connect(former.port())) {
      client.command("SET", "key", "value");
      assertThat(client.command("WAIT", "2", "50000")).isEqualTo(":2\r\n");
    }
    former.close();

    eventually(() -> topology.primary() != former);
    former.restart();

    assertThat(command(topology.primary(), "GET", "key")).isEqualTo("$5\r\nvalue\r\n");
    eventually(() -> command(former, "ROLE").contains("slave"));
    eventually(() -> command(former, "GET", "key").equals("$5\r\nvalue\r\n"));
  }

  @Test
  @Tag("slow")
  void primary_isStopped_replicaIsPromoted() {
    InMemoryRedis former = topology.primary();

    former.stop();

    eventually(() -> topology.primary() != former);
    former.resume();
  }

  @Test
  @Tag("slow")
  void primary_isIsolated_twoPrimariesAcceptWrites_untilHealed() {
    InMemoryRedis former = topology.primary();

    topology.isolate(former);
    eventually(() -> topology.primary() != former);

    assertThat(command(former, "SET", "key", "lost")).isEqualTo("+OK\r\n");
    assertThat(command(topology.primary(), "SET", "key", "kept")).isEqualTo("+OK\r\n");
    topology.heal();
    eventually(() -> command(former, "GET", "key").equals("$4\r\nkept\r\n"));
  }

  @Test
  void primary_isPartitionedFromOneReplica_keepsItsRole_andReplicaCatchesUp() {
    InMemoryRedis replica = topology.replicas().get(0);
    topology.partition(topology.primary(), replica);
    try (RespClient client = RespClient.connect(topology.primary().port())) {
      client.command("SET", "key", "value");

      assertThat(client.command("WAIT", "1", "50000")).isEqualTo(":1\r\n");
      assertThat(client.command("WAIT", "2", "300")).isEqualTo(":1\r\n");
      assertThat(command(replica, "GET", "key")).isEqualTo("$-1\r\n");

      topology.heal();
      assertThat(client.command("WAIT", "2", "50000")).isEqualTo(":2\r\n");
    }
  }

  @Test
  void promote_replica_becomesPrimary() {
    InMemoryRedis former = topology.primary();
    InMemoryRedis next = topology.replicas().get(1);

    topology.promote(next);

    assertThat(topology.primary()).isSameAs(next);
    assertThat(command(former, "ROLE")).contains("slave");
  }

  @Test
  void sentinel_restarts_keepsItsPortAndState() {
    InMemorySentinel sentinel = topology.sentinels().get(0);
    String id = sentinel.ask("SENTINEL", "MYID");
    int port = sentinel.port();

    sentinel.restart();

    assertThat(sentinel.port()).isEqualTo(port);
    assertThat(sentinel.ask("SENTINEL", "MYID")).isEqualTo(id);
    assertThat(sentinel.ask("SENTINEL", "CKQUORUM", "main")).startsWith("+OK 3 usable");
  }

  private static String command(Node node, String... args) {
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
