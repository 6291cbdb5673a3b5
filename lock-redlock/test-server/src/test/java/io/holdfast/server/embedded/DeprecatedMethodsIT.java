package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.faults.LinkFault;
import io.holdfast.server.faults.ServerFault;
import io.holdfast.server.testing.RespClient;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deprecated methods still work. */
@SuppressWarnings("deprecation") // Tests the deprecated methods.
@Tag("ci")
class DeprecatedMethodsIT {

  @Test
  void faults_injectedWithDeprecatedMethods_areListed() {
    LinkFault reset = new LinkFault.Reset();
    try (FaultyRedis redis = FaultyRedis.start();
        RespClient client = RespClient.connect(redis.port())) {
      client.command("PING");

      redis.suffer(reset);

      assertThat(client.reply()).isEmpty();
      assertThat(redis.struck()).containsExactly(reset).isEqualTo(redis.triggeredFaults());
    }
  }

  @Test
  void server_stoppedAndPartitionedWithDeprecatedMethods_isUnavailable() {
    try (Topology topology = Topology.primaryWithReplicas(1)) {
      InMemoryRedis replica = topology.replicas().get(0);
      replica.suffer(new ServerFault.Stop());
      assertThat(replica.isRunning()).isFalse();
      replica.heal(new ServerFault.Stop());

      replica.cutFrom(Set.of(topology.primary().port()));
      topology.primary().ask("SET", "k", "v");
      assertThat(replica.ask("GET", "k")).isEqualTo("$-1\r\n");

      topology.cut(topology.primary(), replica);
      topology.heal();
      Await.await(() -> replica.ask("GET", "k").equals("$1\r\nv\r\n"));
    }
  }
}
