package io.holdfast.lock.spring.internal.job;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.Transactions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One execution of a timer's task, on its way through the advice of the bean to the job's lock.
 * Marks the thread meanwhile. Thread-safe.
 */
final class TimerCall {

  private static final ThreadLocal<@Nullable TimerCall> CURRENT = new ThreadLocal<>();

  /** For how long after its task has ended a call may still arrive on another thread. */
  private static final long ARRIVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final JobTimer timer;
  private final JobTick tick;
  private final List<Job> candidates;
  private final AtomicBoolean isRegular;
  private final AtomicBoolean hasArrived = new AtomicBoolean();

  /** What to do if the task ends without arriving; null after its end. */
  @GuardedBy("this")
  private @Nullable List<Runnable> ifLost = new ArrayList<>();

  @GuardedBy("this")
  private long endNanos;

  /** Used only by the thread that runs the task. */
  private final List<Runnable> afterwards = new ArrayList<>();

  TimerCall(JobTimer timer, JobTick tick, boolean isRegular) {
    this.timer = timer;
    this.tick = tick;
    this.candidates = timer.task().jobs();
    this.isRegular = new AtomicBoolean(isRegular);
  }

  /** Returns the call that this thread is making, if its task may be that of the job. */
  static @Nullable TimerCall current(Job job) {
    TimerCall call = CURRENT.get();
    return call != null && call.candidates.contains(job) ? call : null;
  }

  /** Runs the action when this thread has left the task of a timer; at once if it is in none. */
  static void runOutside(Runnable action) {
    TimerCall call = CURRENT.get();
    if (call == null) {
      action.run();
    } else {
      call.afterwards.add(action);
    }
  }

  void run() {
    candidates.forEach(job -> job.calls().expect(this));
    CURRENT.set(this);
    Instant previous = ScheduledTime.current();
    try {
      timer.task().runnable().run();
    } finally {
      ScheduledTime.replace(previous);
      CURRENT.remove();
      afterwards.forEach(Runnable::run);
      List<Runnable> actions = end();
      if (actions != null && !hasArrived()) {
        actions.forEach(Runnable::run);
      }
    }
  }

  private synchronized @Nullable List<Runnable> end() {
    List<Runnable> actions = ifLost;
    ifLost = null;
    endNanos = System.nanoTime();
    return actions;
  }

  boolean isNamed() {
    return timer.task().isNamed();
  }

  boolean hasArrived() {
    return hasArrived.get();
  }

  /** Notes that the call has reached the lock. Returns whether that is the first time. */
  boolean arrive() {
    return !hasArrived.getAndSet(true);
  }

  /** Runs the action if the task has just ended without reaching the lock, or does so later. */
  void ifLost(Runnable action) {
    synchronized (this) {
      if (hasArrived()) {
        return;
      }
      if (ifLost != null) {
        ifLost.add(action);
        return;
      }
      if (System.nanoTime() - endNanos > ARRIVAL_NANOS) {
        return;
      }
    }
    action.run();
  }

  /** Returns the lease of the run, or null to skip it. Advice that retries calls this again. */
  @Nullable CallLease start(Job job, Transactions transactions, Runnable onFailure) {
    CallLease lease =
        timer.start(
            job, tick.with(job.catchUp()), isRegular.getAndSet(false), transactions, onFailure);
    if (lease != null && CURRENT.get() == this) {
      // A Kotlin flow starts after its subscription has returned, but within the task.
      ScheduledTime.replace(ScheduledTime.of(lease));
    }
    return lease;
  }
}
