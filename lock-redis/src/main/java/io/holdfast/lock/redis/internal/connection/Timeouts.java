package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Timeouts for stages. Those of {@code CompletableFuture} start a thread that the JDK never ends,
 * and that keeps the class loader of the application that was the first to use one.
 */
public final class Timeouts {

  private Timeouts() {}

  /**
   * Returns a copy of the stage, which is passed to the action if it has not completed in time.
   *
   * @param onTimeout has to complete the copy
   */
  public static <T> CompletableFuture<T> copy(
      CompletionStage<T> stage,
      TimeSource time,
      Duration timeout,
      Consumer<CompletableFuture<T>> onTimeout) {
    CompletableFuture<T> copy = stage.toCompletableFuture().copy();
    TimeSource.Cancellable timer = time.schedule(timeout, () -> onTimeout.accept(copy));
    CompletionStage<T> _ = copy.whenComplete((result, failure) -> timer.cancel());
    return copy;
  }
}
