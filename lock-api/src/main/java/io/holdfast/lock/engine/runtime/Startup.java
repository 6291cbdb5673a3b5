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

  private final BooleanSupplier isApplicationRunning;

  /** Creates a start that has not ended yet. */
  public Startup(BooleanSupplier isApplicationRunning) {
    this.isApplicationRunning = isApplicationRunning;
  }

  /** Returns the start of a client whose builder has waited for the connection. */
  public static Startup ended() {
    Startup startup = new Startup(() -> true);
    startup.succeed();
    return startup;
  }

  /** Returns whether leaders may work, which may use any part of the application. */
  public boolean isApplicationRunning() {
    return isApplicationRunning.getAsBoolean();
  }

  /** Ends the start, unless it has ended. */
  public void succeed() {
    outcome.complete(null);
  }

  /** Ends the start, unless it has ended. The backend continues to connect until it is closed. */
  public void fail(Throwable failure) {
    outcome.complete(failure);
  }

  /** Runs an action when the start has ended, or now if it has. */
  public void whenEnded(Runnable action) {
    var unused = outcome.thenRun(action);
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
    Throwable failure = outcome.join();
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
