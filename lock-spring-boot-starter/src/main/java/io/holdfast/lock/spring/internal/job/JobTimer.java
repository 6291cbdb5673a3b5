package io.holdfast.lock.spring.internal.job;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.JobReply;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.Transactions;
import io.holdfast.lock.spring.internal.job.FollowUpScheduler.Task;
import io.holdfast.lock.spring.internal.job.JobRecord.FollowUp;
import io.holdfast.lock.spring.internal.job.JobReport.Skip;
import io.holdfast.lock.spring.internal.job.JobSchedule.Cron;
import io.holdfast.lock.spring.internal.job.JobSchedule.Interval;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.TaskScheduler;

/**
 * One schedule of a job on this instance. Spring makes its <i>regular</i> calls. This class adds
 * <i>follow-up</i> calls on the same scheduler, so that no thread ever waits:
 *
 * <pre>
 * a call finds                  the follow-up
 * a due run                     none
 * a run that is due later       a new call at that time
 * the lock held, or no Redis    reads the record without blocking, with growing pauses, and then
 *                               repeats the same call
 * </pre>
 *
 * <p>At most one follow-up is pending. A regular call replaces it, unless it is a retry: a call
 * that has lost the reply to its start must find that start again. A tick is either pending or
 * being called, never both, because it would otherwise run twice.
 *
 * <p>A follow-up of a rate or delay usually finds that another instance has just started the run.
 * The next regular call falls into the same period, so it sends no request, and keeps the new
 * follow-up.
 *
 * <p>Thread-safe. The monitor is never held while calling out.
 */
final class JobTimer {

  private static final long FIRST_PAUSE_MILLIS = 20;
  private static final long LONGEST_PAUSE_MILLIS = 500;

  /** The pause of requests that nothing waits for, or whose failure has been reported. */
  private static final long SLOW_PAUSE_MILLIS = 5_000;

  private final String id = Long.toUnsignedString(UUID.randomUUID().getMostSignificantBits(), 36);
  private final AtomicLong calls = new AtomicLong();
  private final FollowUpScheduler scheduler;
  private final JobTask task;

  private volatile @Nullable Future<?> regular;

  @GuardedBy("this")
  private @Nullable Task pending;

  @GuardedBy("this")
  private @Nullable Retry retry;

  @GuardedBy("this")
  private boolean isNextCallEarly;

  /** The attempts of a call since its first failure. Guarded by the timer. */
  private static final class Retry {
    JobTick tick;
    long deadlineNanos;
    long pauseMillis = FIRST_PAUSE_MILLIS;
    boolean isReported;

    Retry(Job job, JobTick tick) {
      this.tick = tick;
      this.deadlineNanos = job.nanoTime() + tick.retryTime().toNanos();
    }
  }

  JobTimer(TaskScheduler scheduler, JobTask task) {
    this.scheduler = new FollowUpScheduler(scheduler, task);
    this.task = task;
  }

  JobTask task() {
    return task;
  }

  // ---- calls

  /** Makes a call that Spring has scheduled. */
  void callRegularly(JobSchedule schedule, long scheduledMillis, InstantSource clock) {
    JobTick tick = new JobTick(id, calls.incrementAndGet(), schedule, scheduledMillis, clock);
    new TimerCall(this, tick, /* isRegular= */ true).run();
  }

  /**
   * Starts a run if the call is due, and plans the follow-up otherwise.
   *
   * @param isRegular whether this is the first attempt of a regular call
   * @return the lease of the run; null to skip the call
   * @throws LockUnavailableException if Redis refuses the requests permanently
   */
  @Nullable CallLease start(
      Job job, JobTick tick, boolean isRegular, Transactions transactions, Runnable onFailure) {
    if (isRegular && takeEarlyCall()) {
      job.skipped(Skip.NOT_DUE);
      return null;
    }
    if (isRegular && joinRetry(job, tick)) {
      return null;
    }
    if (isRegular && job.isRedisAway()) {
      // Otherwise each job would block the scheduler's thread for a request timeout.
      synchronized (this) {
        retry = new Retry(job, tick);
      }
      read(follow(step -> {}), job, null);
      return null;
    }
    Job.Attempt attempt;
    try {
      attempt = job.tryStart(tick, transactions, onFailure);
    } catch (LockTimeoutException | LockUnavailableException e) {
      if (Job.isPermanent(e)) {
        job.giveUp(e, tick);
      } else {
        retry(job, tick, e);
      }
      return null;
    }
    synchronized (this) {
      retry = null;
      isNextCallEarly = !isRegular && attempt.isNotDue() && tick.schedule() instanceof Interval;
    }
    if (attempt.followUp() != null) {
      plan(tick, attempt.followUp());
    }
    return attempt.lease();
  }

  /** Returns true at most once for a follow-up, so that the job goes on if a scheduler drops it. */
  private synchronized boolean takeEarlyCall() {
    boolean isEarly = isNextCallEarly && retry == null;
    isNextCallEarly = false;
    return isEarly;
  }

  /** Leaves a regular call to a pending retry, if there is one, and drops any other follow-up. */
  private boolean joinRetry(Job job, JobTick tick) {
    Task dropped;
    synchronized (this) {
      if (retry != null && pending != null) {
        if (retry.isReported) {
          retry.isReported = false;
          retry.deadlineNanos = job.nanoTime() + tick.retryTime().toNanos();
        }
        if (tick.schedule() instanceof Cron) {
          retry.tick = tick; // The earlier time is not made up.
        }
        return true;
      }
      dropped = pending;
      pending = null;
      retry = null;
    }
    if (dropped != null) {
      dropped.cancel(/* mayInterrupt= */ false);
    }
    return false;
  }

