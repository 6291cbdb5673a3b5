package io.holdfast.lock.spring.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.lock.spring.internal.job.JobReport.Skip;
import io.holdfast.lock.spring.internal.job.JobSchedule.Cron;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.scheduling.support.CronTrigger;

/** Missed and cut-off runs of an hourly job that may start half an hour late. */
class CatchUpTest extends JobFixture {

  private static final long HOUR = 60 * MINUTE;
  private static final long LEASE = 30 * SECOND;
  private static final Cron HOURLY = hourlyAt(0);
  private static final Cron MOVED = hourlyAt(50);
  private static final String NOT_REPEATED = "was cut off, and this instance does not repeat it";

  CatchUpTest() {
    catchUp = new CatchUp(30 * MINUTE, /* repeatIfCutOff= */ true);
  }

  private static Cron hourlyAt(int minute) {
    return new Cron(new CronTrigger("0 %s * * * *".formatted(minute)), ZoneOffset.UTC);
  }

  /** Leaves the record of a run at 13:00, which is not counted, and no instance until the time. */
  private void downUntil(long millis) {
    Instance old = start(HOURLY);
    advanceTo(HOUR);
    old.stop();
    runs.clear();
    advanceTo(millis);
  }

  /** Returns the instance that has started the run of 13:00. Another instance is idle. */
  private Instance runningBesideAnother() {
    Instance first = start(HOURLY);
    start(HOURLY);
    advanceTo(HOUR);
    return first;
  }

  private void assertOneRunSoonAfter(long millis) {
    assertThat(runs).hasSize(1);
    assertThat(runs.get(0)).isBetween(millis, millis + 10 * SECOND);
  }

  // ---- all instances were down

  @Test
  void missedTime_runsOnOneStartingInstance_withOneLogLine(CapturedOutput output) {
    downUntil(150 * MINUTE);

    start(HOURLY);
    start(HOURLY);
    advanceTo(3 * HOUR);

    assertThat(runs).containsExactly(150 * MINUTE, 3 * HOUR);
    assertThat(lines(output, "Job 'job'"))
        .singleElement()
        .asString()
        .endsWith("for 2026-06-01T14:00:00Z late, because no instance started it in time");
  }

  @ParameterizedTest
  @ValueSource(longs = {-20, 0, 20})
  void missedTime_afterTheWindowByRedissClock_isSkippedWithAWarning(
      long skew, CapturedOutput output) {
    downUntil(150 * MINUTE + 1);

    new Instance(Duration.ofSeconds(skew), HOURLY);
    advanceTo(179 * MINUTE);

    assertThat(runs).isEmpty();
    assertThat(lines(output, "has missed its run")).hasSize(1);
  }

  @Test
  void missedTime_withoutCatchUp_hasAWarningThatNamesIt(CapturedOutput output) {
    catchUp = CatchUp.OFF;
    downUntil(130 * MINUTE);

    start(HOURLY);
    advanceTo(179 * MINUTE);

    assertThat(runs).isEmpty();
    assertThat(lines(output, "has missed its run")).singleElement().asString().contains("catchUp");
  }

  @Test
  void severalMissedTimes_causeOneRun_forTheLatest(CapturedOutput output) {
    catchUp = new CatchUp(24 * HOUR, false);
    downUntil(250 * MINUTE);

    start(HOURLY);
    advanceTo(299 * MINUTE);

    assertThat(runs).containsExactly(250 * MINUTE);
    assertThat(lines(output, "Job 'job'")).singleElement().asString().contains("T16:00:00Z");
  }

  @ParameterizedTest
  @CsvSource({
    "190, The run for 2026-06-01T14:00:00Z is skipped",
    "310, The runs from 2026-06-01T14:00:00Z to 2026-06-01T16:00:00Z are skipped"
  })
  void lateRun_namesTheSkippedTimes(long minute, String skipped, CapturedOutput output) {
    downUntil(minute * MINUTE);

    start(HOURLY);
    advanceTo(now() + 40 * MINUTE);

    assertThat(lines(output, "Job 'job'")).singleElement().asString().endsWith(skipped);
  }

  /** Leaves runs of the usual expression at 13:00, and of another one at 13:50. */
  private void movedAndDownUntil(long millis) {
    downUntil(70 * MINUTE);
    Instance moved = start(MOVED);
    advanceTo(110 * MINUTE);
    moved.stop();
    runs.clear();
    advanceTo(millis);
  }

