package io.holdfast.examples.simulate;

import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The process of one client, with its clock and timers. All events of a client go through {@link
 * #receive}, so a crashed client does nothing, and a paused one handles its events later, in order.
 */
final class Machine implements ClientRuntime, TimeSource {

  private final Timeline timeline;
  private final Clock clock;
  private final SplittableRandom entropy;
  private final ArrayDeque<Runnable> late = new ArrayDeque<>();
  private boolean paused;
  private boolean crashed;
  private int stalls;
  private int timers;
  private int pauses;
  private int readsUntilError = -1;
  private Runnable onRequest = () -> {};

  Machine(Timeline timeline, Clock clock, SplittableRandom entropy) {
    this.timeline = timeline;
    this.clock = clock;
    this.entropy = entropy;
  }

  /** Runs the task now, after the current pause, or never if the client has crashed. */
  void receive(Runnable task) {
    if (paused) {
      late.add(task);
    } else if (!crashed) {
      task.run();
    }
  }

  void pause() {
    paused = true;
    pauses++;
  }

  /**
   * Pauses the client for a while. Then its timer thread is faster than its I/O thread: the timers
   * that are due run before the replies are read.
   */
  void stall(long nanos) {
    pause();
    stalls++;
    timeline.after(nanos, this::endStall);
  }

  private void endStall() {
    if (--stalls == 0) {
      List<Runnable> others = late.stream().filter(task -> !(task instanceof Timer)).toList();
      late.removeIf(task -> !(task instanceof Timer));
      late.addAll(others);
      resume();
    }
  }

  /** Sets a task that runs while the client sends a request. */
  void onRequest(Runnable task) {
    onRequest = task;
  }

  /** Called when the client sends a request. */
  void sending() {
    onRequest.run();
  }

  /** Returns how often it was paused, or held up by an error. */
  int pauses() {
    return pauses;
  }

  void resume() {
    paused = false;
    while (!paused && !late.isEmpty()) {
      receive(late.poll());
    }
  }

  /** Converts a duration of its own clock to a true duration. */
  long trueNanos(Duration own) {
    return clock.trueNanos(own.toNanos());
  }

  void crash() {
    crashed = true;
    late.clear();
  }

  boolean isRunning() {
    return !crashed && !paused;
  }

  boolean isCrashed() {
    return crashed;
  }

  /** Returns the number of its pending timers. */
  int timers() {
    return timers;
  }

  /**
   * Makes a timer throw an error after this number of reads of the clock; none if it is negative.
   */
  void failInTimer(int clockReads) {
    readsUntilError = clockReads;
  }

  @Override
  public long nanoTime() {
    if (readsUntilError >= 0 && isInTimerTask() && readsUntilError-- == 0) {
      pauses++;
      throw new OutOfMemoryError("simulated");
    }
    return clock.nanos();
  }

  /**
   * Returns whether the caller is a task of the client's timer queue. The queue itself needs no
   * memory, and it repeats a step of {@code RunningTime} that has failed.
   */
  private static boolean isInTimerTask() {
    List<String> callers =
        StackWalker.getInstance()
            .walk(frames ->
                frames
                    .skip(2)
                    .dropWhile(frame -> frame.getMethodName().equals("nanoTime"))
                    .map(StackWalker.StackFrame::getClassName)
                    .toList());
    return callers.get(0).startsWith("io.holdfast.lock.")
        && !callers.get(0).contains("TimerQueue")
        && !callers.get(0).contains("RunningTime")
        && callers.stream().anyMatch(caller -> caller.endsWith("TimerQueue"));
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    timers++;
    Timer timer = new Timer(task);
    timer.event = timeline.after(trueNanos(delay), () -> receive(timer));
    return timer;
  }

  private final class Timer implements Cancellable, Runnable {
    private final Runnable task;
    private Timeline.@Nullable Event event;
    private boolean done;

    Timer(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      if (!done) {
        done = true;
        timers--;
        task.run();
      }
    }

    @Override
    public void cancel() {
      if (!done) {
        done = true;
        timers--;
        if (event != null) {
          event.cancel();
        }
      }
    }
  }

  @Override
  public TimeSource time() {
    return this;
  }

  /** Runs callbacks a moment later, as on another thread. */
  @Override
  public Executor callbackExecutor() {
    return task -> timeline.after(1_000, () -> receive(task));
  }

  @Override
  public RandomGenerator random() {
    return entropy;
  }

  @Override
  public void close() {
    // Nothing to close; pending timers are counted by timers().
  }
}
