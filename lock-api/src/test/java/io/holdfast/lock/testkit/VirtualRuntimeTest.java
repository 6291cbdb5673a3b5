package io.holdfast.lock.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A leader's own thread uses the runtime while a test advances it. */
class VirtualRuntimeTest {

  private static final int TASKS = 200_000;

  @Test
  void tasks_ofAnotherThread_eachRunOnce() {
    VirtualRuntime runtime = new VirtualRuntime();
    AtomicInteger runs = new AtomicInteger();
    Runnable scheduleAll =
        () -> {
          for (int i = 0; i < TASKS; i++) {
            runtime.schedule(Duration.ZERO, runs::incrementAndGet);
          }
        };

    CompletableFuture<Void> scheduled = CompletableFuture.runAsync(scheduleAll);
    while (!scheduled.isDone() || runtime.pending() > 0) {
      runtime.advance(Duration.ofMillis(1));
    }

    assertThat(runs).hasValue(TASKS);
  }
}