  @Test
  void expressionThatIsRolledBack_doesNotMakeUpTheTimeThatWasMoved() {
    movedAndDownUntil(130 * MINUTE);

    start(HOURLY);
    advanceTo(3 * HOUR);

    assertThat(runs).containsExactly(3 * HOUR);
  }

  @Test
  void expressionThatIsRolledBack_makesUpALaterTime() {
    movedAndDownUntil(3 * HOUR);

    start(HOURLY);
    advanceTo(239 * MINUTE);

    assertThat(runs).containsExactly(3 * HOUR);
  }

  @Test
  void expressionThatIsRolledBack_fromALaterTime_makesUpTheNextTime() {
    downUntil(115 * MINUTE);
    Instance moved = start(hourlyAt(20));
    advanceTo(170 * MINUTE);
    moved.stop();
    advanceTo(190 * MINUTE);

    start(HOURLY);
    advanceTo(239 * MINUTE);

    assertThat(runs).containsExactly(140 * MINUTE, 190 * MINUTE);
  }

  @Test
  void expressionThatIsRolledBack_afterExtraRunsInItsLongGap_makesUpTheNextTime() {
    Cron withGap = new Cron(new CronTrigger("0 0 13,16,17 * * *"), ZoneOffset.UTC);
    Instance old = start(withGap);
    advanceTo(70 * MINUTE);
    old.stop();
    Instance hourly = start(HOURLY);
    advanceTo(190 * MINUTE);
    hourly.stop();
    advanceTo(250 * MINUTE);

    start(withGap);
    advanceTo(299 * MINUTE);

    assertThat(runs).containsExactly(HOUR, 2 * HOUR, 3 * HOUR, 250 * MINUTE);
  }

