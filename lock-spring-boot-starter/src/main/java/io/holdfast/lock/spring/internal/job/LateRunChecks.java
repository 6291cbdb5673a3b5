package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spi.JobReply;
import io.holdfast.lock.spring.internal.job.FollowUpScheduler.Task;
import io.holdfast.lock.spring.internal.job.JobRecord.AfterCheck;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Looks for the missed and cut-off runs of a {@link JobTimer} whose job has {@link CatchUp}. The
 * timer requests a check at its start and after each call. A check waits until the application is
 * ready and the job's condition is true, and reads the record. Then it does one of these:
 *
 * <ul>
 *   <li>It finds a late run, for which the timer plans a call. That call is decided like any other.
 *   <li>It plans another check, for example while a run is in progress on another instance.
 *   <li>It ends the checks until the next call.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class LateRunChecks {

  private final FollowUpScheduler scheduler;
  private final BiConsumer<JobTick, AfterCheck> onLateRun;

  /** The latest check of each job that the task may call. Any other one is outdated. */
  private final Map<Job, Task> checks = new ConcurrentHashMap<>();

  /**
   * Creates the checks of a timer.
   *
   * @param onLateRun receives the timer's last call, and the run that a check has found
   */
  LateRunChecks(FollowUpScheduler scheduler, BiConsumer<JobTick, AfterCheck> onLateRun) {
    this.scheduler = scheduler;
    this.onLateRun = onLateRun;
  }

  /** Replaces the next check of a job. Does nothing without {@code catchUp}. */
  void checkAfter(Job job, JobTick last, long waitMillis) {
    if (!last.catchUp().isOn()) {
      return;
    }
    Task next = scheduler.newTask(step -> evaluate(step, job, last));
    Task replaced = checks.put(job, next);
    if (replaced != null) {
      replaced.cancel(/* mayInterrupt= */ false);
    }
    job.whenReady(() -> next.scheduleEvaluation(job, waitMillis));
  }

  /** Does not replace the check of a later call, which has begun during a slow evaluation. */
  private void repeat(Task step, Job job, JobTick last, long waitMillis) {
    Task next = scheduler.newTask(again -> evaluate(again, job, last));
    if (checks.replace(job, step, next)) {
      next.scheduleEvaluation(job, waitMillis);
    }
  }

  private void evaluate(Task step, Job job, JobTick last) {
    if (scheduler.isConditionTrue(job)) {
      job.read(
          reply -> onReply(step, job, last, reply),
          failure -> repeat(step, job, last, last.checkMillis()));
    } else if (last.mayStillCatchUp()) {
      repeat(step, job, last, last.checkMillis());
    }
  }

  private void onReply(Task step, Job job, JobTick last, JobReply reply) {
    AfterCheck next = step.equals(checks.get(job)) ? job.check(last, reply) : null;
    if (next != null && next.reason() != null) {
      onLateRun.accept(last, next);
    } else if (next != null) {
      repeat(step, job, last, next.waitMillis());
    }
  }
}
