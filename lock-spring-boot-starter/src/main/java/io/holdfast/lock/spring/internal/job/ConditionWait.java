package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.internal.job.FollowUpScheduler.Task;
import io.holdfast.lock.spring.internal.job.JobSchedule.Interval;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a job's condition after that has skipped a call of a {@link JobTimer}, because a run
 * may be due before the next regular call. Evaluates the condition from time to time, and sends no
 * request. The wait ends in one of these ways:
 *
 * <ul>
 *   <li>The condition is true, and the timer plans a call.
 *   <li>The next call evaluates the condition itself.
 *   <li>The {@code catchUp} time of a cron schedule is over. Without that time, no wait begins.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class ConditionWait {

  private final FollowUpScheduler scheduler;
  private final Consumer<JobTick> onTrue;

  /** The evaluation that is pending or in progress. The result of any other one is outdated. */
  private final AtomicReference<@Nullable Task> current = new AtomicReference<>();

  /**
   * Creates a wait that has not begun.
   *
   * @param onTrue receives the skipped call
   */
  ConditionWait(FollowUpScheduler scheduler, Consumer<JobTick> onTrue) {
    this.scheduler = scheduler;
    this.onTrue = onTrue;
  }

  /** Replaces any earlier wait. */
  void begin(Job job, JobTick skipped) {
    end();
    evaluateLater(null, job, skipped);
  }

  void end() {
    Task dropped = current.getAndSet(null);
    if (dropped != null) {
      dropped.cancel(/* mayInterrupt= */ false);
    }
  }

  private void evaluateLater(@Nullable Task last, Job job, JobTick skipped) {
    if (skipped.schedule() instanceof Interval || skipped.mayStillCatchUp()) {
      Task next = scheduler.newTask(step -> evaluate(step, job, skipped));
      if (current.compareAndSet(last, next)) {
        next.scheduleEvaluation(job, skipped.conditionPauseMillis());
      }
    }
  }

  private void evaluate(Task step, Job job, JobTick skipped) {
    if (!scheduler.isConditionTrue(job)) {
      evaluateLater(step, job, skipped);
    } else if (current.compareAndSet(step, null)) {
      onTrue.accept(skipped);
    }
  }
}