  /** Otherwise the record is the same as after a time that was moved, and moved back. */
  @ParameterizedTest
  @CsvSource({"5, 1", "30, 1", "31, 0"})
  void missedTime_afterARemovedExpression_runsIfThatRanHalfAPeriodEarlier(
      int minute, int lateRuns) {
    Instance old = start(HOURLY, hourlyAt(minute));
    advanceTo(110 * MINUTE);
    old.stop();
    runs.clear();
    advanceTo(130 * MINUTE);

    start(HOURLY);
    advanceTo(179 * MINUTE);

    assertThat(runs).hasSize(lateRuns);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void missedTime_afterARunOfTheJobsOtherExpression_runs(boolean isRegisteredInCode) {
    movedAndDownUntil(130 * MINUTE);

    if (isRegisteredInCode) {
      start(HOURLY).schedule(MOVED, Duration.ZERO);
    } else {
      start(HOURLY, MOVED);
    }
    advanceTo(169 * MINUTE);

    assertThat(runs).containsExactly(130 * MINUTE);
  }

  @Test
  void missedTimesOfTwoExpressions_causeOneRun() {
    Cron other = hourlyAt(5);
    Instance old = start(other, HOURLY);
    advanceTo(70 * MINUTE);
    old.stop();
    runs.clear();
    advanceTo(130 * MINUTE);

    start(other, HOURLY);
    advanceTo(179 * MINUTE);

    assertThat(runs).containsExactly(130 * MINUTE);
  }

  @ParameterizedTest
  @CsvSource({"100, 0", "125, 1"})
  void expressionInTwoZones_isMadeUpOnlyForTheZoneThatRanLast(long minute, int lateRuns) {
    Cron halfPast = new Cron(new CronTrigger("0 0 * * * *", ZoneId.of("+05:30")), ZoneOffset.UTC);
    downUntil(minute * MINUTE);

    start(HOURLY, halfPast);
    advanceTo(now() + 10 * MINUTE);

    assertThat(runs).hasSize(lateRuns);
  }

  /** Spring's first call is for the time after the start. */
  @ParameterizedTest
  @ValueSource(longs = {0, 5 * SECOND})
  void timeAtWhichAnInstanceStartsByItsClock_runs(long skew) {
    downUntil(2 * HOUR - skew);

    new Instance(Duration.ofMillis(skew), HOURLY);
    advanceTo(179 * MINUTE);

    assertOneRunSoonAfter(2 * HOUR);
  }

  @Test
  void pausedJob_isMadeUpWhenItResumes_evenAfterADirectCall() {
    downUntil(125 * MINUTE);
    ((Service) start().job.bean()).run().join();
    advanceTo(130 * MINUTE);

    start(HOURLY);
    advanceTo(179 * MINUTE);

    assertThat(runs).containsExactly(125 * MINUTE, 130 * MINUTE);
  }

  @Test
  void timeThatOnlyTheClockOfAStartingInstanceHasPassed_runs() {
    downUntil(2 * HOUR - 5 * SECOND);

    new Instance(Duration.ofSeconds(20), HOURLY);
    advanceTo(179 * MINUTE);

    assertOneRunSoonAfter(2 * HOUR);
  }

  @ParameterizedTest
  @CsvSource({"0 0 * * * *, UTC, true", "0 5 * * * *, UTC, false", "0 0 * * * *, +00:45, false"})
  void start_withoutARecordOfTheSchedule_makesUpNothing(String cron, ZoneId zone, boolean isEmpty) {
    downUntil(140 * MINUTE);
    stored = isEmpty ? "" : stored;

    start(new Cron(new CronTrigger(cron, zone), zone));
    advanceTo(179 * MINUTE);

    assertThat(runs).isEmpty();
  }

  @Test
  void application_thatIsReadyOnlyAfterTheWindow_warnsInsteadOfRunning(CapturedOutput output) {
    downUntil(130 * MINUTE);
    ready = new CompletableFuture<>();
    start(HOURLY);
    advanceTo(151 * MINUTE);

    ready.complete(null);
    advanceTo(179 * MINUTE);

    assertThat(runs).isEmpty();
    assertThat(lines(output, "has missed its run")).hasSize(1);
  }

  // ---- no Redis, or a held lock

  @Test
  void dueCall_goesOnAfterAnOutage_evenWithoutARecord(CapturedOutput output) {
    outage = away;
    start(HOURLY);
    start(HOURLY);
    advanceTo(80 * MINUTE);

    outage = null;
    advanceTo(119 * MINUTE);

    assertOneRunSoonAfter(80 * MINUTE);
    assertThat(errors).isEmpty();
    assertThat(lines(output, "late, because Redis was unavailable")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "20, 0", "40, 1"})
  void windowOfLessThanAMinute_limitsTheRetries(long windowSeconds, int lateRuns) {
    catchUp = new CatchUp(windowSeconds * SECOND, false);
    outage = away;
    start(HOURLY);
    advanceTo(HOUR + 30 * SECOND);

    outage = null;
    advanceTo(119 * MINUTE);

    assertThat(runs).hasSize(lateRuns);
  }

  @Test
  void dueCall_afterAnOutage_doesNotWaitUntilTheApplicationIsReady() {
    ready = new CompletableFuture<>();
    outage = away;
    start(HOURLY);
    advanceTo(70 * MINUTE);

    outage = null;
    advanceTo(119 * MINUTE);

    assertOneRunSoonAfter(70 * MINUTE);
  }

  @Test
  void instanceThatIsNotReady_reportsNoFailure_ifItFindsTheRunOfAnother() {
    start(HOURLY);
    ready = new CompletableFuture<>();
    Instance starting = start(HOURLY);
    starting.disconnect(true);
    advanceTo(HOUR + SECOND);

    starting.disconnect(false);
    advanceTo(121 * MINUTE);

    assertThat(runs).hasSize(2);
    assertThat(errors).isEmpty();
  }

  @Test
  void refusalByRedis_isReportedOnce_andTheRunIsMadeUpAfterIt() {
    downUntil(119 * MINUTE);
    start(HOURLY);
    advanceTo(2 * HOUR - SECOND);
    outage = denied;
    advanceTo(130 * MINUTE);

    outage = null;
    advanceTo(179 * MINUTE);

    assertOneRunSoonAfter(130 * MINUTE);
    assertThat(errors).hasSize(1);
  }

  @Test
  void instanceThatStartsInAnOutage_makesUpTheRunAfterIt() {
    downUntil(125 * MINUTE);
    outage = away;
    start(HOURLY);
    advanceTo(140 * MINUTE);

    outage = null;
    advanceTo(179 * MINUTE);

    assertOneRunSoonAfter(140 * MINUTE);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 10 * MINUTE})
  void outage_beyondTheWindow_skipsTheRun_andIsReportedOnce(long beyond) {
    outage = away;
    start(HOURLY);
    advanceTo(90 * MINUTE + beyond);

    outage = null;
    advanceTo(2 * HOUR);

    assertThat(runs).containsExactly(2 * HOUR);
    assertThat(errors).singleElement().isInstanceOf(LockUnavailableException.class);
  }

