package io.holdfast.examples.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class WorldTest {

  @Test
  void world_withSameSeed_isReproducible() {
    Verdict once = new World(Schedule.of(42, false), true).run();

    Verdict again = new World(Schedule.of(42, false), true).run();

    assertThat(again.trace().lines()).isEqualTo(once.trace().lines());
    assertThat(again.trace().digest()).isEqualTo(once.trace().digest());
  }

  /** Closing a client releases several locks at once. */
  @Test
  void world_whoseClientsAreClosed_isReproducible() {
    Schedule schedule = Schedule.ofOneServer(326);

    long once = new World(schedule, false).run().trace().digest();

    assertThat(new World(schedule, false).run().trace().digest()).isEqualTo(once);
  }

  /** A multi-lock without a wait time gets its parts slowly, and their renewal is held up. */
  @Test
  void world_whoseFixedMultiLockWaitsForItsRenewal_hasNoViolations() {
    Schedule schedule = Schedule.ofServerless(660_179_258_278L);

    assertThat(new World(schedule, false).run().violations()).isEmpty();
  }

  @Test
  void world_withABurstOfMultiLocksOnARestrictedServer_hasNoViolations() {
    assertThat(new World(Schedule.ofServerless(499), false).run().violations()).isEmpty();
  }

  @Test
  void world_withoutRecording_hasSameDigest() {
    Verdict recorded = new World(Schedule.of(7, false), true).run();

    Verdict unrecorded = new World(Schedule.of(7, false), false).run();

    assertThat(unrecorded.trace().digest()).isEqualTo(recorded.trace().digest());
  }

  @Test
  void worlds_withDifferentSeeds_differ() {
    Set<Long> digests = new HashSet<>();
    for (long seed = 1; seed <= 50; seed++) {
      digests.add(new World(Schedule.of(seed, false), false).run().trace().digest());
    }

    assertThat(digests).hasSize(50);
  }

  @Test
  void simulation_onSeveralThreads_hasSameDigestAsOnOneThread() {
    Simulation simulation = new Simulation(1, 100, seed -> Schedule.of(seed, false));

    assertThat(simulation.run(3, false).digest()).isEqualTo(simulation.run(1, false).digest());
  }

  @Test
  void simulation_whoseScheduleThrows_failsWithTheSeed() {
    Schedule.Planned unknownMaster = new Schedule.Planned(0, new Fault.MasterStops(99, 1));
    Simulation simulation =
        new Simulation(7, 1, seed -> Schedule.of(seed, false).with(List.of(unknownMaster)));

    assertThatThrownBy(() -> simulation.run(2, false))
        .hasMessageContaining("seed 7")
        .hasCauseInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void world_whoseWorkerThrowsInACallback_fails() {
    World world = new World(Schedule.of(7, false), false);
    RuntimeException bug = new IllegalStateException("a bug in a worker");
    CompletableFuture.completedStage("granted")
        .whenComplete(
            world.failOnException((result, failure) -> {
              throw bug;
            }));

    assertThatThrownBy(world::run).isSameAs(bug);
  }

  /** Returns the violations in schedules whose last requests of one client are dropped. */
  private static List<Violation> afterPacketLoss(Duration retransmission) {
    return LongStream.rangeClosed(1, 400)
        .mapToObj(Schedule::ofOneServer)
        .filter(any -> any.kind() == Schedule.Kind.ONE_SERVER && any.scale() > 1)
        .limit(20)
        .map(schedule -> {
          long nanos = schedule.lengthNanos() / 8;
          Fault loss = new Fault.PacketsDropped(0, 0, nanos, retransmission.toNanos());
          long atNanos = schedule.lengthNanos() - nanos;
          return schedule.with(List.of(new Schedule.Planned(atNanos, loss)));
        })
        .flatMap(schedule -> new World(schedule, false).run().violations().stream())
        .toList();
  }

  @Test
  void packetLoss_withAReset_leavesNoLock() {
    assertThat(afterPacketLoss(Duration.ZERO)).isEmpty();
  }

  @Test
  void packetLoss_withARetransmissionAfterTheSecondRelease_leavesALock() {
    assertThat(afterPacketLoss(Duration.ofMillis(1_500)))
        .anyMatch(violation -> violation.invariant() == Violation.Invariant.NO_LOCK_LEFT);
  }

  @Test
  void waiter_timedOutWhenTheLeaseExpires_isNotReportedAsRefused() {
    Verdict verdict = new World(Schedule.ofOneServer(7_070_133), false).run();

    assertThat(verdict.violations()).isEmpty();
  }

  @Test
  void writer_thatIsGrantedAfterTheEnd_startsNoReadLease() {
    Schedule withTwoLongHolds = Schedule.ofQuorumKinds(964_000_055_181L);

    assertThat(new World(withTwoLongHolds, false).run().violations()).isEmpty();
  }
}
