package io.holdfast.lock.redis.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.testkit.RealTime;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While a slot is being moved, Redis refuses a script unless one node has all of its keys. */
@DisplayName("[embedded] Cluster that moves the slot of a lock")
@Tag("failover")
class MovingSlotIT {

  private static final String KEY = "holdfast:{order}";

  @Test
  void release_duringTheMove_isUnconfirmedAndFreesTheLockAfterIt() throws Exception {
    LockOptions options = LockOptions.builder().leaseTime(RealTime.OUTLASTS_WAITS).build();
    try (ClusterTopology cluster = Topology.cluster(3, 0, Duration.ofSeconds(15));
        LockClient client = RedisContract.clientOfCluster(cluster.uris())) {
      DistributedLock lock = client.semaphore("order", 1, options).permit();
      Lease lease = lock.acquire();
      InMemoryRedis from = cluster.masterOf(KEY);
      InMemoryRedis to =
          cluster.masters().stream().filter(one -> !one.equals(from)).findFirst().orElseThrow();
      beginMove(RawRedis.at(from.port()), RawRedis.at(to.port()));

      assertThat(lease.release()).isEqualTo(ReleaseResult.UNCONFIRMED);

      cluster.moveSlotOf(KEY, to);
      assertThat(lock.tryAcquire(Duration.ofSeconds(30))).isPresent();
    }
  }

  private static void beginMove(RawRedis from, RawRedis to) {
    String slot = from.command("CLUSTER", "KEYSLOT", KEY).substring(1).strip();
    to.command("CLUSTER", "SETSLOT", slot, "IMPORTING", idOf(from));
    from.command("CLUSTER", "SETSLOT", slot, "MIGRATING", idOf(to));
  }

  private static String idOf(RawRedis node) {
    return node.command("CLUSTER", "MYID").lines().toList().get(1);
  }
}