  @Test
  void outage_overSeveralTimes_runsTheLatest_andReportsTheOthers(CapturedOutput output) {
    catchUp = new CatchUp(24 * HOUR, false);
    outage = away;
    Instance instance = start(HOURLY);
    advanceTo(190 * MINUTE);

    outage = null;
    advanceTo(239 * MINUTE);

    assertOneRunSoonAfter(190 * MINUTE);
    assertThat(lines(output, "T15:00:00Z late")).hasSize(1);
    assertThat(instance.job.count(Skip.UNAVAILABLE)).isEqualTo(2);
  }

  @Test
  void lateStart_whoseReplyIsLost_runsOnce() {
    downUntil(130 * MINUTE);
    beforeUpdate = () -> outage = away;
    start(HOURLY);
    advanceTo(135 * MINUTE);

    beforeUpdate = () -> {};
    outage = null;
    advanceTo(179 * MINUTE);

    assertOneRunSoonAfter(135 * MINUTE);
  }

  @Test
  void heldLock_delaysTheRun(CapturedOutput output) {
    Lease other = holdLock();
    start(HOURLY);
    advanceTo(80 * MINUTE);

    other.release();
    advanceTo(119 * MINUTE);

    assertOneRunSoonAfter(80 * MINUTE);
    assertThat(lines(output, "Job 'job'")).singleElement().asString().contains("its lock was held");
  }

  @Test
  void heldLock_beyondTheWindow_skipsTheRunWithAWarning(CapturedOutput output) {
    Lease other = holdLock();
    start(HOURLY);
    advanceTo(90 * MINUTE + 1);

    other.release();
    advanceTo(119 * MINUTE);

    assertThat(runs).isEmpty();
    assertThat(lines(output, "This run is skipped"))
        .singleElement()
        .asString()
        .contains("within 30 min");
  }

  @Test
  void timeThatPassesDuringARun_isSkipped() {
    CompletableFuture<Void> end = slowRun();
    runningBesideAnother();
    advanceTo(125 * MINUTE);

    end.complete(null);
    start(HOURLY);
    advanceTo(3 * HOUR);

    assertThat(runs).containsExactly(HOUR, 3 * HOUR);
  }

  @Test
  void timesBehindABusyScheduler_causeOneRun_forTheOldest() {
    List<Instant> times = new ArrayList<>();
    work =
        () -> {
          CurrentJob.scheduledTime().ifPresent(times::add);
          return CompletableFuture.completedFuture(null);
        };
    start(HOURLY).executor.occupy(190 * MINUTE);

    advanceTo(239 * MINUTE);

    assertThat(times).containsExactly(BEGIN.plusMillis(HOUR));
  }

  @Test
  void timeThatPassesDuringTheLeaseOfADeadInstance_runs() {
    work = CompletableFuture::new;
    Instance first = runningBesideAnother();
    advanceTo(2 * HOUR - SECOND);

    first.kill();
    advanceTo(121 * MINUTE);

    assertThat(runs).hasSize(2);
  }

  // ---- runs that are cut off

  @Test
  void crash_isRepeatedWithinAMinuteOfTheLeasesEnd(CapturedOutput output) {
    work = CompletableFuture::new;
    Instance first = runningBesideAnother();
    advanceTo(70 * MINUTE);

    first.kill();
    advanceTo(71 * MINUTE + LEASE);

    assertThat(runs).hasSize(2);
    assertThat(lines(output, "T13:00:00Z late, because the first attempt was cut off")).hasSize(1);
    assertThat(lines(output, NOT_REPEATED)).isEmpty();
  }

  @Test
  void lateRun_andItsRepetition_readTheSameScheduledTime() {
    downUntil(130 * MINUTE);
    List<Instant> times = new ArrayList<>();
    work =
        () -> {
          CurrentJob.scheduledTime().ifPresent(times::add);
          return new CompletableFuture<>();
        };
    Instance first = start(HOURLY);
    advanceTo(131 * MINUTE);

    first.kill();
    start(HOURLY);
    advanceTo(133 * MINUTE);

    assertThat(times).hasSize(2).containsOnly(BEGIN.plusMillis(2 * HOUR));
  }

  @Test
  void crash_afterARefusedCheck_isRepeated() {
    work = CompletableFuture::new;
    Instance first = runningBesideAnother();
    outage = denied;
    advanceTo(61 * MINUTE);
    outage = null;

    first.kill();
    advanceTo(63 * MINUTE);

    assertThat(runs).hasSize(2);
  }

