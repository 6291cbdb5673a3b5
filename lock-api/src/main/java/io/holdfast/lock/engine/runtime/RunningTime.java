package io.holdfast.lock.engine.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A time source for the timeouts of requests. Its delays count only the time in which this process
 * could have read a reply, so that no server is blamed for a garbage collection, a used-up CPU
 * quota, or an I/O thread that is loading classes. It is never used for the validity of a lease,
 * which also passes during a pause.
 *
 * <p>While a timeout is pending, the time passes in short steps of the underlying timer:
 *
 * <ul>
 *   <li>A step that ends late counts as if it had ended in time. The next one does not count at
 *       all, so that the I/O thread can read what has arrived during the pause.
 *   <li>Each step gives the I/O thread an empty task. Until that has run, steps count a tenth. So a
 *       timeout also ends if that thread is blocked.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class RunningTime implements TimeSource {

  private static final int BUSY_SLOWDOWN = 10;
  private static final long UNLIMITED = Long.MAX_VALUE;

  private final TimeSource time;
  private final long stepNanos;
  private final long toleranceNanos;
  private final Executor ioThread;
  private final Clock clock = new Clock();
  private final TimerQueue timeouts = new TimerQueue(clock);

  /**
   * Creates a time source. It uses no timer until a timeout is scheduled.
   *
   * @param time the real clock, and the timer that runs the tasks
   * @param step the delay of each step
   * @param tolerance how late that timer may be although the process runs
   * @param ioThread runs a task on the thread that reads replies; must not block or throw
   */
  public RunningTime(TimeSource time, Duration step, Duration tolerance, Executor ioThread) {
    this.time = time;
    this.stepNanos = step.toNanos();
    this.toleranceNanos = tolerance.toNanos();
    this.ioThread = ioThread;
  }

  /** Returns the real time, including pauses. */
  @Override
  public long nanoTime() {
    return time.nanoTime();
  }

  /** Returns the time of the clock that timeouts use: the real time without the pauses. */
  public long runningNanos() {
    return clock.nanoTime();
  }

  /** Returns the sum of all time that has not counted. */
  public long pausedNanos() {
    return clock.count.pausedAt(time.nanoTime());
  }

  /** Runs the task when this process has run for that long. */
  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    return timeouts.schedule(delay, task);
  }

  /** Cancels all timeouts and ignores new ones. */
  public void close() {
    timeouts.close();
  }

  /**
   * How the time is counted at the moment.
   *
   * @param pausedBefore the sum of the pauses before the start
   * @param atMost how much of the time after the start counts
   */
  private record Count(long pausedBefore, long start, long atMost) {
    long pausedAt(long now) {
      return atMost == UNLIMITED ? pausedBefore : pausedBefore + Math.max(0, now - start - atMost);
    }
  }

  /** Runs the queue after each step. The queue sets the next one while it has a timeout. */
  private final class Clock implements TimerQueue.Alarm {

    private final Runnable endOfStep = this::endStep;

    private volatile boolean isIoThreadBusy;

    // Replaced under the monitor of the queue. Each request reads it.
    private volatile Count count = new Count(0, 0, UNLIMITED);

    @GuardedBy("timeouts")
    private @Nullable Cancellable step;

    @GuardedBy("timeouts")
    private Runnable round = () -> {};

    @GuardedBy("timeouts")
    private long lateAfter;

    @GuardedBy("timeouts")
    private boolean isCatchingUp;

    @GuardedBy("timeouts")
    private boolean isSlowed;

    @GuardedBy("timeouts")
    private boolean isStopped;

    @Override
    public long nanoTime() {
      long now = time.nanoTime();
      return now - count.pausedAt(now);
    }

    /** Limits how much of the time from now on counts. Returns the real time. */
    private long countAtMost(long nanos) {
      long now = time.nanoTime();
      count = new Count(count.pausedAt(now), now, nanos);
      return now;
    }

    @Override
    @GuardedBy("timeouts")
    public void set(long nanoTime, Runnable task) {
      round = task;
      if (isSlowed && step == null) {
        beginStep(stepNanos, stepNanos / BUSY_SLOWDOWN);
      } else if (step == null || !(isSlowed || isCatchingUp || isLate())) {
        long delay = Math.max(0, Math.min(stepNanos, nanoTime - nanoTime()));
        beginStep(delay, delay + toleranceNanos);
      }
    }

    @GuardedBy("timeouts")
    private boolean isLate() {
      return time.nanoTime() - lateAfter > 0;
    }

    @GuardedBy("timeouts")
    private void beginStep(long delayNanos, long countedNanos) {
      Cancellable next = time.schedule(Duration.ofNanos(delayNanos), endOfStep);
      cancelStep();
      step = next;
      lateAfter = countAtMost(countedNanos) + delayNanos + toleranceNanos;
    }

    private void endStep() {
      Runnable due;
      synchronized (timeouts) {
        if (isStopped) {
          return;
        }
        cancelStep(); // Another thread may have replaced this step just now.
        isCatchingUp = !isCatchingUp && isLate();
        if (isCatchingUp) {
          beginStep(stepNanos, 0);
          return;
        }
        isSlowed = isIoThreadBusy;
        countAtMost(toleranceNanos);
        due = round;
      }
      due.run();
      if (continuesOrRests()) {
        isIoThreadBusy = true;
        ioThread.execute(() -> isIoThreadBusy = false);
      }
    }

    /** Returns whether another step has begun. Otherwise all time counts until the next timeout. */
    private boolean continuesOrRests() {
      synchronized (timeouts) {
        if (step == null) {
          isSlowed = false;
          countAtMost(UNLIMITED);
        }
        return step != null;
      }
    }

    @GuardedBy("timeouts")
    private void cancelStep() {
      if (step != null) {
        step.cancel();
        step = null;
      }
    }

    @Override
    @GuardedBy("timeouts")
    public void stop() {
      isStopped = true;
      cancelStep();
      countAtMost(UNLIMITED);
    }
  }
}
