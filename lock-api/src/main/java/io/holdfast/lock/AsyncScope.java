package io.holdfast.lock;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs asynchronous work while a lease is held: acquires, works and releases without blocking a
 * thread.
 */
final class AsyncScope<T> {

  private final Function<? super Lease, ? extends CompletionStage<T>> work;
  private final CompletableFuture<T> result = new CompletableFuture<>();

  private AsyncScope(Function<? super Lease, ? extends CompletionStage<T>> work) {
    this.work = work;
  }

  static <T> CompletionStage<T> run(
      DistributedLock lock, Function<? super Lease, ? extends CompletionStage<T>> work) {
    AsyncScope<T> scope = new AsyncScope<>(work);
    CompletableFuture<Lease> acquisition = lock.acquireAsync().toCompletableFuture();
    CompletionStage<T> result = scope.result;
    result.whenComplete((value, failure) -> acquisition.cancel(false));
    CompletionStage<Lease> granted = acquisition;
    granted.whenComplete(scope::acquired);
    return result;
  }

  private void acquired(@Nullable Lease lease, @Nullable Throwable failure) {
    if (lease == null) {
      result.completeExceptionally(failure);
    } else if (result.isDone()) {
      lease.releaseAsync(); // Cancelled just before the grant: do not start the work.
    } else {
      begin(lease).whenComplete((value, thrown) -> released(lease, value, thrown));
    }
  }

  private CompletionStage<T> begin(Lease lease) {
    try {
      return Objects.requireNonNull(work.apply(lease), "the work returned null, not a stage");
    } catch (Throwable e) { // Also errors: the caller waits for the result.
      return CompletableFuture.failedStage(e);
    }
  }

  /**
   * Completes the result after the release, so that code that depends on it finds the lock free.
   */
  private void released(Lease lease, @Nullable T value, @Nullable Throwable failure) {
    lease
        .releaseAsync()
        .thenAccept(released -> {
          Throwable cause = failure != null ? failure : LeaseScope.lossOf(lease, released);
          if (cause == null) {
            result.complete(value);
          } else {
            result.completeExceptionally(cause);
          }
        });
  }
}
