package io.holdfast.examples.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two clients wait for a lock on one server, and the second one gets it first. */
class JudgeTest {

  private static final long MILLI = 1_000_000;

  private final Timeline timeline = new Timeline();
  private final Judge judge =
      new Judge(
          new Schedule(1, Schedule.Kind.ONE_SERVER_CALM, 1, false, List.of()),
          timeline,
          new Trace(timeline, false));

  private void grantSecondAfter(long millis) {
    grantSecondAfter(millis, Want.WRITER);
  }

  private void grantSecondAfter(long millis, Want want) {
    judge.waits("first", want, Duration.ofSeconds(1));
    timeline.runUntil(100 * MILLI);
    Judge.Waiting second = judge.waits("second", want, Duration.ofSeconds(10));
    timeline.runUntil(millis * MILLI);
    judge.waitsNoLonger(second, true);
    timeline.runUntil(999 * MILLI);
  }

  @Test
  void firstWaiter_beforeItsWaitTimeEnds_isReportedAsOvertaken() {
    grantSecondAfter(900);

    assertThat(judge.violations())
        .extracting(Violation::invariant)
        .containsExactly(Violation.Invariant.FIRST_COME_FIRST_SERVED);
  }

  @Test
  void firstWaiter_whoseWaitTimeMayHaveEndedOnTheServer_isNotReportedAsOvertaken() {
    grantSecondAfter(992);

    assertThat(judge.violations()).isEmpty();
  }

  /** The first client sends the request of its second waiter when the one before it has ended. */
  @Test
  void firstWaiter_whoseRequestWasJustSent_isNotReportedAsOvertaken() {
    Judge.Waiting head = judge.waits("first", Want.WRITER, Duration.ofMillis(899));
    timeline.runUntil(MILLI);
    timeline.after(898 * MILLI, () -> judge.waitsNoLonger(head, false));

    grantSecondAfter(900);

    assertThat(judge.violations()).isEmpty();
  }

  @Test
  void firstWaiter_behindAMultiLockThatHasJustTimedOut_isNotReportedAsOvertaken() {
    Judge.Waiting head = judge.waits("first", Want.MULTI_LOCK, Duration.ofMillis(899));
    timeline.runUntil(MILLI);
    timeline.after(898 * MILLI, () -> judge.waitsNoLonger(head, false));

    grantSecondAfter(900, Want.MUTEX);

    assertThat(judge.violations()).isEmpty();
  }

  @Test
  void firstWaiter_behindAMultiLockThatStillWaits_isReportedAsOvertaken() {
    judge.waits("first", Want.MULTI_LOCK, Duration.ofSeconds(10));
    timeline.runUntil(MILLI);

    grantSecondAfter(900, Want.MUTEX);

    assertThat(judge.violations())
        .extracting(Violation::invariant)
        .containsExactly(Violation.Invariant.FIRST_COME_FIRST_SERVED);
  }
}
