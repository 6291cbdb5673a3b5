package io.holdfast.lock.spring.internal.job;

import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * One call of a job by the scheduler of one instance. It becomes a run if {@link JobRecord} finds
 * it due.
 *
 * @param timer identifies a series of calls that are a period apart: a schedule on this instance,
 *     from its start until it stops. A follow-up call is a series of its own
 * @param number counts the calls of that timer
 * @param schedule the schedule
 * @param scheduledMillis the time for which a cron schedule has fired
 * @param clock the instance's clock
 * @param isAfterFailure whether the last run on this instance has not succeeded
 * @param catchUp the settings of the job that the call has reached
 * @param late why the call depends on those settings; null if it is on time
 */
record JobTick(
    String timer,
    long number,
    JobSchedule schedule,
    long scheduledMillis,
    InstantSource clock,
    boolean isAfterFailure,
    CatchUp catchUp,
    @Nullable Late late) {

  /** The reason why a job with {@code catchUp} is called after its scheduled time. */
  enum Late {
    UNAVAILABLE("Redis was unavailable"),
    LOCKED("its lock was held"),
    CONDITION("its condition was false"),
    MISSED("no instance started it in time"),
    CUT_OFF("the first attempt was cut off. It will not be repeated again");

    final String reason;

    Late(String reason) {
      this.reason = reason;
    }
  }

  private static final long MIN_RETRY_MILLIS = 1_000;
  private static final long MAX_RETRY_MILLIS = 60_000;
  private static final long MAX_YIELD_MILLIS = 5_000;
  private static final long MAX_JITTER_MILLIS = 1_000;
  private static final long MIN_CHECK_MILLIS = 250;
  private static final long MAX_CHECK_MILLIS = 10_000;

  /** Covers a long weekend, so that the last run is still known when an operator looks for it. */
  private static final Duration KEPT_AFTERWARDS = Duration.ofDays(7);

  JobTick(
      String timer, long number, JobSchedule schedule, long scheduledMillis, InstantSource clock) {
    this(
        timer,
        number,
        schedule,
        scheduledMillis,
        clock,
        /* isAfterFailure= */ false,
        CatchUp.OFF,
        null);
  }

  JobTick afterFailure() {
    return new JobTick(
        timer, number, schedule, scheduledMillis, clock, /* isAfterFailure= */ true, catchUp, late);
  }

  /** Returns this call with the settings of its job, which apply only to a cron schedule. */
  JobTick with(CatchUp settings) {
    return schedule instanceof JobSchedule.Cron
        ? new JobTick(
            timer, number, schedule, scheduledMillis, clock, isAfterFailure, settings, late)
        : this;
  }

  /** Returns this call as a late one. The first reason stays. */
  JobTick lateBecause(@Nullable Late reason) {
    return late == null && catchUp.isOn()
        ? new JobTick(
            timer, number, schedule, scheduledMillis, clock, isAfterFailure, catchUp, reason)
        : this;
  }

  /** Returns a call that follows this one, with a number that its timer has not used yet. */
  JobTick followUp(long unique, long time) {
    return new JobTick(origin(timer) + "+" + unique, 1, schedule, time, clock).with(catchUp);
  }

  /** Returns whether a series of calls belongs to the same schedule on the same instance. */
  boolean hasOriginOf(String otherTimer) {
    return origin(otherTimer).equals(origin(timer));
  }

  /** Returns the series of regular calls that a series is, or follows up. */
  private static String origin(String timer) {
    int plus = timer.indexOf('+');
    return plus < 0 ? timer : timer.substring(0, plus);
  }

  /**
   * Returns how long after a run is due this instance follows up. The instance that made the last
   * run goes first, so the runs do not drift. The others then need one request to find that it has
   * started, instead of competing for the lock. If it has not, they come one after another, and an
   * instance whose run has failed comes last.
   *
   * @param lastTimer the timer of the last run
   */
  long followUpDelayMillis(String lastTimer) {
    if (isAfterFailure || hasOriginOf(lastTimer)) {
      return yieldMillis();
    }
    long half = Math.min(MAX_JITTER_MILLIS, periodMillis() / 25) / 2;
    return half + Math.floorMod(origin(timer).hashCode(), half + 1); // Timers have random names.
  }

  /** Returns the time that has come by both the instance's clock and Redis's. */
  long earlierClock(long now) {
    return Math.min(now, clock.millis());
  }

  /** Returns for how long the call leaves a due run to the other instances. */
  long yieldMillis() {
    return isAfterFailure ? Math.min(MAX_YIELD_MILLIS, periodMillis() / 20) : 0;
  }

  /** Returns for how long a call is retried before it is reported: until well before the next. */
  Duration retryTime() {
    return Duration.ofMillis(
        Math.max(MIN_RETRY_MILLIS, Math.min(MAX_RETRY_MILLIS, periodMillis() / 2)));
  }

  /** Returns the time between two checks for a late run. */
  long checkMillis() {
    // Uses the next period, because the tick of an instance's start has only a part of one.
    long tenth =
        Math.min(schedule.periodMillis(scheduledMillis + periodMillis()), catchUp.windowMillis())
            / 10;
    return Math.max(MIN_CHECK_MILLIS, Math.min(MAX_CHECK_MILLIS, tenth));
  }

  /** Returns the time between two evaluations of a false condition. */
  long conditionPauseMillis() {
    return catchUp.isOn()
        ? checkMillis()
        : Math.max(MIN_RETRY_MILLIS, Math.min(MAX_CHECK_MILLIS, periodMillis() / 10));
  }

  /** Returns whether the {@code catchUp} time may still be open by Redis's clock. */
  boolean mayStillCatchUp() {
    return catchUp.allows(scheduledMillis, clock.millis() - JobRecord.MAX_SKEW_MILLIS);
  }

  /** Returns for how long Redis keeps the record after this run. */
  Duration keptFor() {
    return KEPT_AFTERWARDS.plusMillis(2 * periodMillis() + catchUp.windowMillis());
  }

  long periodMillis() {
    return schedule.periodMillis(scheduledMillis);
  }
}
