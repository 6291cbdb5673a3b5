package io.holdfast.lock.redis.internal.admin;

import io.holdfast.lock.BackendException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** A bounded queue of asynchronous tasks, which run one at a time. Thread-safe. */
final class SerialTasks {

  static final int CAPACITY = 256;

  private final Executor threads;
  private final Semaphore space = new Semaphore(CAPACITY);
  private final AtomicReference<CompletionStage<Void>> last =
      new AtomicReference<>(CompletableFuture.completedStage(null));

  SerialTasks(Executor threads) {
    this.threads = threads;
  }

  /** Starts a task when the stages of all earlier ones are complete. Fails if the queue is full. */
  <T> CompletionStage<T> submit(Supplier<CompletionStage<T>> task) {
    if (!space.tryAcquire()) {
      return CompletableFuture.failedStage(
          BackendException.transientFailure(
              "%s lists are already waiting; try again later".formatted(CAPACITY), null));
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    return last.getAndSet(done)
        .thenComposeAsync(any -> task.get(), threads)
        .whenComplete((result, failure) -> {
          space.release();
          done.complete(null);
        });
  }
}