  private void plan(JobTick after, FollowUp followUp) {
    JobTick tick =
        followUp.isSameCall()
            ? after
            : after.followUp(calls.incrementAndGet(), followUp.scheduledMillis());
    // Redis's time is rounded down.
    follow(step -> callIfPending(step, tick))
        .scheduleCall(tick.schedule(), followUp.waitMillis() + 1);
  }

  /**
   * Makes a follow-up call.
   *
   * @param planned null for the call that is being retried
   */
  private void callIfPending(Task step, @Nullable JobTick planned) {
    JobTick tick;
    synchronized (this) {
      if (pending != step) {
        return;
      }
      pending = null;
      tick = planned == null && retry != null ? retry.tick : planned;
    }
    if (tick != null) {
      new TimerCall(this, tick, /* isRegular= */ false).run();
    }
  }

  // ---- retries

  /**
   * Reports the failure when the retry time is over. A cron call ends there. A rate or delay is
   * still due, and its next regular call may be a day away, so it goes on.
   */
  private void retry(Job job, JobTick tick, LockException failure) {
    boolean isOver;
    boolean isLast;
    long pauseMillis;
    synchronized (this) {
      Retry state = retry == null ? new Retry(job, tick) : retry;
      state.tick = tick;
      isOver = !state.isReported && job.nanoTime() - state.deadlineNanos >= 0;
      isLast = isOver && tick.schedule() instanceof Cron;
      state.isReported |= isOver;
      pauseMillis =
          state.isReported
              ? Math.min(SLOW_PAUSE_MILLIS, tick.retryTime().toMillis() / 2)
              : state.pauseMillis;
      state.pauseMillis = Math.min(2 * state.pauseMillis, LONGEST_PAUSE_MILLIS);
      retry = isLast ? null : state;
    }
    if (isOver) {
      // As a task, so that an exception reaches the scheduler's error handler.
      newStep(step -> job.giveUp(failure, tick)).schedule(0);
    }
    if (!isLast) {
      follow(step -> read(step, job, failure)).schedule(pauseMillis);
    }
  }

  private void read(Task step, Job job, @Nullable LockException last) {
    job.read().whenComplete((reply, failure) -> onRead(step, job, last, reply, failure));
  }

  private void onRead(
      Task step,
      Job job,
      @Nullable LockException last,
      @Nullable JobReply reply,
      @Nullable Throwable failure) {
    JobTick tick;
    synchronized (this) {
      if (pending != step || retry == null) {
        return;
      }
      tick = retry.tick;
    }
    if (failure != null
        && Engine.unwrap(failure) instanceof LockUnavailableException unavailable
        && !Job.isPermanent(unavailable)) {
      retry(job, tick, unavailable);
    } else if (last instanceof LockTimeoutException
        && reply != null
        && job.isBlocked(tick, reply)) {
      retry(job, tick, last);
    } else {
      follow(next -> callIfPending(next, null)).scheduleCall(tick.schedule(), 0);
    }
  }

  // ---- the start and the end

  /**
   * Begins after Spring has scheduled the regular calls. Reads the record once, to report a run
   * that was missed, and because the first regular call comes too late if the clock is ahead.
   *
   * @param future of the regular calls; its cancellation ends the follow-ups, too
   */
  void begin(@Nullable Future<?> future, JobSchedule schedule, InstantSource clock) {
    regular = future;
    JobTick first = new JobTick(id, 0, schedule, clock.millis(), clock);
    List<Job> jobs = task.jobs();
    jobs.forEach(job -> checkAtStart(job, first, 0));
  }

  private void checkAtStart(Job job, JobTick first, long waitMillis) {
    newStep(
            step ->
                job.read()
                    .whenComplete(
                        (reply, failure) -> {
                          if (failure == null) {
                            onReadAtStart(job, first, reply);
                          } else if (!Job.isPermanent(Engine.unwrap(failure))) {
                            checkAtStart(job, first, SLOW_PAUSE_MILLIS);
                          }
                        }))
        .schedule(waitMillis);
  }

  private void onReadAtStart(Job job, JobTick first, JobReply reply) {
    long againMillis = job.warnIfMissed(first, reply);
    if (againMillis > 0) {
      checkAtStart(job, first, againMillis);
    }
    FollowUp followUp = JobRecord.followUpAtStart(first, Job.now(first, reply));
    // A task without a name may turn out to be no job, and must not get an extra call.
    if (followUp != null && task.isNamed() && calls.get() == 0) {
      plan(first, followUp);
    }
  }

  boolean isActive() {
    Future<?> future = regular;
    return future == null || !future.isCancelled();
  }

  /** Cancels the follow-ups, which a scheduler that awaits its termination would wait for. */
  void cancel(boolean mayInterrupt) {
    scheduler.cancel(mayInterrupt);
  }

  // ---- tasks for the scheduler

  /** Replaces the pending follow-up with a step that is not scheduled yet. */
  private synchronized Task follow(Consumer<Task> action) {
    pending = newStep(action);
    return pending;
  }

  /** Returns a step of this timer, which the scheduler runs once. */
  private Task newStep(Consumer<Task> action) {
    Consumer<Task> ifActive =
        step -> {
          if (isActive()) {
            action.accept(step);
          }
        };
    return scheduler.newTask(ifActive, this::onRejected);
  }

  /** Otherwise all regular calls would be left to a retry that never comes. */
  private synchronized void onRejected(Task step) {
    if (pending == step) {
      pending = null;
    }
  }
}
