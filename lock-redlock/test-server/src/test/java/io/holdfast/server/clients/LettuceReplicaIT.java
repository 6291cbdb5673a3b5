package io.holdfast.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.Topology;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.masterreplica.StatefulRedisMasterReplicaConnection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lettuce discovers the replicas of an embedded primary and reads from them. */
@Tag("slow")
class LettuceReplicaIT {

  private Topology topology;
  private RedisClient client;

  @BeforeEach
  void start() {
    topology = Topology.primaryWithReplicas(2);
    client = RedisClient.create();
  }

  @AfterEach
  void close() {
    client.shutdown();
    topology.close();
  }

  @Test
  void read_fromReplica_returnsReplicatedData() {
    try (StatefulRedisMasterReplicaConnection<String, String> connection = connect()) {
      connection.sync().set("key", "value");
      assertThat(connection.sync().waitForReplication(2, 10_000)).isEqualTo(2);

      connection.setReadFrom(ReadFrom.REPLICA);

      assertThat(connection.sync().get("key")).isEqualTo("value");
    }
  }

  @Test
  void promote_replica_acceptsWrites_andFormerPrimaryBecomesReplica() {
    topology.promote(topology.replicas().get(1));

    try (StatefulRedisMasterReplicaConnection<String, String> connection = connect()) {
      connection.sync().set("key", "value");

      assertThat(connection.sync().waitForReplication(2, 10_000)).isEqualTo(2);
    }
  }

  @Test
  void promote_afterPrimaryCrash_keepsData_andOtherReplicaFollows() {
    try (StatefulRedisMasterReplicaConnection<String, String> connection = connect()) {
      connection.sync().set("key", "value");
      connection.sync().waitForReplication(2, 10_000);
    }
    topology.primary().close();

    topology.promote(topology.replicas().get(0));

    try (StatefulRedisMasterReplicaConnection<String, String> connection = connect()) {
      assertThat(connection.sync().get("key")).isEqualTo("value");
      connection.sync().set("key", "newer");
      assertThat(connection.sync().waitForReplication(1, 10_000)).isEqualTo(1);
    }
  }

  private StatefulRedisMasterReplicaConnection<String, String> connect() {
    return MasterReplica.connect(
        client, StringCodec.UTF8, RedisURI.create(topology.primary().uri()));
  }
}
