package io.holdfast.lock.redis.contract;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Disrupts a deployment during tests: runs the given events in turn, with a pause between them. */
final class Disruptions {

  /** A disruption, which has ended when the method returns. */
  interface Event {
    void run() throws Exception;
  }

  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger phase = new AtomicInteger();
  private final BooleanSupplier mustWait;
  private final List<Event> inTurn;
  private final Future<?> all;

  private Disruptions(Duration pause, BooleanSupplier mustWait, List<Event> inTurn) {
    this.mustWait = mustWait;
    this.inTurn = inTurn;
    long millis = pause.toMillis();
    all = thread.scheduleWithFixedDelay(this::next, millis, millis, TimeUnit.MILLISECONDS);
  }

  /** Starts the events after one pause. */
  static Disruptions of(Duration pause, Event... inTurn) {
    return of(pause, () -> false, inTurn);
  }

  /** Like {@link #of(Duration, Event...)}, but repeats a pause as long as the condition holds. */
  static Disruptions of(Duration pause, BooleanSupplier mustWait, Event... inTurn) {
    return new Disruptions(pause, mustWait, List.of(inTurn));
  }

  private void next() {
    if (mustWait.getAsBoolean()) {
      return;
    }
    int before = phase.getAndIncrement();
    try {
      inTurn.get(before / 2 % inTurn.size()).run();
    } catch (Exception e) {
      throw new IllegalStateException("An event failed", e); // No further events run.
    }
    phase.incrementAndGet();
  }

  /** Returns the number of completed events. */
  int events() {
    return phase.get() / 2;
  }

  /** Returns a number that changes whenever an event begins or ends, and is odd during an event. */
  int phase() {
    return phase.get();
  }

  /** Waits for the current event; throws if an event has failed. */
  void close() throws Exception {
    thread.shutdown();
    if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
      throw new IllegalStateException("An event did not end");
    }
    if (!all.isCancelled()) {
      all.get();
    }
  }
}
