package io.holdfast.lock.spring.internal.reactive;

import io.holdfast.lock.spring.internal.call.CallRegistry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Replaces the clock by which a reactive call waits up to 500 ms for its predecessor. This clock
 * counts ticks, so that a pause of the test's process does not use up that time.
 */
public final class ClosingClock implements AutoCloseable {

  private static final Duration TICK = Duration.ofMillis(20);

  private final AtomicLong nanos = new AtomicLong();
  private final Disposable ticks =
      Mono.delay(TICK, Schedulers.single())
          .repeat()
          .subscribe(_ -> nanos.addAndGet(TICK.toNanos()));

  /** Starts the clock for an application that has had no reactive call yet. */
  public ClosingClock(CallRegistry calls) {
    ReactiveClosing closing = new ReactiveClosing(calls, nanos::get);
    if (!calls.part(ReactiveClosing.class, _ -> closing).equals(closing)) {
      throw new IllegalStateException("the application already uses the real clock");
    }
  }

  @Override
  public void close() {
    ticks.dispose();
  }
}
