package io.holdfast.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import io.holdfast.server.testing.TiltMode;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;

/** Lettuce and Jedis find the primary through embedded Sentinels, also after a failover. */
@Tag("slow")
class SentinelClientsIT {

  @Test
  void primary_crashes_bothClientsContinueWriting() {
    try (Topology topology = Topology.sentinel(1);
        RedisSentinelClient jedis = jedis(topology);
        RedisClient lettuce = RedisClient.create(topology.sentinelUri())) {
      topology.sentinels().forEach(sentinel -> TiltMode.shorten(sentinel.port()));
      RedisCommands<String, String> commands = lettuce.connect().sync();
      try (WriteLoad one = WriteLoad.of("lettuce", () -> commands.set("key", "1"));
          WriteLoad two = WriteLoad.of("jedis", () -> jedis.set("key", "1"))) {
        one.awaitWrites();
        two.awaitWrites();
        InMemoryRedis former = topology.primary();

        former.close();

        one.awaitWrites();
        two.awaitWrites();
        assertThat(topology.primary()).isNotSameAs(former);
      }
    }
  }

  private static RedisSentinelClient jedis(Topology topology) {
    Set<HostAndPort> sentinels =
        topology.sentinels().stream()
            .map(sentinel -> new HostAndPort("127.0.0.1", sentinel.port()))
            .collect(Collectors.toSet());
    return RedisSentinelClient.builder()
        .masterName(topology.masterName())
        .sentinels(sentinels)
        .build();
  }
}
