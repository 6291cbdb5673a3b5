package io.holdfast.lock.spring.internal.reactive;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.CallLocker;
import io.holdfast.lock.spring.internal.call.CallRegistry;
import io.holdfast.lock.spring.internal.call.LockRequest;
import io.holdfast.lock.spring.internal.call.SharedLease;
import io.holdfast.lock.spring.internal.call.Transactions;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Acquires the locks of reactive calls, by the rules of {@link CallLocker}. Thread-safe. */
public final class ReactiveLocker {

  private final CallLocker locker;
  private final CallRegistry calls;

  public ReactiveLocker(CallLocker locker, CallRegistry calls) {
    this.locker = locker;
    this.calls = calls;
  }

  /**
   * Does the same as {@link CallLocker#open} without blocking.
   *
   * @param transactions the transactions of the thread or reactive context
   * @param needed its cancellation gives up the acquisition. The result may still be a lease
   */
  CompletionStage<CallLease> open(
      LockOperation operation,
      List<String> names,
      @Nullable CallLease outer,
      Transactions transactions,
      CompletionStage<?> needed) {
    List<SharedLease> held = CallLocker.heldAround(outer, transactions.kept(names));
    boolean isNested = outer != null || transactions.keepsAny();
    LockRequest request = locker.request(operation, names, isNested);
    List<SharedLease> leases = new ArrayList<>(1);
    try {
      List<String> missing = CallLocker.join(request, held, leases);
      SharedLease.Scope scope = locker.admit(request, missing, leases, outer, transactions);
      CompletionStage<CallLease> opened =
          missing.isEmpty()
              ? CompletableFuture.completedStage(
                  new CallLease(operation, names, leases, null, outer))
              : acquire(request.forNames(missing), isNested, transactions, needed)
                  .thenApply(acquired -> {
                    leases.add(acquired);
                    acquired.holdFor(scope, transactions);
                    return new CallLease(operation, names, leases, acquired, outer);
                  });
      return opened
          .thenCompose(this::start)
          .exceptionallyCompose(failure -> {
            SharedLease.leaveAll(leases);
            Throwable cause = Stages.unwrap(failure);
            return CompletableFuture.failedStage(
                cause instanceof LockTimeoutException timeout
                    ? CallLocker.explained(
                        timeout, CallLocker.heldAround(outer, transactions.kept()))
                    : cause);
          });
    } catch (Throwable e) {
      SharedLease.leaveAll(leases);
      throw e;
    }
  }

  /** Waits for a cancelled call that is still ending, because the caller cannot wait for it. */
  private CompletionStage<CallLease> start(CallLease call) {
    CompletionStage<?> closing = call.closingSibling();
    if (closing != null) {
      return closing.thenComposeAsync(any -> start(call), new ReactiveExecutor(call.operation()));
    }
    locker.start(call);
    return CompletableFuture.completedStage(call);
  }

  /** Acquires the lease, and gives up once {@code needed} is cancelled. */
  private CompletionStage<SharedLease> acquire(
      LockRequest request, boolean isNested, Transactions transactions, CompletionStage<?> needed) {
    SharedLease shared = calls.enter(request, isNested);
    transactions.onAcquisition(shared);
    // The lock may be granted despite a cancellation, so the caller's next call must wait for it.
    needed.exceptionally(cancellation -> {
      ReactiveClosing.onCancellation(shared);
      return null;
    });
    CompletableFuture<?> closed = ReactiveClosing.of(calls).await(request);
    return CompletableFuture.anyOf(needed.toCompletableFuture(), closed)
        .thenCompose(any -> releaseFailedCall(request))
        .thenCompose(released -> acquireWhile(needed.toCompletableFuture(), shared))
        .handle((lease, failure) -> {
          if (failure == null) {
            return shared.granted(lease);
          }
          shared.exit();
          throw new CompletionException(Stages.unwrap(failure));
        });
  }

  /**
   * A cancelled acquisition releases a late grant in the background, where the caller's next call
   * cannot wait for it. So an acquisition without a wait time runs to its end.
   */
  private static CompletionStage<Lease> acquireWhile(
      CompletableFuture<?> needed, SharedLease shared) {
    CompletableFuture<Lease> acquisition = shared.acquireAsync();
    if (!shared.request().operation().options().waitTime().isZero()) {
      var _ = needed.handle((any, failure) -> acquisition.cancel(false));
      return acquisition;
    }
    return acquisition.thenCompose(lease ->
        needed.isCancelled()
            ? lease
                .releaseAsync()
                .thenCompose(any -> CompletableFuture.failedStage(new CancellationException()))
            : CompletableFuture.completedStage(lease));
  }

  private CompletionStage<?> releaseFailedCall(LockRequest repetition) {
    Lease left = calls.failedCalls().take(repetition);
    return left == null ? CompletableFuture.completedStage(null) : left.releaseAsync();
  }
}
