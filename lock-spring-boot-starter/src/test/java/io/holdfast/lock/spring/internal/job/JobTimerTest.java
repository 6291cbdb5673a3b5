package io.holdfast.lock.spring.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.lock.spring.internal.job.JobReport.Skip;
import io.holdfast.lock.spring.internal.job.JobSchedule.Cron;
import io.holdfast.lock.spring.internal.job.JobSchedule.Interval;
import java.net.ConnectException;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.scheduling.support.CronTrigger;

/** When follow-up calls and retries are made. */
class JobTimerTest extends JobFixture {

  // ---- follow-up calls

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void takeover_isLateByASecondAtMost_andLaterRunsDoNotDrift(boolean isDelay) {
    runOnce(isDelay ? DELAY : RATE);
    advanceTo(20 * SECOND);
    start(isDelay ? DELAY : RATE);

    advanceTo(200 * SECOND);

    long first = runs.get(1);
    assertThat(first).isBetween(MINUTE, MINUTE + SECOND + 1);
    assertThat(runs).containsExactly(0L, first, first + MINUTE + 1, first + 2 * MINUTE + 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twentyInstances_sendOneRequestEachInAPeriod_besidesThoseOfTheRun(boolean isAfterTakeover) {
    // Other instances act while one has the lock, and has not recorded its start yet.
    beforeUpdate = () -> time.advance(Duration.ofMillis(3));
    List<Instance> all = new ArrayList<>();
    for (int i = 0; i < (isAfterTakeover ? 21 : 20); i++) {
      all.add(start(RATE));
      advanceTo(now() + 2 * SECOND);
    }
    if (isAfterTakeover) {
      all.get(0).future.cancel(false);
    }
    Supplier<Long> sent =
        () -> requests.size() + all.stream().mapToLong(each -> each.backend.requests()).sum();
    advanceTo(110 * SECOND);
    long before = sent.get();

    advanceTo(now() + 5 * MINUTE);

    assertThat(runs).hasSize(7);
    assertThat((sent.get() - before) / 5.0).isLessThanOrEqualTo(20 + 7);
  }

  @Test
  void regularCall_afterAFollowUpThatFoundTheRun_isSkipped_andKeepsTheNextFollowUp() {
    Instance first = start(RATE);
    advanceTo(20 * SECOND);
    Instance second = start(RATE);
    advanceTo(70 * SECOND);
    first.future.cancel(false);

    advanceTo(122 * SECOND);

    assertThat(second.job.count(Skip.NOT_DUE)).isEqualTo(3);
    assertThat(runs).hasSize(3);
  }

  @Test
  void followUp_thatTheSchedulerDrops_leavesTheRunToARegularCall() {
    Instance first = start(RATE);
    advanceTo(20 * SECOND);
    Instance second = start(RATE);
    advanceTo(70 * SECOND);
    first.future.cancel(false);

    second.executor.pending().get(1).cancel(false);
    advanceTo(150 * SECOND);

    assertThat(runs).containsExactly(0L, MINUTE, 140 * SECOND);
  }

  @Test
  void punctualCall_afterALateOne_waitsForNineTenthsOfThePeriod() {
    start(RATE);
    time.pause(Duration.ofMillis(6_500));

    advanceTo(2 * MINUTE);

    assertThat(runs).containsExactly(6_500L, 60_501L, 2 * MINUTE);
  }

  @Test
  void regularCall_thatRuns_dropsTheFollowUp() {
    runOnce(RATE);
    Instance instance = start(RATE);

    advanceTo(MINUTE);

    assertThat(runs).containsExactly(0L, MINUTE);
    assertThat(instance.executor.pending()).hasSize(1);
  }

  @Test
  void cancel_leavesNoTaskInTheScheduler() {
    runOnce(RATE);
    Instance instance = start(RATE);
    advanceTo(SECOND);
    assertThat(instance.executor.pending()).hasSize(2);

    instance.future.cancel(false);

    assertThat(instance.executor.pending()).isEmpty();
  }

  @Test
  void cancel_ofTheRegularTaskInTheSchedulerItself_endsTheFollowUps() {
    runOnce(RATE);
    Instance instance = start(RATE);
    advanceTo(SECOND);

    instance.executor.pending().get(0).cancel(false);
    advanceTo(2 * MINUTE);

    assertThat(runs).hasSize(1);
  }

  @Test
  void cancel_duringAFollowUpRun_interruptsItOnlyIfAsked() {
    runOnce(RATE);
    advanceTo(20 * SECOND);
    Instance instance = start(RATE);
    List<Boolean> interrupts = new ArrayList<>();
    work =
        () -> {
          for (boolean mayInterrupt : List.of(false, true)) {
            instance.future.cancel(mayInterrupt);
            interrupts.add(Thread.interrupted());
          }
          return CompletableFuture.completedFuture(null);
        };

    advanceTo(70 * SECOND);

    assertThat(interrupts).containsExactly(false, true);
  }

  @Test
  void cancel_whileAReadIsInFlight_leavesNoTaskInTheScheduler() {
    Instance instance = start(RATE);
    instance.isRedisAway.set(true);
    network = new CompletableFuture<>();
    advanceTo(0);

    instance.future.cancel(false);
    network.complete(null);

    assertThat(instance.executor.pending()).isEmpty();
  }

  @Test
  void followUp_ofADelay_isScheduledAsADelay() {
    runOnce(DELAY);
    Instance delay = start(DELAY);
    Instance rate = start(RATE);

    advanceTo(SECOND);

    assertThat(delay.executor.fixedDelays).isEqualTo(2);
    assertThat(rate.executor.fixedDelays).isZero();
  }

  // ---- retries

  @Test
  void outage_isReportedByARetryAtExactlyHalfThePeriod() {
    start(new Interval(Duration.ofMillis(2 * 1_120), false));
    outage = away;

    advanceTo(1_120);

    assertThat(errors).hasSize(1);
  }

  @Test
  void outage_isRetriedWithGrowingPauses_withoutCallingTheJob() {
    Instance instance = start(CRON);
    advanceTo(SECOND);
    requests.clear();
    outage = away;

    advanceTo(MINUTE + 2 * SECOND);

    assertThat(requests)
        .map(at -> at - MINUTE)
        .containsExactly(0L, 20L, 60L, 140L, 300L, 620L, 1_120L, 1_620L);
    assertThat(instance.service.calls).isOne();
  }

  @Test
  void outage_isReportedOnceInEachPeriod_afterHalfOfIt() {
    Instance instance = start(RATE);
    outage = away;

    for (int period = 0; period < 3; period++) {
      advanceTo(period * MINUTE + 29 * SECOND);
      assertThat(errors).hasSize(period);
      advanceTo(period * MINUTE + 31 * SECOND);
      assertThat(errors).hasSize(period + 1).hasOnlyElementsOfType(LockUnavailableException.class);
    }
    assertThat(instance.job.count(Skip.UNAVAILABLE)).isEqualTo(3);
  }

  @Test
  void outage_reachesTheErrorHandlerWithItsCause_inEachPeriod() {
    outage = BackendException.transientFailure("no connection", new ConnectException());
    start(RATE);

    advanceTo(3 * MINUTE);

    assertThat(errors).hasSize(3).allSatisfy(error -> assertThat(error).cause().isSameAs(outage));
  }

  @Test
  void outage_withSpringsErrorHandler_isLoggedInThreeLinesAfterItsFirstPeriod(
      CapturedOutput output) {
    hasOwnErrorHandler = false;
    outage = BackendException.transientFailure("no connection", new ConnectException());
    start(RATE);
    advanceTo(MINUTE);
    int first = output.length();

    advanceTo(4 * MINUTE);

    assertThat(output.getAll().substring(0, first)).contains("ConnectException");
    assertThat(output.getAll().substring(first).lines())
        .hasSize(3 * 3)
        .anyMatch(line -> line.endsWith("Lock 'job' is unavailable at Redis: no connection"));
  }

  @Test
  void secondOutage_beginsWithAStackTraceAgain(CapturedOutput output) {
    hasOwnErrorHandler = false;
    start(RATE);

    for (int minute = 0; minute < 6; minute++) {
      outage =
          minute == 2 ? null : BackendException.transientFailure("down", new ConnectException());
      advanceTo((minute + 1) * MINUTE - 1);
    }

    assertThat(lines(output, "Caused by: java.net.ConnectException")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void interval_whoseOutageWasReported_runsBeforeItsNextRegularCall(boolean isDelay) {
    start(isDelay ? DELAY : RATE);
    outage = away;
    advanceTo(41 * SECOND);

    outage = null;
    advanceTo(59 * SECOND);

    assertThat(runs).containsExactly(45_120L);
  }

  @Test
  void shortRate_whoseOutageWasReported_isRetriedAfterAQuarterOfItsPeriod() {
    start(new Interval(Duration.ofSeconds(4), false));
    outage = away;
    advanceTo(2_200);

    outage = null;
    advanceTo(3_900);

    assertThat(runs).containsExactly(3_120L);
  }

  @Test
  void cron_whoseOutageWasReported_waitsForItsNextTime() {
    Instance instance = start(CRON);
    advanceTo(SECOND);
    outage = away;
    advanceTo(91 * SECOND);
    assertThat(instance.executor.pending()).hasSize(1);

    outage = null;
    advanceTo(2 * MINUTE);

    assertThat(runs).containsExactly(2 * MINUTE);
    assertThat(errors).hasSize(1);
  }

  @Test
  void cron_whoseNextTimeComesDuringARetry_runsThatTime() {
    start(new Cron(new CronTrigger("* * * * * *"), ZoneOffset.UTC));
    outage = away;
    advanceTo(2 * SECOND);

    outage = null;
    advanceTo(2_900);

    assertThat(runs).hasSize(1);
    assertThat(JobRecord.parse(stored).lastRun().atStart().from())
        .isEqualTo(BEGIN.plusSeconds(2).toEpochMilli());
  }

  @Test
  void start_whoseReplyWasLost_runsOnce_alsoAfterTheNextRegularCall() {
    Instance instance = start(RATE);
    beforeUpdate = () -> outage = away;
    advanceTo(61 * SECOND);

    beforeUpdate = () -> {};
    outage = null;
    advanceTo(70 * SECOND);

    assertThat(runs).hasSize(1);
    assertThat(JobRecord.parse(stored).lastRun().number()).isOne();
    assertThat(instance.report().lastRun().result()).isEqualTo(Result.SUCCEEDED);
  }

  @Test
  void outage_thatAnotherJobHasFound_doesNotBlockTheScheduler() {
    start(RATE).isRedisAway.set(true);
    network = new CompletableFuture<>();
    advanceTo(100);

    network.complete(null);
    advanceTo(SECOND);

    assertThat(runs).containsExactly(100L);
  }

  @Test
  void refusal_isNotRetried() {
    Instance instance = start(RATE);
    outage = denied;

    advanceTo(0);

    assertThat(instance.job.count(Skip.UNAVAILABLE)).isOne();
    assertThat(instance.executor.pending()).hasSize(1);
    assertThat(instance.isRedisAway).isFalse();
  }

  @Test
  void refusal_duringARetry_endsIt_andTheNextRegularCallRuns() {
    Instance instance = start(RATE);
    outage = away;
    advanceTo(SECOND);
    outage = denied;
    advanceTo(2 * SECOND);
    assertThat(instance.job.count(Skip.UNAVAILABLE)).isOne();

    outage = null;
    advanceTo(MINUTE);

    assertThat(runs).containsExactly(MINUTE);
  }

  @Test
  void heldLock_isPolledWithoutCallingTheJob_andReportedOnce(CapturedOutput output) {
    Lease held = holdLock();
    Instance instance = start(RATE);
    advanceTo(41 * SECOND);
    assertThat(instance.service.calls).isOne();

    held.release();
    advanceTo(50 * SECOND);

    assertThat(runs).containsExactly(45_120L);
    assertThat(instance.job.count(Skip.LOCKED)).isOne();
    assertThat(lines(output, "The job runs when the lock is free")).hasSize(1);
  }

  @Test
  void heldLock_isReportedWithOnlyTheTimeOfTheRetries(CapturedOutput output) {
    var _ = holdLock();
    start(RATE);

    advanceTo(41 * SECOND);

    assertThat(lines(output, "is due"))
        .singleElement()
        .asString()
        .matches(
            ".*Job 'job' is due, but could not get its lock within \\d+ s\\. The lock was held by"
                + " [^.:]+\\. The job runs when the lock is free");
  }

  @Test
  void retry_thatFindsTheRunOfAnotherInstance_ends() {
    Lease held = holdLock();
    Instance instance = start(RATE);
    advanceTo(SECOND);
    held.release();
    work = CompletableFuture::new;
    start(RATE);

    advanceTo(50 * SECOND);

    assertThat(instance.report().skippedHere()).isEqualTo(Skip.NOT_DUE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retry_thatTheSchedulerRejects_leavesTheRunToTheNextRegularCall(boolean isFull) {
    Lease held = holdLock();
    Instance instance = start(RATE);
    instance.executor.rejection =
        isFull ? new RejectedExecutionException() : new IllegalStateException("broken");
    advanceTo(SECOND);

    held.release();
    advanceTo(MINUTE);

    assertThat(runs).containsExactly(MINUTE);
  }

  @Test
  void outage_isRetriedWhileTheSchedulerIsBusy() {
    Instance instance = start(CRON);
    advanceTo(SECOND);
    outage = away;
    advanceTo(MINUTE);
    requests.clear();

    instance.executor.occupy(MINUTE);
    advanceTo(MINUTE + 100);

    assertThat(requests).containsExactly(MINUTE + 20, MINUTE + 60);
  }

  // ---- the check at startup

  @Test
  void start_behindABusyScheduler_readsTheRecordAsSoonAsRedisReplies() {
    outage = away;
    Instance instance = start(CRON);
    instance.executor.occupy(2 * MINUTE);
    advanceTo(SECOND);

    outage = null;
    advanceTo(MINUTE);

    assertThat(requests).containsExactly(0L, 5 * SECOND);
  }

  @Test
  void clockFarAhead_runsEachCronTimeByRedissClock(CapturedOutput output) {
    new Instance(
        Duration.ofMinutes(90), new Cron(new CronTrigger("0 1,2 * * * *"), ZoneOffset.UTC));

    advanceTo(3 * MINUTE);

    assertThat(runs).containsExactly(MINUTE + 1, 2 * MINUTE + 1);
    assertThat(lines(output, "ahead of Redis's")).hasSize(1);
  }

  @Test
  void missedCronTime_isReportedAfterATenthOfThePeriod_alsoIfRedisWasAwayAtFirst(
      CapturedOutput output) {
    Instance old = start(CRON);
    advanceTo(MINUTE);
    old.future.cancel(false);
    advanceTo(2 * MINUTE);
    outage = away;
    start(CRON);
    advanceTo(121 * SECOND);
    outage = null;

    advanceTo(125 * SECOND);
    assertThat(lines(output, "has missed its run")).isEmpty();
    advanceTo(126 * SECOND);
    assertThat(lines(output, "has missed its run")).hasSize(1);
  }
}
