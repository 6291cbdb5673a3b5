package io.holdfast.lock.engine.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Static helpers for {@link CompletionStage}. */
public final class Stages {

  private Stages() {}

  /** Completes the future with the failure if there is one, and otherwise with the value. */
  public static <T extends @Nullable Object> void complete(
      CompletableFuture<T> future, @Nullable T value, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(value);
    } else {
      future.completeExceptionally(failure);
    }
  }

  /** Returns a future that completes after all stages, and fails if any stage has failed. */
  public static CompletableFuture<Void> allOf(Stream<? extends CompletionStage<?>> stages) {
    return CompletableFuture.allOf(
        stages.map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
  }
}
