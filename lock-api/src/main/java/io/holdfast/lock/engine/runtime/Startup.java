package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.spi.BlockingWait;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The start of a client that a framework creates before its application runs. Such a client
 * connects while the application creates its other objects, and the first use waits for that.
 * Thread-safe.
 */
public final class Startup {

  /** Completes with the failure, or with null. */
  private final CompletableFuture<@Nullable Throwable> outcome = new CompletableFuture<>();

  private final boolean failFast;
  private final BooleanSupplier isApplicationRunning;

  /** Overrides a failure, because the application may need longer to start than Redis. */
  private volatile boolean hasSucceeded;

  /**
   * Creates a start that has not ended yet.
   *
   * @param failFast true if the application cannot start without a connection
   */
  public Startup(boolean failFast, BooleanSupplier isApplicationRunning) {
    this.failFast = failFast;
    this.isApplicationRunning = isApplicationRunning;
  }

  /** Returns the start of a client whose builder has waited for the connection. */
  public static Startup ended() {
    Startup startup = new Startup(/* failFast= */ true, () -> true);
    startup.succeed();
    return startup;
  }

  /** Returns whether leaders may work, which may use any part of the application. */
  public boolean isApplicationRunning() {
    return isApplicationRunning.getAsBoolean();
  }

  /**
   * Returns whether the application is still starting, and will fail for lack of a connection. A
   * call must then not wait for Redis, because it may run in a constructor and block that failure.
   */
  boolean isFailing() {
    return !hasSucceeded && failFast && outcome.isDone() && !isApplicationRunning();
  }

  /** Ends the start, and replaces an earlier failure. */
  public void succeed() {
    hasSucceeded = true;
    outcome.complete(null);
  }

  /** Ends the start, unless it has ended. The backend continues to connect until it is closed. */
  public void fail(Throwable failure) {
    outcome.complete(failure);
  }

  /** Runs an action when the start has ended, or now if it has. */
  public void whenEnded(Runnable action) {
    var _ = outcome.thenRun(action);
  }

  /** Waits until the start has ended, or the thread is interrupted. Keeps the interrupt status. */
  public void await() {
    if (outcome.isDone()) {
      return;
    }
    try {
      BlockingWait.get(outcome);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new AssertionError("it completes with a value", e);
    }
  }

  /**
   * Waits as {@link #await} does, and throws what a builder's {@code connect()} would.
   *
   * @throws BackendException if the client has not connected
   */
  public void requireSuccess() {
    await();
    if (!outcome.isDone()) {
      throw BackendException.transientFailure("interrupted while connecting", null);
    }
    Throwable failure = hasSucceeded ? null : outcome.join();
    if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    }
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure != null) {
      throw new IllegalStateException(failure);
    }
  }
}
