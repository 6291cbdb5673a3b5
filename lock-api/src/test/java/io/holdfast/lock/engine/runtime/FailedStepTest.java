package io.holdfast.lock.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** An error in a step between a request and its caller does not leave the caller waiting. */
class FailedStepTest implements TimeSource {

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final Error error = new OutOfMemoryError("injected");
  private final TimerQueue timers = new TimerQueue(this);
  private final RequestLimiter limiter = new RequestLimiter(timers, backend());
  private boolean failsOnce;

  private static ScriptedBackend backend() {
    ScriptedBackend backend = new ScriptedBackend();
    backend.requestTimeout = REQUEST_TIMEOUT;
    return backend;
  }

  @Override
  public long nanoTime() {
    if (failsOnce) {
      failsOnce = false;
      throw error;
    }
    return runtime.nanoTime();
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    return runtime.schedule(delay, task);
  }

  private void takeAllPermits() {
    RequestLimiter.Permit permit;
    do {
      permit = limiter.tryAcquire();
    } while (permit != null);
  }

  @Test
  void deferredRequest_isSent_althoughThePeriodCouldNotBeScheduled() {
    takeAllPermits();
    failsOnce = true;

    CompletionStage<String> reply = limiter.send(() -> CompletableFuture.completedStage("reply"));
    runtime.advance(REQUEST_TIMEOUT);

    assertThat(reply.toCompletableFuture()).isCompletedWithValue("reply");
  }

  @Test
  void deferredRequest_thatThrows_fails() {
    takeAllPermits();

    CompletionStage<String> reply =
        limiter.send(() -> {
          throw error;
        });
    runtime.advance(REQUEST_TIMEOUT);

    assertThatThrownBy(() -> reply.toCompletableFuture().getNow("pending")).hasCause(error);
  }

  @Test
  void stageOfTheCaller_failsWithTheStepBeforeIt() {
    CompletionStage<String> stage =
        new Callbacks(runtime, timers).stageOf(CompletableFuture.failedStage(error));

    assertThatThrownBy(() -> stage.toCompletableFuture().getNow("pending")).hasCause(error);
  }
}
