package io.holdfast.lock.spring.internal.job;

import static io.holdfast.lock.spring.internal.job.JobFixture.BEGIN;
import static io.holdfast.lock.spring.internal.job.JobHistory.LEASE;
import static io.holdfast.lock.spring.internal.job.JobHistory.MAX_SKEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.internal.job.JobHistory.Run;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What must hold for the late runs of a random {@link JobHistory}. {@code -Djobs.seed} replays a
 * seed, {@code -Djobs.seeds} tries more.
 */
class CatchUpSimulationTest {

  private static final long LONGEST_PAUSE = 5 * JobFixture.SECOND;

  private JobHistory history;

  static LongStream seeds() {
    long first = Long.getLong("jobs.seed", 0);
    long count = Long.getLong("jobs.seeds", System.getProperty("jobs.seed") == null ? 24 : 1);
    return LongStream.range(first, first + count);
  }

  private static String name(long scheduled) {
    return "the runs for " + BEGIN.plusMillis(scheduled);
  }

  @ParameterizedTest(name = "replay with -Djobs.seed={0}")
  @MethodSource("seeds")
  void anyFaults_eachTimeStartsIfItCan_andIsRepeatedOnlyOnceAfterACutOff(long seed) {
    history = new JobHistory(seed, /* hasCatchUp= */ true).play();

    List<Long> times = history.times;
    assertThat(history.started)
        .allMatch(run -> times.contains(run.scheduled) || run.scheduled > Collections.max(times));
    times.forEach(this::check);
  }

  private void check(long scheduled) {
    String name = name(scheduled);
    long endOfWindow = scheduled + history.window;
    List<Run> own = history.runsFor(scheduled);
    assertThat(own)
        .as(name)
        .hasSizeLessThanOrEqualTo(2)
        .allMatch(run -> run.start >= scheduled - MAX_SKEW && run.start <= endOfWindow);
    long latest = Math.min(endOfWindow, history.next(scheduled) - MAX_SKEW);
    if (own.isEmpty()) {
      assertThat(history.passedDuringARun(scheduled) || !history.couldStart(scheduled, latest))
          .as(name + " are missing")
          .isTrue();
      return;
    }
    Run first = own.get(0);
    if (own.size() == 2) {
      assertThat(mayBeRepeated(first)).as(name + " are too many").isTrue();
    }
    if (first.isCutOff && first.node.hasAttributes) {
      long repeated = own.size() == 2 ? Math.min(latest, own.get(1).start) : latest;
      assertThat(history.couldStart(first.end + LEASE, repeated))
          .as(name + " lack a prompt repetition")
          .isFalse();
    }
  }

  @ParameterizedTest(name = "replay with -Djobs.seed={0}")
  @MethodSource("seeds")
  @Tag("ci")
  void anyConditionsAndBusySchedulers_eachTimeStartsIfItCan_andOnlyOnce(long seed) {
    history = new JobHistory(seed, /* hasCatchUp= */ true).withConditionsAndBusySchedulers().play();

    assertThat(history.violations).isEmpty();
    for (long scheduled : history.times) {
      List<Run> own = history.runsFor(scheduled);
      long latest = Math.min(scheduled + history.window, history.next(scheduled) - MAX_SKEW);
      boolean mayBeMissing =
          history.passedDuringARun(scheduled)
              || history.passedBeforeALateCall(scheduled)
              || !history.couldStart(scheduled, latest);
      assertThat(own)
          .as("%s:%n%s", name(scheduled), history.describe(scheduled))
          .hasSizeBetween(
              mayBeMissing ? 0 : 1, own.isEmpty() || !mayBeRepeated(own.get(0)) ? 1 : 2);
    }
  }

  /** A run that loses its lease or its recorded end looks like a crash. */
  private boolean mayBeRepeated(Run run) {
    return run.node.hasAttributes
        && (run.isCutOff
            || history.hasOutage(run.start, run.end)
            || history.hasLoss(run.start, run.end));
  }

  @ParameterizedTest(name = "replay with -Djobs.seed={0}")
  @MethodSource("seeds")
  @Tag("ci")
  void sameFaults_withCatchUp_noFewerTimesRun_andNoFurtherTimeRunsTwice(long seed) {
    JobHistory without =
        new JobHistory(seed, /* hasCatchUp= */ false).withRollbacksAndWorkers().play();
    history = new JobHistory(seed, /* hasCatchUp= */ true).withRollbacksAndWorkers().play();

    for (Run run : without.started) {
      assertThat(history.runsFor(run.scheduled).isEmpty() && !isDocumentedSkip(run))
          .as(
              "%s are missing:%n%s%nwithout catchUp:%n%s",
              name(run.scheduled), history.describe(run.scheduled), without.describe(run.scheduled))
          .isFalse();
    }
    for (Run run : history.started) {
      List<Run> own = history.runsFor(run.scheduled);
      int index = own.indexOf(run);
      if (index >= without.runsFor(run.scheduled).size()) {
        assertThat(index == 0 ? !makesUpAMovedTime(run) : isDocumentedRepetition(own, index))
            .as("%s are too many:%n%s", name(run.scheduled), history.describe(run.scheduled))
            .isTrue();
      }
    }
  }

  /**
   * Returns whether a run of the history without {@code catchUp} may be missing. A late run can
   * last beyond the next time, and the longer pauses of a retry can miss a brief chance.
   */
  private boolean isDocumentedSkip(Run run) {
    long nextTry = run.start + LONGEST_PAUSE;
    return history.passedDuringARun(run.scheduled)
        || run.node.to <= nextTry
        || history.hasOutage(run.start, nextTry);
  }

  /** Returns whether a starting instance runs a time that the other expression has replaced. */
  private boolean makesUpAMovedTime(Run run) {
    Run before = history.started.get(history.started.indexOf(run) - 1);
    return run.node.from > run.scheduled + MAX_SKEW
        && before.node.hasEarlierTimes
        && history.next(before.scheduled) == run.scheduled
        && !history.isLostBy(before, run.start);
  }

  private boolean isDocumentedRepetition(List<Run> own, int index) {
    Run run = own.get(index);
    List<Run> recorded =
        own.subList(0, index).stream().filter(each -> !history.isLostBy(each, run.start)).toList();
    if (recorded.isEmpty()) {
      boolean isPunctual = run.start <= run.scheduled + MAX_SKEW;
      boolean hasSeenAStart = run.node.seenAt.get(run.scheduled) < run.start;
      return !hasSeenAStart || isPunctual || !run.node.hasAttributes;
    }
    return recorded.size() == 1 && mayBeRepeated(recorded.get(0));
  }
}
