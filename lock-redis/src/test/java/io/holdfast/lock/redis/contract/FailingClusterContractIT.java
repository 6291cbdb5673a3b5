package io.holdfast.lock.redis.contract;

import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The lock contract on a cluster whose masters crash and restart empty, or are isolated
 * temporarily.
 */
@DisplayName("[embedded] Cluster whose masters fail")
@Tag("failover")
@ExtendWith(RedisWarmUp.class)
class FailingClusterContractIT extends FailingMastersContract {

  private static ClusterTopology cluster;
  private static int turn;

  @BeforeAll
  static void start() {
    cluster = Topology.cluster(3, 1, Duration.ofSeconds(1));
    begin(FailingClusterContractIT::crash, FailingClusterContractIT::cutOff);
  }

  @AfterAll
  static void stop() throws Exception {
    end();
    cluster.close();
  }

  private static InMemoryRedis anyMaster() {
    return cluster.masters().get(turn++ % cluster.masters().size());
  }

  private static void crash() {
    InMemoryRedis former = anyMaster();
    InMemoryRedis successor = cluster.replicasOf(former).get(0);
    former.close();
    eventually().until(() -> cluster.masters().contains(successor));
    former.restart();
    awaitReplicationOf(former, successor);
  }

  private static void cutOff() {
    InMemoryRedis former = anyMaster();
    InMemoryRedis successor = cluster.replicasOf(former).get(0);
    cluster.isolate(former);
    eventually().until(() -> RawRedis.at(successor.port()).command("ROLE").contains("master"));
    cluster.heal();
    awaitReplicationOf(former, successor);
  }

  private static void awaitReplicationOf(InMemoryRedis former, InMemoryRedis successor) {
    eventually().until(() -> cluster.replicasOf(successor).contains(former));
    eventually()
        .until(() ->
            RawRedis.at(former.port())
                .command("INFO", "replication")
                .contains("master_link_status:up"));
  }

  @Override
  String uri() {
    return cluster.masters().get(0).uri();
  }

  @Override
  RedisLocks.Builder builder() {
    RedisLocks.Builder builder = RedisLocks.builder().cluster();
    cluster.uris().forEach(builder::uri);
    return builder;
  }
}
