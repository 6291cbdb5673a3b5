package io.holdfast.examples.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.InMemorySentinel;
import io.holdfast.server.embedded.Topology;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.api.RScript;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

/**
 * Tests that Redisson follows the embedded server through its failovers, as that server's own tests
 * do for Lettuce and Jedis. The test is here because this module already depends on Redisson.
 */
@Tag("slow")
class RedissonFailoverIT {

  private static final String KEY = "b"; // In a slot of the first master of the cluster.
  private static final int SCAN_MILLIS = 200;

  @Test
  void cluster_afterASlotMigrationAndACrash_acceptsWrites() {
    Config config = new Config();
    try (ClusterTopology cluster = Topology.cluster(3, 1, Duration.ofSeconds(3))) {
      config
          .useClusterServers()
          .setScanInterval(SCAN_MILLIS)
          .addNodeAddress(cluster.uris().toArray(String[]::new));
      RedissonClient client = org.redisson.Redisson.create(config);
      try {
        write(client);
        cluster.moveSlotOf(KEY, cluster.masters().get(1));
        write(client);
        InMemoryRedis former = cluster.masterOf(KEY);

        former.close();
        write(client);

        assertThat(cluster.masterOf(KEY)).isNotSameAs(former);
      } finally {
        client.shutdown();
      }
    }
  }

  @Test
  void cluster_scriptWithKeysOfSeveralSlots_isRejected() {
    Config config = new Config();
    try (ClusterTopology cluster = Topology.cluster(3, 0, Duration.ofMinutes(1))) {
      config.useClusterServers().addNodeAddress(cluster.uris().toArray(String[]::new));
      RedissonClient client = org.redisson.Redisson.create(config);
      try {
        RScript script = client.getScript();

        assertThatThrownBy(() ->
                script.eval(
                    RScript.Mode.READ_WRITE,
                    "return 1",
                    RScript.ReturnType.LONG,
                    List.of("a", "b")))
            .isInstanceOf(RedisException.class)
            .hasMessageStartingWith("CROSSSLOT ");
      } finally {
        client.shutdown();
      }
    }
  }

  @Test
  void sentinel_afterACrash_acceptsWrites() throws IOException {
    Config config = new Config();
    try (Topology topology = Topology.sentinel(1)) {
      for (InMemorySentinel sentinel : topology.sentinels()) {
        shortenTiltMode(sentinel);
      }
      config
          .useSentinelServers()
          .setMasterName(topology.masterName())
          .setScanInterval(SCAN_MILLIS)
          .addSentinelAddress(
              topology.sentinels().stream()
                  .map(sentinel -> "redis://127.0.0.1:" + sentinel.port())
                  .toArray(String[]::new));
      RedissonClient client = org.redisson.Redisson.create(config);
      try {
        write(client);
        InMemoryRedis former = topology.primary();

        former.close();
        write(client);

        assertThat(topology.primary()).isNotSameAs(former);
      } finally {
        client.shutdown();
      }
    }
  }

  /** After a pause of two seconds, a Sentinel would start no failover for thirty. */
  private static void shortenTiltMode(InMemorySentinel sentinel) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), sentinel.port())) {
      socket
          .getOutputStream()
          .write("SENTINEL DEBUG TILT-PERIOD 500\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(socket.getInputStream().read()).isEqualTo('+');
    }
  }

  /** Retries until it succeeds; the build aborts tests that take too long. */
  private static void write(RedissonClient client) {
    while (true) {
      try {
        client.getBucket(KEY).set("value");
        return;
      } catch (RedisException e) {
        // Redisson has used up its own retries, but a failover may take longer.
      }
    }
  }
}
