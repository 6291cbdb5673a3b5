package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redlock.NodeStatus.State;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.faults.LinkFault;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import io.holdfast.server.testing.WallClock;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A machine reboots with a clock that is slow, and Redis starts before the clock has been set.
 * Redis computes its uptime from the wall clock, so it then reports that it has run for long.
 */
@DisplayName("[real]")
@Tag("failover")
@EnabledIf("io.holdfast.server.testing.WallClock#isAvailable")
@ExtendWith(QuorumWarmUp.class)
class SteppedClockIT {

  private static final Duration MAX_LEASE = Duration.ofSeconds(5);
  private static final Duration STEP = Duration.ofHours(1);

  @Test
  void restartedNode_whoseClockWasSteppedForward_doesNotVoteForTheLongestLeaseTime() {
    try (WallClock clock = new WallClock();
        RealRedis rebooted = RealRedis.start(clock);
        RealRedis second = RealRedis.start();
        RealRedis third = RealRedis.start();
        FaultyRedis link = FaultyRedis.inFrontOf("127.0.0.1", rebooted.port());
        RedLockClient client =
            RedLocks.builder()
                .uris(List.of(link.uri(), second.uri(), third.uri()))
                .defaultOptions(LockOptions.builder().leaseTime(MAX_LEASE).build())
                .connect()) {
      inTime().until(() -> client.status().voting() == 3);

      long lastReplyAt = System.nanoTime();
      link.inject(new LinkFault.Refuse());
      link.inject(new LinkFault.Reset());
      rebooted.restart();
      clock.set(STEP);
      inTime().until(() -> uptime(rebooted).compareTo(STEP) >= 0);
      link.heal();

      inTime().until(() -> stateOfFirst(client) != State.UNREACHABLE);
      assertThat(stateOfFirst(client)).isEqualTo(State.QUARANTINED);
      inTime().until(() -> stateOfFirst(client) == State.VOTING);
      assertThat(Duration.ofNanos(System.nanoTime() - lastReplyAt)).isGreaterThan(MAX_LEASE);
    }
  }

  private static ConditionFactory inTime() {
    return await().atMost(Duration.ofSeconds(30));
  }

  private static State stateOfFirst(RedLockClient client) {
    return client.status().nodes().get(0).state();
  }

  private static Duration uptime(RealRedis server) {
    try (RespClient client = server.client()) {
      String info = client.command("INFO", "server");
      return Duration.ofSeconds(
          Long.parseLong(info.replaceFirst("(?s).*uptime_in_seconds:(\\d+).*", "$1")));
    }
  }
}
