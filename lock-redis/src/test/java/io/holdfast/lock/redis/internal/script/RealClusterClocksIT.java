package io.holdfast.lock.redis.internal.script;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.LogWarnings;
import io.holdfast.lock.redis.testing.RealCluster;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.testing.WallClock;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** Clocks of a cluster's masters that differ, and one that is stepped. */
@DisplayName("[real] Cluster")
@Tag("failover")
@EnabledIf("io.holdfast.server.testing.WallClock#isAvailable")
@ExtendWith(RedisWarmUp.class)
class RealClusterClocksIT {

  @Test
  void clockStep_isReported_butDifferenceBetweenMastersIsNot() throws Exception {
    try (WallClock clock = new WallClock();
        LogWarnings warnings =
            new LogWarnings("io.holdfast.lock.redis.internal.script.ClockStepDetector")) {
      clock.set(Duration.ofMillis(700));
      try (RealCluster cluster = RealCluster.start(3, clock);
          LockClient client =
              RedisLocks.builder()
                  .cluster()
                  .uri(cluster.nodes().get(0).uri())
                  .hazards(HazardPolicy.OFF)
                  .connect()) {
        lockOnEachMaster(client);
        assertThat(warnings.soFar()).isEmpty();

        clock.set(Duration.ofMillis(2_700));
        inTime()
            .untilAsserted(() -> {
              lockOnEachMaster(client);
              assertThat(warnings.soFar())
                  .singleElement()
                  .asString()
                  .contains("The clock of " + cluster.nodes().get(0).uri() + " jumped by ");
            });
      }
    }
  }

  private static void lockOnEachMaster(LockClient client) throws InterruptedException {
    for (int i = 0; i < 300; i++) {
      client.lock("job-" + i).acquire().release();
    }
  }
}
