package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.simulation.VirtualNetwork;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A whole server in virtual time, including replication. */
class VirtualRedisTest {

  private final VirtualNetwork network = new VirtualNetwork(1);
  private final VirtualHost machine = network.host("primary");
  private final VirtualRedis primary = VirtualRedis.start(network, machine);

  @Test
  void keys_expireAsVirtualTimeAdvances() {
    primary.execute("SET", "key", "1", "PX", "1000");
    network.advance(Duration.ofSeconds(1));
    assertThat(primary.execute("EXISTS", "key")).isEqualTo(":1\r\n");

    network.advance(Duration.ofMillis(1));

    assertThat(primary.execute("EXISTS", "key")).isEqualTo(":0\r\n");
  }

  @Test
  void replica_isPartitioned_keepsReplicatedData() {
    VirtualHost other = network.host("replica");
    VirtualRedis replica = VirtualRedis.start(network, other);
    replica.execute("REPLICAOF", "primary", "6379");
    network.advance(Duration.ofSeconds(2));
    primary.execute("SET", "key", "1");
    network.advance(Duration.ofSeconds(1));

    network.partition(machine, other);
    primary.execute("SET", "key", "2");
    network.advance(Duration.ofSeconds(1));

    assertThat(replica.execute("GET", "key")).isEqualTo("$1\r\n1\r\n");
  }

  @Test
  void killedServer_restartsEmptyOnTheSameHost() {
    primary.execute("SET", "key", "1");
    network.kill(machine);

    assertThat(VirtualRedis.start(network, machine).execute("GET", "key")).isEqualTo("$-1\r\n");
  }

  @Test
  void sentinels_replaceAKilledPrimary() {
    VirtualRedis replica = VirtualRedis.start(network, network.host("replica"));
    replica.execute("REPLICAOF", "primary", "6379");
    network.advance(Duration.ofSeconds(2));
    List<String> lines =
        List.of("monitor main primary 6379 2", "down-after-milliseconds main 1000");
    List<VirtualRedis> sentinels =
        Stream.of("one", "two", "three")
            .map(name -> VirtualRedis.sentinel(network, network.host(name), lines))
            .toList();
    network.advance(Duration.ofSeconds(15)); // Sentinels request INFO every ten seconds.

    network.kill(machine);
    network.advance(Duration.ofSeconds(10));

    assertThat(replica.execute("ROLE")).contains("master");
    assertThat(sentinels)
        .allSatisfy(sentinel ->
            assertThat(sentinel.execute("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main"))
                .isEqualTo("*2\r\n$7\r\nreplica\r\n$4\r\n6379\r\n"));
  }
}
