package io.holdfast.lock.redis.contract;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.Topology;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contract of mutexes on a cluster, through the caller's own Redis client. */
@DisplayName("[embedded] Cluster through the caller's RedisClusterClient")
@Tag("slow")
@ExtendWith(RedisWarmUp.class)
class OwnClusterClientContractIT extends RedisMutexContract {

  private final ClusterTopology cluster =
      closedAfterAll(Topology.cluster(3, 0, Duration.ofSeconds(15)));

  private final RedisClusterClient own =
      closedAfterAll(
          RedisClusterClient.create(cluster.uris().stream().map(RedisURI::create).toList()));

  @Override
  String uri() {
    return cluster.uris().get(0);
  }

  @Override
  public LockClient newClient() {
    return RedisContract.patient().client(own).connect();
  }
}
