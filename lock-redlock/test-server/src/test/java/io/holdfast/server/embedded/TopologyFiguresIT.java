package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Performance compared with real servers in the same run: the figures in this module's docs. Needs
 * an idle machine.
 */
@Tag("figures")
class TopologyFiguresIT {

  private static final int ROUNDS = 7;
  private static final int SYNC_ROUNDS = 5;
  private static final int KEYS = 1_000_000;

  @Test
  void cluster_ofSixNodes_startsWithin300Milliseconds() {
    List<Long> millis = new ArrayList<>();
    for (int i = 0; i < ROUNDS; i++) {
      long start = System.nanoTime();
      try (ClusterTopology cluster = Topology.cluster(3, 1)) {
        millis.add(millisSince(start));
        assertThat(cluster.masters()).hasSize(3);
      }
    }
    report("cluster of six nodes ready", millis);
    assertThat(median(millis)).isLessThan(300);
  }

  @Test
  void failover_takesAtMost20PercentLongerThanWithRealSentinels() {
    List<Long> embedded = new ArrayList<>();
    List<Long> real = new ArrayList<>();
    for (int i = 0; i < ROUNDS; i++) {
      try (Topology topology = Topology.sentinel(1)) {
        embedded.add(failover(topology));
      }
      try (Topology topology = Topology.primaryWithReplicas(1)) {
        int master = topology.primary().port();
        List<RealRedis> sentinels =
            IntStream.range(0, 3).mapToObj(any -> RealRedis.startSentinel(master)).toList();
        try {
          sentinels.forEach(TopologyFiguresIT::configure);
          real.add(failover(topology));
        } finally {
          sentinels.forEach(RealRedis::close);
        }
      }
    }
    report("failover by embedded Sentinels", embedded);
    report("failover by real Sentinels", real);
    assertThat(median(embedded)).isLessThan(median(real) * 12 / 10);
  }

  /**
   * Applies the settings of {@link Topology#sentinel(int)} and waits until the Sentinel has
   * discovered all servers.
   */
  private static void configure(RealRedis sentinel) {
    command(sentinel.port(), "SENTINEL", "SET", "main", "quorum", "2");
    command(sentinel.port(), "SENTINEL", "SET", "main", "down-after-milliseconds", "1000");
    command(sentinel.port(), "SENTINEL", "SET", "main", "failover-timeout", "10000");
    until(() -> command(sentinel.port(), "INFO", "sentinel").contains("slaves=1,sentinels=3"));
  }

  private static long failover(Topology topology) {
    int replica = topology.replicas().get(0).port();
    // Sentinels reconnect at most once a second, so a recently started one would add up to that
    // time.
    await().pollDelay(Duration.ofSeconds(3)).until(() -> true);
    long start = System.nanoTime();
    topology.primary().close();
    until(() -> command(replica, "ROLE").contains("master"));
    return millisSince(start);
  }

  @Test
  void fullSync_ofAMillionKeys_takesAtMost50PercentLongerThanReal() {
    List<Long> embedded = new ArrayList<>();
    List<Long> real = new ArrayList<>();
    try (InMemoryRedis master = embedded();
        RealRedis realMaster = real()) {
      command(master.port(), "DEBUG", "POPULATE", Integer.toString(KEYS));
      command(realMaster.port(), "DEBUG", "POPULATE", Integer.toString(KEYS));
      for (int i = 0; i < SYNC_ROUNDS; i++) {
        try (InMemoryRedis replica = embedded()) {
          embedded.add(fullSyncMillis(replica.port(), master.port()));
        }
        try (RealRedis replica = real()) {
          real.add(fullSyncMillis(replica.port(), realMaster.port()));
        }
      }
    }
    report("full synchronisation, embedded", embedded);
    report("full synchronisation, real", real);
    assertThat(median(embedded)).isLessThan(median(real) * 15 / 10);
  }

  private static InMemoryRedis embedded() {
    return InMemoryRedis.builder()
        .config("repl-diskless-sync-delay", "0")
        .config("enable-debug-command", "yes")
        .start();
  }

  private static RealRedis real() {
    return RealRedis.start("--repl-diskless-sync-delay", "0", "--enable-debug-command", "yes");
  }

  private static long fullSyncMillis(int replica, int master) {
    long start = System.nanoTime();
    command(replica, "REPLICAOF", "127.0.0.1", Integer.toString(master));
    until(() -> command(replica, "INFO", "replication").contains("master_link_status:up"));
    long millis = millisSince(start);
    assertThat(command(replica, "DBSIZE")).isEqualTo(":" + KEYS + "\r\n");
    return millis;
  }

  private static String command(int port, String... args) {
    try (RespClient client = RespClient.connect(port)) {
      return client.command(args);
    }
  }

  private static void until(BooleanSupplier condition) {
    await()
        .atMost(Duration.ofMinutes(1))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .until(condition::getAsBoolean);
  }

  private static long millisSince(long nanoTime) {
    return (System.nanoTime() - nanoTime) / 1_000_000;
  }

  private static long median(List<Long> values) {
    return values.stream().sorted().skip(values.size() / 2).findFirst().orElseThrow();
  }

  private static void report(String name, List<Long> millis) {
    System.out.printf("%s: %d ms, median of %s%n", name, median(millis), millis);
  }
}
