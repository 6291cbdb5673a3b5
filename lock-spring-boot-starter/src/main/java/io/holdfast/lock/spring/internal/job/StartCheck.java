package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.LockException;
import io.holdfast.lock.spi.JobReply;
import io.holdfast.lock.spring.internal.job.JobRecord.FollowUp;
import java.util.function.Consumer;

/**
 * Reads the record of a job when its {@link JobTimer} starts, whatever the job's condition says,
 * and retries until Redis replies. The read has three purposes:
 *
 * <ul>
 *   <li>It reports a run that was missed before the start.
 *   <li>It finds a clock that is so far ahead that the first regular call would come too late.
 *   <li>While the locks move, the client copies only the records that it has read.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class StartCheck {

  private static final long RETRY_PAUSE_MILLIS = 5_000;

  private final FollowUpScheduler scheduler;
  private final Job job;
  private final JobTick first;
  private final Consumer<FollowUp> onClockAhead;

  /**
   * Creates a check that is not scheduled yet.
   *
   * @param first a tick for the time at which the timer has started
   * @param onClockAhead receives the call that must come before the first regular call
   */
  StartCheck(FollowUpScheduler scheduler, Job job, JobTick first, Consumer<FollowUp> onClockAhead) {
    this.scheduler = scheduler;
    this.job = job;
    this.first = first;
    this.onClockAhead = onClockAhead;
  }

  void schedule(long waitMillis) {
    scheduler.newTask(step -> job.read(this::onReply, this::onFailure)).scheduleCheck(waitMillis);
  }

  private void onReply(JobReply reply) {
    long againMillis = job.warnIfMissed(first, reply);
    if (againMillis > 0) {
      schedule(againMillis);
    }
    FollowUp followUp = JobRecord.followUpAtStart(first, Job.now(first, reply));
    if (followUp != null) {
      onClockAhead.accept(followUp);
    }
  }

  private void onFailure(LockException failure) {
    if (!Job.isPermanent(failure)) {
      schedule(RETRY_PAUSE_MILLIS);
    }
  }
}
