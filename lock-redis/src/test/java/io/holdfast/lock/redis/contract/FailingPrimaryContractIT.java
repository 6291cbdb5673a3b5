package io.holdfast.lock.redis.contract;

import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The lock contract while masters crash and restart empty, as replicas of the ones that Sentinels
 * promoted.
 */
@DisplayName("[embedded] Sentinels whose primary fails")
@Tag("failover")
@ExtendWith(RedisWarmUp.class)
class FailingPrimaryContractIT extends FailingMastersContract {

  private static Topology topology;

  @BeforeAll
  static void start() {
    topology = Topology.sentinel(1);
    begin(FailingPrimaryContractIT::crash);
  }

  @AfterAll
  static void stop() throws Exception {
    end();
    topology.close();
  }

  private static void crash() {
    InMemoryRedis former = topology.primary();
    former.close();
    eventually().until(() -> topology.primary() != former);
    former.restart();
    topology.rejoin(former);
  }

  @Override
  String uri() {
    return topology.primary().uri();
  }

  @Override
  RedisLocks.Builder builder() {
    return RedisLocks.builder().uri(topology.sentinelUri());
  }
}
