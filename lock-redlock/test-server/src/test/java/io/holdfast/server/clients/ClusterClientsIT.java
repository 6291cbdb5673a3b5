package io.holdfast.server.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.exceptions.JedisClusterOperationException;

/** Lettuce and Jedis on an embedded cluster that changes under load. */
@Tag("ci")
class ClusterClientsIT {

  private static final String KEY = "b"; // In a slot of the first master.

  @Test
  @Tag("failover")
  void slotMovesAndItsMasterCrashes_bothClientsContinueWriting() {
    try (ClusterTopology cluster = Topology.cluster(3, 1);
        UnifiedJedis jedis = jedis(cluster);
        RedisClusterClient lettuce = lettuce(cluster)) {
      RedisAdvancedClusterCommands<String, String> commands = lettuce.connect().sync();
      try (WriteLoad one = WriteLoad.of("lettuce", () -> commands.set(KEY, "1"));
          WriteLoad two = WriteLoad.of("jedis", () -> jedis.set(KEY, "1"))) {
        List<WriteLoad> all = List.of(one, two);
        all.forEach(WriteLoad::awaitWrites);

        cluster.moveSlotOf(KEY, cluster.masters().get(1));
        all.forEach(WriteLoad::awaitWrites);
        InMemoryRedis former = cluster.masterOf(KEY);
        former.close();
        all.forEach(WriteLoad::awaitWrites);

        assertThat(cluster.masterOf(KEY)).isNotSameAs(former);
      }
    }
  }

  @Test
  void keysInSeveralSlots_areRejected() {
    try (ClusterTopology cluster = Topology.cluster(1, 0);
        UnifiedJedis jedis = jedis(cluster);
        RedisClusterClient lettuce = lettuce(cluster)) {
      RedisAdvancedClusterCommands<String, String> commands = lettuce.connect().sync();

      assertThatThrownBy(() -> commands.eval("return 1", ScriptOutputType.INTEGER, "a", "b"))
          .hasMessageStartingWith("CROSSSLOT ");
      assertThatThrownBy(() -> jedis.eval("return 1", 2, "a", "b"))
          .isInstanceOf(JedisClusterOperationException.class);
    }
  }

  private static UnifiedJedis jedis(ClusterTopology cluster) {
    return redis.clients.jedis.RedisClusterClient.create(
        cluster.nodes().stream()
            .map(node -> new HostAndPort("127.0.0.1", node.port()))
            .collect(Collectors.toSet()));
  }

  private static RedisClusterClient lettuce(ClusterTopology cluster) {
    // With the default timeout, Lettuce would wait a minute for replies of a crashed node.
    List<RedisURI> uris =
        cluster.uris().stream().map(uri -> RedisURI.create(uri + "?timeout=10s")).toList();
    RedisClusterClient client = RedisClusterClient.create(uris);
    client.setOptions(
        ClusterClientOptions.builder()
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder()
                    .adaptiveRefreshTriggersTimeout(Duration.ofMillis(100))
                    .build())
            .build());
    return client;
  }
}
