package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.spi.BlockingWait;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A pending operation that can be cancelled. Its outcome is a value, and never a failure.
 *
 * @param <O> the type of the outcome
 */
public interface PendingOperation<O> {

  /** Returns a stage that completes with the outcome. */
  CompletionStage<O> outcome();

  /** Cancels the operation, and releases what it has already acquired. */
  void cancel();

  default boolean isDone() {
    return outcome().toCompletableFuture().isDone();
  }

  /** Throws if the thread is interrupted. Waiting for an outcome that is there would not. */
  static void throwIfInterrupted() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /**
   * Returns the same operation with a further step, which may replace the outcome.
   *
   * @param step gets the outcome, and has to complete the future. If it throws, the outcome stays
   */
  default PendingOperation<O> then(BiConsumer<O, CompletableFuture<O>> step) {
    PendingOperation<O> first = this;
    CompletableFuture<O> last = new CompletableFuture<>();
    first
        .outcome()
        .thenAccept(outcome -> {
          try {
            step.accept(outcome, last);
          } catch (Throwable e) {
            last.complete(outcome);
          }
        });

    return new PendingOperation<>() {
      @Override
      public CompletionStage<O> outcome() {
        return last;
      }

      @Override
      public void cancel() {
        first.cancel();
      }

      @Override
      public boolean isDone() {
        return first.isDone();
      }
    };
  }

  /** Waits for the outcome. An interrupt cancels the operation, and so does any other failure. */
  default O await() throws InterruptedException {
    try {
      return BlockingWait.get(outcome());
    } catch (ExecutionException e) {
      throw new AssertionError("an outcome is a value", e);
    } catch (InterruptedException | RuntimeException | Error e) {
      cancel();
      throw e;
    }
  }

  /** Waits for the outcome. Keeps the interrupt status. */
  default O awaitUninterruptibly() {
    try {
      return BlockingWait.join(outcome());
    } catch (RuntimeException | Error e) {
      cancel();
      throw e;
    }
  }

  /**
   * Returns a stage that completes on a callback thread. If the caller completes its future first,
   * for example by cancellation or a timeout, the operation is cancelled, and releases what it has
   * acquired.
   */
  default <T> CompletionStage<T> toStage(Callbacks callbacks, Function<O, T> result) {
    CompletableFuture<T> future = new CompletableFuture<>();
    CompletionStage<T> stage = future;
    // Not whenComplete, which would create another exception with a stack trace for each failure.
    stage.handle((value, failure) -> {
      if (failure != null || !isDone()) {
        cancel();
      }
      return value;
    });
    callbacks.relay(outcome(), result, future, this::cancel);

    return stage;
  }
}
