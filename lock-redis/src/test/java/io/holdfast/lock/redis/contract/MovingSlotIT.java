package io.holdfast.lock.redis.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** While a slot is being moved, Redis refuses a script unless one node has all of its keys. */
@DisplayName("[embedded] Cluster that moves the slot of a lock")
@Tag("failover")
class MovingSlotIT {

  private static final String KEY = "holdfast:{order}";

  private static final LockOptions OPTIONS =
      LockOptions.builder().leaseTime(RealTime.OUTLASTS_WAITS).build();

  @AutoClose private final ClusterTopology cluster = Topology.cluster(3, 0, Duration.ofSeconds(15));

  private final InMemoryRedis from = cluster.masterOf(KEY);
  private final InMemoryRedis to =
      cluster.masters().stream().filter(one -> !one.equals(from)).findFirst().orElseThrow();

  @Test
  void release_duringAMoveThatEndsInTime_isConfirmed() throws Exception {
    try (LockClient client =
        RedisContract.builderOfCluster(cluster.uris())
            .requestTimeout(Duration.ofMinutes(1))
            .connect()) {
      Lease lease = client.semaphore("order", 1, OPTIONS).permit().acquire();
      beginMove(RawRedis.at(from.port()), RawRedis.at(to.port()));

      CompletableFuture<ReleaseResult> release = lease.releaseAsync().toCompletableFuture();
      await()
          .until(() -> RawRedis.at(from.port()).command("INFO", "errorstats").contains("TRYAGAIN"));
      cluster.moveSlotOf(KEY, to);

      assertThat(release.join()).isEqualTo(ReleaseResult.RELEASED);
    }
  }

  @Test
  void release_duringALongerMove_isUnconfirmedAndFreesTheLockAfterIt() throws Exception {
    try (LockClient client =
        RedisContract.builderOfCluster(cluster.uris())
            .requestTimeout(Duration.ofSeconds(2))
            .connect()) {
      DistributedLock lock = client.semaphore("order", 1, OPTIONS).permit();
      Lease lease = lock.acquire();
      beginMove(RawRedis.at(from.port()), RawRedis.at(to.port()));

      assertThat(lease.releaseAsync().toCompletableFuture().join())
          .isEqualTo(ReleaseResult.UNCONFIRMED);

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