  @Test
  void crashInEachRun_isRepeatedOnceByTheRestartedInstance() {
    work = CompletableFuture::new;

    for (int minute = 62; minute < 80; minute += 2) {
      Instance instance = start(HOURLY);
      advanceTo(minute * MINUTE);
      instance.kill();
    }

    assertThat(runs).hasSize(2);
  }

  @Test
  void crash_whoseLeaseOutlastsTheWindow_isNotRepeated() {
    work = CompletableFuture::new;
    Instance first = runningBesideAnother();
    advanceTo(90 * MINUTE - SECOND);

    first.kill();
    advanceTo(119 * MINUTE);

    assertThat(runs).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void crash_isNotRepeated_ifOneOfBothInstancesLacksTheAttribute(boolean isOnFirst) {
    work = CompletableFuture::new;
    catchUp = new CatchUp(30 * MINUTE, isOnFirst);
    Instance first = start(HOURLY);
    catchUp = new CatchUp(30 * MINUTE, !isOnFirst);
    start(HOURLY);
    advanceTo(HOUR);

    first.kill();
    advanceTo(119 * MINUTE);

    assertThat(runs).hasSize(1);
  }

  @Test
  void shutdown_thatMakesTheMethodThrow_isRepeated() {
    CompletableFuture<Void> end = slowRun();
    Instance first = runningBesideAnother();

    first.stop();
    end.completeExceptionally(new IllegalStateException("the pool is closed"));
    advanceTo(61 * MINUTE);

    assertThat(first.job.count(Result.CUT_OFF)).isOne();
    assertThat(runs).hasSize(2);
  }

  @Test
  void shutdown_thatInterruptsAMethodWhichThenReturns_isRepeated() {
    CompletableFuture<Void> end = slowRun();
    runningBesideAnother().stop();

    Thread.currentThread().interrupt();
    end.complete(null);
    assertThat(Thread.interrupted()).isTrue();
    advanceTo(61 * MINUTE);

    assertThat(runs).hasSize(2);
  }

  @Test
  void shutdown_thatLetsTheRunFinish_isNotRepeated() {
    CompletableFuture<Void> end = slowRun();
    runningBesideAnother().stop();

    end.complete(null);
    advanceTo(119 * MINUTE);

    assertThat(runs).hasSize(1);
  }

  @Test
  void shutdown_withoutCatchUp_leavesAnExceptionAFailure() {
    catchUp = CatchUp.OFF;
    CompletableFuture<Void> end = slowRun();
    Instance first = runningBesideAnother();

    first.stop();
    end.completeExceptionally(new InterruptedException());

    assertThat(first.job.count(Result.FAILED)).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void exception_isNotRepeated(boolean isCancellation) {
    slowRun()
        .completeExceptionally(
            isCancellation ? new CancellationException() : new IllegalStateException());
    runningBesideAnother();

    advanceTo(119 * MINUTE);

    assertThat(runs).hasSize(1);
  }

  @Test
  void hungRun_thatReachesMaxHold_isNotRepeated() {
    defaults = defaults.toBuilder().maxHold(Duration.ofMinutes(5)).build();
    work = CompletableFuture::new;
    runningBesideAnother();

    advanceTo(2 * HOUR);

    assertThat(runs).containsExactly(HOUR, 2 * HOUR);
  }

  @Test
  void finishedRun_thatCannotRecordItsEnd_isRepeatedByAnotherInstance() {
    CompletableFuture<Void> end = slowRun();
    runningBesideAnother().disconnect(true);

    end.complete(null);
    advanceTo(119 * MINUTE);

    assertThat(runs).hasSize(2);
  }

  @Test
  void runThatLosesItsLease_isRepeated_butNotByItsOwnInstance() {
    work = CompletableFuture::new;
    start(HOURLY);
    advanceTo(HOUR);

    locks.delete("job");
    advanceTo(70 * MINUTE);
    assertThat(runs).hasSize(1);
    start(HOURLY);
    advanceTo(71 * MINUTE);

    assertThat(runs).hasSize(2);
  }

  @Test
  void repetitionThatIsCutOffToo_isReportedOnceByTheNextInstance(CapturedOutput output) {
    for (long minute : new long[] {61, 63}) {
      CompletableFuture<Void> end = slowRun();
      Instance instance = start(HOURLY);
      advanceTo(minute * MINUTE);
      instance.stop();
      end.completeExceptionally(new InterruptedException());
    }

    start(HOURLY);
    advanceTo(119 * MINUTE);

    assertThat(runs).hasSize(2);
    assertThat(lines(output, NOT_REPEATED))
        .singleElement()
        .asString()
        .contains("for 2026-06-01T13:00:00Z on instance-2");
  }

  /** The next instance starts within the window, after it, and in the next window. */
  @ParameterizedTest
  @ValueSource(longs = {131, 170, 190})
  void lateRunOfAProcessThatExits_isReportedOnce(long minute, CapturedOutput output) {
    catchUp = new CatchUp(30 * MINUTE, false);
    downUntil(130 * MINUTE);
    var _ = slowRun();
    Instance shortLived = start(HOURLY);
    advanceTo(131 * MINUTE);
    shortLived.kill();
    advanceTo(minute * MINUTE);

    start(HOURLY, MOVED);
    advanceTo(4 * HOUR);

    assertThat(lines(output, NOT_REPEATED)).singleElement().asString().contains("T14:00:00Z");
  }

  // ---- Redis falls back to older data

  @Test
  void olderData_duringARun_causesNoSecondRun() {
    downUntil(110 * MINUTE);
    String snapshot = stored;
    work = CompletableFuture::new;
    start(HOURLY);
    start(HOURLY);
    advanceTo(125 * MINUTE);

    restore(snapshot);
    advanceTo(3 * HOUR);

    assertThat(runs).containsExactly(2 * HOUR, 3 * HOUR);
  }

  @Test
  void olderData_thatLacksAnEndWhichTheInstanceHasSeen_isNoCutOff(CapturedOutput output) {
    CompletableFuture<Void> end = slowRun();
    advanceTo(MINUTE);
    start(HOURLY);
    new Instance(Duration.ofSeconds(-5), HOURLY);
    advanceTo(HOUR);
    String snapshot = stored;
    end.complete(null);
    advanceTo(HOUR + 5 * SECOND);

    restore(snapshot);
    advanceTo(119 * MINUTE);

    assertThat(runs).hasSize(1);
    assertThat(lines(output, NOT_REPEATED)).isEmpty();
  }

  @Test
  void olderData_afterAnOutage_endsTheRetryOfATimeThatTheInstanceHasSeenStarted() {
    advanceTo(MINUTE);
    start(HOURLY);
    Instance behind = new Instance(Duration.ofSeconds(-5), HOURLY);
    advanceTo(HOUR);
    behind.report();
    outage = away;
    advanceTo(70 * MINUTE);

    restore("");
    outage = null;
    advanceTo(119 * MINUTE);

    assertThat(runs).hasSize(1);
  }

  @Test
  void recordFromBeforeRedissClockWasSetBack_preventsNoLateRun() {
    long future = BEGIN.toEpochMilli() + 1_000 * HOUR;
    JobTick tick = new JobTick("a", 1, HOURLY, future, () -> BEGIN);
    stored = JobRecord.EMPTY.started(tick, "pod", future).format();
    work = CompletableFuture::new;

    runningBesideAnother().kill();
    advanceTo(70 * MINUTE);

    assertThat(runs).hasSize(2);
  }

  // ---- costs and the record

  @ParameterizedTest
  @CsvSource({"0, 5", "30, 7"})
  void period_costsEachInstanceOneMoreRequest_onlyWithCatchUp(long minutes, int expected) {
    catchUp = new CatchUp(minutes * MINUTE, false);
    runningBesideAnother();
    advanceTo(90 * MINUTE);
    requests.clear();

    advanceTo(150 * MINUTE);

    assertThat(requests).hasSize(expected);
  }

  @Test
  void record_outlivesALongWindow() {
    JobTick tick = new JobTick("a", 1, HOURLY, BEGIN.toEpochMilli(), () -> BEGIN);

    Duration keptFor = tick.with(new CatchUp(1_000 * HOUR, false)).keptFor();

    assertThat(keptFor).isGreaterThan(Duration.ofHours(1 + 1_000));
  }

  /** Clients that do not know the mark ignore further values of a line. */
  @Test
  void record_ofARepeatableRun_onlyHasAFurtherValue() {
    JobTick tick = new JobTick("a", 1, HOURLY, 0, () -> BEGIN);
    String run = "run\ta\t1\tcron 0 0 * * * *\tpod\t0\t5\t5\t5\tRUNNING\t";

    assertThat(JobRecord.EMPTY.started(tick, "pod", 5).format()).isEqualTo(run + "\ncovered\t0\t5");
    assertThat(JobRecord.EMPTY.started(tick.with(catchUp), "pod", 5).format())
        .isEqualTo(run + "\trepeatable\ncovered\t0\t5");
  }
}
