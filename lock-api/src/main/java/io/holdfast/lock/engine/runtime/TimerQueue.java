package io.holdfast.lock.engine.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A timer queue that runs many timers on a single system timer. Scheduling or cancelling a timer
 * only changes a heap, unless it becomes the earliest one. So a lease that is released after a
 * millisecond starts no system timer and wakes no thread.
 *
 * <p>Timers that are due together run one after another on the timer thread, without holding the
 * lock. Then the {@link #afterFiring} tasks run once; for example, they send the collected renewals
 * as one batch. A timer that is cancelled while it is due can still run, so its task has to check
 * the current state.
 *
 * <p>The timers of waiters have a heap of their own, and only a few hundred of them run in a round.
 * So a renewal does not wait until a hundred thousand acquisitions have timed out.
 *
 * <p>Any allocation fails while the application has filled the memory. So the queue allocates
 * nothing to take, run or repeat a timer, and its lock is a monitor. A timer that fails runs again,
 * and the {@link #afterFailure} tasks set those again that an interrupted event has not set.
 */
public final class TimerQueue implements TimeSource {

  private static final Logger LOG = LoggerFactory.getLogger(TimerQueue.class);

  /** The time of a timer that does not have to fire. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The number of waiters that are ended before other timers get their turn. */
  public static final int WAITERS_PER_ROUND = 500;

  private static final long RETRY_DELAY_NANOS = Duration.ofMillis(200).toNanos();
  private static final int NOT_SCHEDULED = -1;
  private static final int FOLLOWS = -2;

  /** A clock with a single system timer. It is set and stopped under the lock of the queue. */
  public interface Alarm {
    long nanoTime();

    /** Runs the task at the given time, but never immediately. Replaces the previous one. */
    void set(long nanoTime, Runnable task);

    /** Called when the queue is closed. */
    void stop();
  }

  private final Alarm alarm;
  private final Runnable round = this::fireDue;
  private final List<Runnable> afterFiring = new CopyOnWriteArrayList<>();
  private final List<Runnable> afterFailure = new CopyOnWriteArrayList<>();
  private final Timer recovery = newTimer(() -> runAll(afterFailure));
  private volatile boolean hasFailed;

  @GuardedBy("this")
  private final Heap ofWaiters = new Heap();

  @GuardedBy("this")
  private final Heap ofOthers = new Heap();

  @GuardedBy("this")
  private boolean isAlarmSet;

  @GuardedBy("this")
  private long alarmAt;

  @GuardedBy("this")
  private boolean closed;

  public TimerQueue(Alarm alarm) {
    this.alarm = alarm;
  }

  TimerQueue(TimeSource time) {
    this(new ScheduledAlarm(time));
  }

  /** Returns the time source itself if it is a timer queue, otherwise a new queue that uses it. */
  static TimerQueue on(TimeSource time) {
    return time instanceof TimerQueue queue ? queue : new TimerQueue(time);
  }

  /** Registers a task that runs each time after due timers have run. */
  public void afterFiring(Runnable task) {
    afterFiring.add(task);
  }

  /**
   * Registers a task that runs shortly after a timer has thrown, or {@link #recover} was called.
   */
  public void afterFailure(Runnable task) {
    afterFailure.add(task);
  }

  @Override
  public long nanoTime() {
    return alarm.nanoTime();
  }

  // ---- scheduling

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    Timer timer = newTimer(task);
    Cancellable scheduled = () -> cancel(timer);
    schedule(timer, nanoTime() + delay.toNanos());
    return scheduled;
  }

  /**
   * Creates a timer that is not scheduled yet. Its task must not block. It runs again if it throws
   * an {@link OutOfMemoryError}.
   */
  public Timer newTimer(Runnable task) {
    return new Timer() {
      @Override
      public void fire() {
        task.run();
      }

      @Override
      boolean isIdempotent() {
        return false;
      }
    };
  }

  /** Schedules the timer for the given time of the monotonic clock. Replaces an earlier time. */
  public synchronized void schedule(Timer timer, long nanoTime) {
    if (closed || (timer.index != NOT_SCHEDULED && timer.at == nanoTime)) {
      return;
    }
    cancel(timer);
    timer.at = nanoTime;
    heapOf(timer).add(timer);
    wakeUpBy(nanoTime);
  }

  /**
   * Schedules the timer for its current {@link Timer#dueAt()}. Several threads may do so in any
   * order, because the last one reads the newest time.
   */
  public synchronized void update(Timer timer) {
    long at = timer.dueAt();
    if (at == NEVER) {
      cancel(timer);
    } else {
      schedule(timer, at);
    }
  }

  /** Runs a timer soon whose work has failed, unless it is scheduled already. */
  public synchronized void retry(Timer timer) {
    if (timer.index == NOT_SCHEDULED) {
      schedule(timer, nanoTime() + RETRY_DELAY_NANOS);
    }
  }

  /** Reports that an event has failed halfway, on any thread, so that timers may be missing. */
  public void recover() {
    hasFailed = true;
    retry(recovery);
  }

  public synchronized void cancel(Timer timer) {
    // Closing empties the heaps without resetting the index of each timer.
    if (!closed && timer.index != NOT_SCHEDULED) {
      heapOf(timer).remove(timer);
    }
  }

  /** Cancels all timers and ignores new ones. */
  public synchronized void close() {
    closed = true;
    ofWaiters.clear();
    ofOthers.clear();
    alarm.stop();
  }

  @GuardedBy("this")
  private Heap heapOf(Timer timer) {
    return timer.isOfWaiter() ? ofWaiters : ofOthers;
  }

  @GuardedBy("this")
  private void wakeUpBy(long nanoTime) {
    if (!isAlarmSet || nanoTime - alarmAt < 0) {
      isAlarmSet = false; // In case it throws.
      alarm.set(nanoTime, round);
      alarmAt = nanoTime;
      isAlarmSet = true;
    }
  }

  // ---- firing

  @SuppressWarnings("GuardedBy") // Only passes the heaps to takeDue, which takes the monitor.
  private void fireDue() {
    try {
      long now = nanoTime();
      fireDue(ofOthers, now, Integer.MAX_VALUE);
      fireDue(ofWaiters, now, WAITERS_PER_ROUND);
      runAll(afterFiring);
    } finally {
      wakeUpForNextRound();
    }
  }

  private void fireDue(Heap timers, long now, int limit) {
    for (int fired = 0; fired < limit; fired++) {
      Timer timer = takeDue(timers, now);
      if (timer == null) {
        return;
      }
      fire(timer);
    }
  }

  private synchronized @Nullable Timer takeDue(Heap timers, long now) {
    Timer first = timers.first();
    if (first == null || first.at - now > 0) {
      return null;
    }
    timers.remove(first);
    return first;
  }

  private void fire(Timer timer) {
    hasFailed = false;
    try {
      timer.fire();
    } catch (OutOfMemoryError e) {
      retry(timer);
      onFailure(e);
    } catch (Throwable e) { // Also errors, because other timers need this thread.
      onFailure(e);
    } finally {
      if (hasFailed && timer.isIdempotent()) {
        retry(timer);
      }
    }
  }

  private void runAll(List<Runnable> tasks) {
    for (int i = 0; i < tasks.size(); i++) {
      try {
        tasks.get(i).run();
      } catch (Throwable e) {
        onFailure(e);
      }
    }
  }

  private void onFailure(Throwable failure) {
    recover(); // First, because the log needs memory.
    LOG.error("Uncaught exception in a timer task", failure);
  }

  private synchronized void wakeUpForNextRound() {
    isAlarmSet = false;
    Timer waiter = ofWaiters.first();
    Timer other = ofOthers.first();
    Timer next = waiter == null || (other != null && other.at - waiter.at < 0) ? other : waiter;
    if (next != null) {
      wakeUpBy(next.at);
    }
  }

  /**
   * A timer that can be rescheduled. Acquisitions and grants extend it, because a client can have a
   * hundred thousand of them.
   */
  public abstract static class Timer {
    private long at;
    private int index = NOT_SCHEDULED;
    // Its neighbours in a list of timers with the same time.
    private @Nullable Timer previous;
    private @Nullable Timer next;

    /** Runs when the timer is due. Must not block. */
    protected abstract void fire();

    /** Returns the time that {@link TimerQueue#update} schedules, or {@link #NEVER}. */
    protected long dueAt() {
      return NEVER;
    }

    /** Returns whether it belongs to a waiter, so that other timers come first. Never changes. */
    protected boolean isOfWaiter() {
      return false;
    }

    /** Returns whether it only does what the state requires, so that it may fire once more. */
    boolean isIdempotent() {
      return true;
    }
  }

  /** The alarm of any time source. */
  private static final class ScheduledAlarm implements Alarm {
    private final TimeSource time;
    private @Nullable Cancellable scheduled;

    ScheduledAlarm(TimeSource time) {
      this.time = time;
    }

    @Override
    public long nanoTime() {
      return time.nanoTime();
    }

    @Override
    public void set(long nanoTime, Runnable task) {
      Cancellable next = time.schedule(Duration.ofNanos(Math.max(0, nanoTime - nanoTime())), task);
      stop();
      scheduled = next;
    }

    @Override
    public void stop() {
      if (scheduled != null) {
        scheduled.cancel();
        scheduled = null;
      }
    }
  }

  /**
   * A binary heap ordered by time. Each timer stores its index.
   *
   * <p>Thousands of renewals have the same time. So a timer follows a recent one with its time in a
   * list, of which only the first is in the heap. That takes constant time, and keeps their order.
   */
  private static final class Heap {
    private static final int RECENT_BITS = 4;

    /** The last timers of some lists, by a hash of their time. */
    private final @Nullable Timer[] recent = new Timer[1 << RECENT_BITS];

    private Timer[] timers = new Timer[16];
    private int size;

    @Nullable Timer first() {
      return timers[0];
    }

    void clear() {
      size = 0;
      Arrays.fill(timers, null);
      Arrays.fill(recent, null);
    }

    void add(Timer timer) {
      Timer last = recent[slotOf(timer)];
      if (last != null && last.at == timer.at) {
        last.next = timer;
        timer.previous = last;
        timer.index = FOLLOWS;
      } else {
        if (size == timers.length) {
          timers = Arrays.copyOf(timers, size * 2);
        }
        place(timer, size++);
        up(timer);
      }
      recent[slotOf(timer)] = timer;
    }

    @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
    void remove(Timer timer) {
      Timer previous = timer.previous;
      Timer next = timer.next;
      if (next != null) {
        next.previous = previous;
      } else if (recent[slotOf(timer)] == timer) {
        recent[slotOf(timer)] = previous;
      }
      if (previous != null) {
        previous.next = next;
      } else if (next != null) {
        place(next, timer.index);
      } else {
        fill(timer.index);
      }
      timer.index = NOT_SCHEDULED;
      timer.previous = null;
      timer.next = null;
    }

    /** Multiplies by 2^64 divided by the golden ratio, because times are often round numbers. */
    private static int slotOf(Timer timer) {
      return (int) ((timer.at * 0x9E3779B97F4A7C15L) >>> (Long.SIZE - RECENT_BITS));
    }

    private void fill(int hole) {
      Timer last = timers[--size];
      timers[size] = null;
      if (hole < size) {
        place(last, hole);
        up(last);
        down(last);
      }
    }

    private void up(Timer timer) {
      while (timer.index > 0) {
        Timer parent = timers[(timer.index - 1) / 2];
        if (parent.at - timer.at <= 0) {
          return;
        }
        swap(parent, timer);
      }
    }

    private void down(Timer timer) {
      while (true) {
        int child = 2 * timer.index + 1;
        if (child >= size) {
          return;
        }
        if (child + 1 < size && timers[child + 1].at - timers[child].at < 0) {
          child++;
        }
        if (timer.at - timers[child].at <= 0) {
          return;
        }
        swap(timer, timers[child]);
      }
    }

    private void swap(Timer a, Timer b) {
      int index = a.index;
      place(a, b.index);
      place(b, index);
    }

    private void place(Timer timer, int index) {
      timers[index] = timer;
      timer.index = index;
    }
  }
}
