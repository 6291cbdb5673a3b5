package io.holdfast.lock.redis.internal.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.testing.LogWarnings;
import org.junit.jupiter.api.Test;

/**
 * Compares the server's clock with the client's. Local times are in nanoseconds, server times in
 * microseconds.
 */
class ClockStepDetectorTest {

  private static final long SECOND = 1_000_000_000;

  private final ClockStepDetector detector = new ClockStepDetector("redis://a");

  @Test
  void clockInSync_reportsNoStep() {
    detector.record(0, SECOND, 5_000_000);

    assertThat(detector.record(10 * SECOND, 11 * SECOND, 15_000_000)).isZero();
  }

  @Test
  void slowReplies_reportNoStep() {
    detector.record(0, 5 * SECOND, 5_000_000);

    assertThat(detector.record(5 * SECOND, 10 * SECOND, 14_900_000)).isZero();
  }

  @Test
  void clockSetForward_isDetected() {
    detector.record(0, 0, 5_000_000);

    assertThat(detector.record(SECOND, SECOND, 66_000_000)).isEqualTo(60 * SECOND);
  }

  @Test
  void clockSetBack_isDetected() {
    detector.record(0, 0, 5_000_000);

    assertThat(detector.record(SECOND, SECOND, 1_000_000)).isEqualTo(-5 * SECOND);
  }

  @Test
  void readingsFarApart_reportNoStep() {
    detector.record(0, 0, 5_000_000);

    assertThat(detector.record(100 * SECOND, 100 * SECOND, 5_000_000)).isZero();
  }

  @Test
  void suspendedMachine_isNamedAsTheCause() {
    assertThat(warningAfter(60_000)).contains("This machine was suspended for about 1 min");
  }

  @Test
  void serverWhoseClockIsSet_isNamedAsTheCause() {
    assertThat(warningAfter(0)).contains("The clock of redis://a jumped by 1 min", "NTP");
  }

  /** Returns the warning if the server's clock is 60 s ahead after one second. */
  private static String warningAfter(long ownStepMillis) {
    long[] wallMillis = {7_000};
    ClockStepDetector detector = new ClockStepDetector("redis://a", () -> wallMillis[0]);
    try (LogWarnings log =
        new LogWarnings("io.holdfast.lock.redis.internal.script.ClockStepDetector")) {
      detector.record(0, 0, 5_000_000);
      wallMillis[0] += 1_000 + ownStepMillis;
      detector.record(SECOND, SECOND, 66_000_000);
      return String.join("", log.soFar());
    }
  }
}
