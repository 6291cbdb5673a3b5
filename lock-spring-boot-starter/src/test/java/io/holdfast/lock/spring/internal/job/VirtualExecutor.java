package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Delayed;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs scheduled tasks in virtual time, on the thread that advances it. */
final class VirtualExecutor extends ScheduledThreadPoolExecutor {

  private final VirtualRuntime time;
  private final List<Task> tasks = new ArrayList<>();

  /** Thrown for each new task, unless it is null. */
  RuntimeException rejection;

  /** The number of tasks that were scheduled with a fixed delay. */
  int fixedDelays;

  private long busyUntilNanos;

  VirtualExecutor(VirtualRuntime time) {
    super(0);
    this.time = time;
  }

  /** Makes all tasks wait, as a long task on the only thread does. */
  void occupy(long millis) {
    long endNanos = time.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    busyUntilNanos = Math.max(busyUntilNanos, endNanos);
  }

  /** Returns the tasks that will run, the oldest first. */
  List<? extends Future<?>> pending() {
    return tasks.stream().filter(task -> !task.isDone()).toList();
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable action, long delay, TimeUnit unit) {
    return scheduleAtFixedRate(action, delay, 0, unit);
  }

  /** The same as a fixed rate, because tasks take no time. */
  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable action, long delay, long period, TimeUnit unit) {
    fixedDelays++;
    return scheduleAtFixedRate(action, delay, period, unit);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable action, long delay, long period, TimeUnit unit) {
    if (rejection != null) {
      throw rejection;
    }
    Task task = new Task(action, unit.toNanos(period));
    tasks.add(task);
    task.runAt(time.nanoTime() + unit.toNanos(delay));
    return task;
  }

  private final class Task extends FutureTask<Void> implements ScheduledFuture<Void> {

    private final long periodNanos;
    private long dueNanos;

    Task(Runnable action, long periodNanos) {
      super(action, null);
      this.periodNanos = periodNanos;
    }

    void runAt(long nanos) {
      dueNanos = nanos;
      time.schedule(Duration.ofNanos(nanos - time.nanoTime()), this);
    }

    @Override
    public void run() {
      if (time.nanoTime() < busyUntilNanos) {
        time.schedule(Duration.ofNanos(busyUntilNanos - time.nanoTime()), this);
      } else if (periodNanos == 0) {
        super.run();
      } else if (runAndReset()) {
        runAt(dueNanos + periodNanos);
      }
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(dueNanos - time.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
    }
  }
}
