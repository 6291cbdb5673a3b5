package io.holdfast.lock.redis.contract;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.contract.Deployment;
import io.holdfast.lock.contract.LargeMultiLockContract;
import io.holdfast.lock.contract.SimultaneousMultiLocksContract;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.server.testing.RealRedisCluster;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The lock contract on a cluster of three masters. */
@DisplayName("[real] Cluster")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class ClusterContractIT extends RedisContract {

  private final RealRedisCluster cluster = closedAfterAll(RealRedisCluster.start(3));

  @Override
  public String uri() {
    return cluster.uris().get(0);
  }

  @Override
  public LockClient newClient() {
    return clientOfCluster(cluster.uris());
  }

  @Nested
  class LargeMulti extends LargeMultiLockContract {
    @Override
    protected Deployment deployment() {
      return ClusterContractIT.this;
    }
  }

  @Nested
  class SimultaneousMulti extends SimultaneousMultiLocksContract {
    @Override
    protected Deployment deployment() {
      return ClusterContractIT.this;
    }
  }
}
