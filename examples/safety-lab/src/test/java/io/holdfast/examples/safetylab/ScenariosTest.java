package io.holdfast.examples.safetylab;

import static io.holdfast.examples.safetylab.Verdict.DATA_LOST;
import static io.holdfast.examples.safetylab.Verdict.EXCLUSIVE;
import static io.holdfast.examples.safetylab.Verdict.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The verdict of each scenario for SET NX PX, one Redis, one Redis with fencing, Redlock, and
 * Redlock with fencing, in this order.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // They compute for long on a busy machine.
class ScenariosTest {

  private static final long[] SEEDS =
      Boolean.getBoolean("holdfast.all") ? new long[] {1, 2} : new long[] {1};

  private static void assertVerdicts(Scenario scenario, Verdict... verdicts) {
    for (long seed : SEEDS) {
      List<Verdict> seen =
          Program.SAFETY.setups().stream()
              .map(setup -> Simulation.play(setup, scenario, seed).verdict())
              .toList();
      assertThat(seen).describedAs("seed %d", seed).containsExactly(verdicts);
    }
  }

  @Test
  @Tag("slow")
  void longWork_isSafeWithAWatchdog() {
    assertVerdicts(Scenario.LONG_WORK, DATA_LOST, EXCLUSIVE, EXCLUSIVE, EXCLUSIVE, EXCLUSIVE);
  }

  @Test
  void failover_isSafeWithFencingOrIndependentMasters() {
    assertVerdicts(Scenario.FAILOVER, DATA_LOST, DATA_LOST, REFUSED, EXCLUSIVE, EXCLUSIVE);
  }

  @Test
  @Tag("slow")
  void lateReply_isSafeIfTheLeaseCountsFromTheRequest() {
    assertVerdicts(Scenario.LATE_REPLY, DATA_LOST, EXCLUSIVE, EXCLUSIVE, EXCLUSIVE, EXCLUSIVE);
  }

  @Test
  @Tag("slow")
  void clockJump_isSafeWithFencingOrIndependentMasters() {
    assertVerdicts(Scenario.CLOCK_JUMP, DATA_LOST, DATA_LOST, REFUSED, EXCLUSIVE, EXCLUSIVE);
  }

  @Test
  @Tag("slow")
  void longPause_isSafeOnlyWithFencing() {
    assertVerdicts(Scenario.LONG_PAUSE, DATA_LOST, DATA_LOST, REFUSED, DATA_LOST, REFUSED);
  }

  @Test
  @Tag("slow")
  void restart_isSafeWithFencingOrIndependentMasters() {
    assertVerdicts(Scenario.RESTART, DATA_LOST, DATA_LOST, REFUSED, EXCLUSIVE, EXCLUSIVE);
  }

  @Test
  @Tag("slow")
  void failoverOfOneRedis_isDetectedByNextRenewal() {
    List<History.Span> overlaps =
        Simulation.play(LockSetup.ONE_REDIS, Scenario.FAILOVER, 1).overlaps();

    assertThat(overlaps).hasSize(1);
    long millis = overlaps.get(0).to() - overlaps.get(0).from();
    assertThat(millis).isBetween(1L, Scenario.FAILOVER.leaseTime().toMillis() / 3);
  }

  @Test
  @Tag("slow")
  void failoverLab_matchesItsDocumentation() {
    for (long seed : SEEDS) {
      Lab lab = Lab.play(Program.FAILOVER, seed);

      assertThat(Program.FAILOVER.isSuccessful().test(lab)).describedAs("seed %d", seed).isTrue();
    }
  }
}
