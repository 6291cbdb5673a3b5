package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.DistributedJob;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link DistributedJob}, for an operator. Times are by Redis's clock.
 *
 * @param name the name of the job and of its lock
 * @param schedules its schedules on this instance; empty if they are disabled
 * @param lastRun its last run on any instance; null if none is known
 * @param lastSuccess when its last successful run ended; null if none is known
 * @param skippedHere why this instance skipped its last call; null if it ran, or there was none
 * @param error why the runs could not be read from Redis; null if they were
 */
public record JobReport(
    String name,
    List<String> schedules,
    @Nullable Run lastRun,
    @Nullable Instant lastSuccess,
    @Nullable Skip skippedHere,
    @Nullable String error) {

  /** Creates a report with a copy of the schedules. */
  public JobReport {
    schedules = List.copyOf(schedules);
  }

  /**
   * A run of a job.
   *
   * @param instance the owner name of the lock client that started it
   * @param startedAt when it started
   * @param duration how long it took, or has taken so far; null if its end was not recorded
   * @param result the result
   * @param failure the class of its exception, or null. The message is not stored, because it may
   *     contain the application's data
   */
  public record Run(
      String instance,
      Instant startedAt,
      @Nullable Duration duration,
      Result result,
      @Nullable String failure) {}

  /** The result of a run. */
  public enum Result {
    /** The run has not ended yet. */
    RUNNING,
    /** The method completed normally. */
    SUCCEEDED,
    /** The method failed with an exception. */
    FAILED,
    /** The lease was lost before the method completed, for example after {@code maxHold}. */
    LEASE_LOST,
    /** The run was cancelled, or its instance died or lost Redis before it recorded the end. */
    CUT_OFF
  }

  /** The reason why a scheduled call did not run. */
  public enum Skip {
    /** The run of this period has already taken place, usually on another instance. */
    NOT_DUE,
    /** The last run still works. */
    STILL_RUNNING,
    /** The run was due, but other code held the job's lock for too long. */
    LOCKED,
    /** Redis was unavailable for too long. */
    UNAVAILABLE,
    /** The job's condition is false on this instance. */
    CONDITION_FALSE
  }
}
