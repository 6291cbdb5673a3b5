package io.holdfast.lock.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * A runtime in virtual time, which passes only in {@link #advance}. It starts no threads. One
 * thread at a time may advance the clock, while any thread, such as a leader's, may use the
 * runtime.
 */
public final class VirtualRuntime implements ClientRuntime, TimeSource {

  private final RandomGenerator random = new SynchronizedRandom();
  private final Queue<Lease> kept = new ConcurrentLinkedQueue<>();
  private volatile Runnable beforeCallbacks = () -> {};

  // The monitor guards the following fields. No task runs inside it.
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
  private long now = 1_000_000_000L;
  private long orders;

  private record Event(long at, long order, Runnable task) {}

  private static final class SynchronizedRandom implements RandomGenerator {

    private final RandomGenerator numbers = new SplittableRandom(42);

    @Override
    public synchronized long nextLong() {
      return numbers.nextLong();
    }

    @Override
    public synchronized int nextInt() {
      return numbers.nextInt();
    }
  }

  /**
   * Returns the lease of an acquisition, which must have completed. The runtime keeps a reference
   * to it, because an unreferenced lease would be reported as leaked after a garbage collection.
   */
  public Lease granted(CompletableFuture<Lease> acquisition) {
    assertThat(acquisition).isCompleted();
    kept.add(acquisition.join());
    return acquisition.join();
  }

  /** Advances the clock, and runs every task when it is due. */
  public void advance(Duration time) {
    long until = nanoTime() + time.toNanos();
    for (Event event = advanceToNext(until); event != null; event = advanceToNext(until)) {
      event.task().run();
    }
  }

  /** Advances the clock to the next event and returns it, or to the limit and returns null. */
  private synchronized Event advanceToNext(long until) {
    if (events.isEmpty() || events.peek().at() > until) {
      now = until;
      return null;
    }
    now = Math.max(now, events.peek().at());
    return events.poll();
  }

  /**
   * Advances the clock like a pause of the process: tasks that become due run at the next {@link
   * #advance}.
   */
  public synchronized void pause(Duration time) {
    now += time.toNanos();
  }

  /** Sets a task that runs before every callback. */
  public void beforeCallbacks(Runnable task) {
    beforeCallbacks = task;
  }

  /** Returns the number of scheduled tasks. */
  public synchronized int pending() {
    return events.size();
  }

  @Override
  public synchronized long nanoTime() {
    return now;
  }

  @Override
  public synchronized Cancellable schedule(Duration delay, Runnable task) {
    Event event = new Event(now + delay.toNanos(), orders++, task);
    events.add(event);
    return () -> cancel(event);
  }

  private synchronized void cancel(Event event) {
    events.remove(event);
  }

  @Override
  public TimeSource time() {
    return this;
  }

  @Override
  public Executor callbackExecutor() {
    return task -> {
      beforeCallbacks.run();
      task.run();
    };
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public synchronized void close() {
    events.clear();
  }
}
