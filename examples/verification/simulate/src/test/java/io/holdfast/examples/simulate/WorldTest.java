package io.holdfast.examples.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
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
  void waiter_timedOutWhenTheLeaseExpires_isNotReportedAsRefused() {
    Verdict verdict = new World(Schedule.ofOneServer(7_070_133), false).run();

    assertThat(verdict.violations()).isEmpty();
  }
}
