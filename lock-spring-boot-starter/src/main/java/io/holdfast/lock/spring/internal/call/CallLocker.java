package io.holdfast.lock.spring.internal.call;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.locks.Holders;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.BackendException;
import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acquires the locks of calls, with or without blocking. A call shares the leases that enclosing
 * calls and the active transaction hold, and acquires only the missing ones.
 */
public final class CallLocker {

  private static final Logger LOG = LoggerFactory.getLogger(CallLocker.class);

  private static final String OVERLAP =
      "{} starts while another call of its transaction still uses the same lock, because that call"
          + " may be waiting for it. If both change the same data, an update can be lost. Nest"
          + " locks in the same order everywhere, and collect a locked Flux before the next call";

  private final Set<LockedMethod> overlapping = ConcurrentHashMap.newKeySet();
  private final Function<String, LockClient> clients;
  private final CallRegistry calls;
  private final TransactionPolicy transactionPolicy;

  /**
   * Creates the locker of one application.
   *
   * @param clients finds a client by its bean name, which is empty for the application's only
   *     client; called for each call
   * @param calls the registry of active calls
   * @param transactionPolicy for calls inside an active transaction
   */
  public CallLocker(
      Function<String, LockClient> clients,
      CallRegistry calls,
      TransactionPolicy transactionPolicy) {
    this.clients = clients;
    this.calls = calls;
    this.transactionPolicy = transactionPolicy;
  }

  /**
   * Acquires the lease of a call, and blocks until it is held. The caller closes it.
   *
   * @param names the locks that the call needs
   * @param outer the innermost enclosing locked call
   * @param transactions the transactions of the thread
   */
  public CallLease open(
      LockOperation operation,
      List<String> names,
      @Nullable CallLease outer,
      Transactions transactions)
      throws InterruptedException {
    List<SharedLease> held = heldAround(outer, transactions.kept(names));
    boolean isNested = outer != null || transactions.keepsAny();
    LockRequest request = request(operation, names, isNested);
    List<SharedLease> leases = new ArrayList<>(1);
    SharedLease acquired = null;
    try {
      List<String> missing = join(request, held, leases);
      if (!missing.isEmpty()) {
        transactionPolicy.check(operation.method(), transactions);
        acquired = acquire(request.forNames(missing), isNested, transactions);
        leases.add(acquired);
        transactionPolicy.acquired(acquired, transactions);
      }
      return new CallLease(operation, names, leases, acquired, outer);
    } catch (LockTimeoutException e) {
      leases.forEach(SharedLease::leave);
      throw explained(e, heldAround(outer, transactions.kept()));
    } catch (Throwable e) {
      leases.forEach(SharedLease::leave);
      throw e;
    }
  }

  /** Returns the leases that a call can share, innermost first. */
  private static List<SharedLease> heldAround(@Nullable CallLease outer, List<SharedLease> kept) {
    if (outer == null) {
      return kept;
    }
    List<SharedLease> held = new ArrayList<>();
    for (CallLease call = outer; call != null; call = call.outer()) {
      held.addAll(call.leases());
    }
    held.addAll(kept);
    return held;
  }

  private SharedLease acquire(LockRequest request, boolean isNested, Transactions transactions)
      throws InterruptedException {
    SharedLease shared = calls.enter(request, isNested);
    try {
      Lease left = calls.failedCalls().take(request);
      if (left != null) {
        left.release();
      }
      transactions.acquire(shared);
      return shared;
    } catch (Throwable e) {
      shared.exit();
      throw e;
    }
  }

  /**
   * Does the same as {@link #open} without blocking.
   *
   * @param transactions the transactions of the thread or reactive context
   * @param needed its cancellation gives up the acquisition. The result may still be a lease
   */
  CompletionStage<CallLease> openAsync(
      LockOperation operation,
      List<String> names,
      @Nullable CallLease outer,
      Transactions transactions,
      CompletionStage<?> needed) {
    List<SharedLease> held = heldAround(outer, transactions.kept(names));
    boolean isNested = outer != null || transactions.keepsAny();
    LockRequest request = request(operation, names, isNested);
    List<SharedLease> leases = new ArrayList<>(1);
    try {
      List<String> missing = join(request, held, leases);
      if (missing.isEmpty()) {
        return CompletableFuture.completedStage(
            new CallLease(operation, names, leases, null, outer));
      }
      transactionPolicy.check(operation.method(), transactions);
      return acquireAsync(request.forNames(missing), isNested, transactions, needed)
          .thenApply(
              acquired -> {
                leases.add(acquired);
                transactionPolicy.acquired(acquired, transactions);
                return new CallLease(operation, names, leases, acquired, outer);
              })
          .exceptionallyCompose(
              failure -> {
                SharedLease.leaveAll(leases);
                Throwable cause = Engine.unwrap(failure);
                return CompletableFuture.failedStage(
                    cause instanceof LockTimeoutException timeout
                        ? explained(timeout, heldAround(outer, transactions.kept()))
                        : cause);
              });
    } catch (Throwable e) {
      SharedLease.leaveAll(leases);
      throw e;
    }
  }

  /** Acquires the lease, and gives up once {@code needed} is cancelled. */
  private CompletionStage<SharedLease> acquireAsync(
      LockRequest request, boolean isNested, Transactions transactions, CompletionStage<?> needed) {
    SharedLease shared = calls.enter(request, isNested);
    transactions.onAcquisition(shared);
    // The lock may be granted despite a cancellation, so the caller's next call must wait for it.
    needed.exceptionally(
        cancellation -> {
          shared.markClosing(ReactiveClosing.METHOD_WAIT);
          return null;
        });
    CompletableFuture<?> closed = ReactiveClosing.await(calls, request);
    return CompletableFuture.anyOf(needed.toCompletableFuture(), closed)
        .thenCompose(any -> releaseFailedCall(request))
        .thenCompose(released -> acquireWhile(needed.toCompletableFuture(), shared))
        .handle(
            (lease, failure) -> {
              if (failure == null) {
                return shared.granted(lease);
              }
              shared.exit();
              throw new CompletionException(Engine.unwrap(failure));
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
      var unused = needed.handle((any, failure) -> acquisition.cancel(false));
      return acquisition;
    }
    return acquisition.thenCompose(
        lease ->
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

  /** Warns, once for each method, that a call does not wait for its {@link ReactiveTurn}. */
  void warnOfOverlap(LockOperation operation) {
    if (overlapping.add(operation.method())) {
      LOG.warn(OVERLAP, operation.method());
    }
  }

  /**
   * Returns the client of a method.
   *
   * @throws LockUnavailableException if it is not connected, or the application has been stopped
   */
  public LockClient client(LockOperation operation, String name) {
    return request(operation, List.of(name), /* isNested= */ false).client();
  }

  /** Returns whether the application has begun to stop, so that calls must not wait. */
  public boolean isStopping() {
    return calls.isStopping();
  }

  private LockRequest request(LockOperation operation, List<String> names, boolean isNested) {
    if (!isNested) {
      calls.requireOpen(names.get(0));
    }
    try {
      return new LockRequest(clients.apply(operation.client()), operation, names);
    } catch (BackendException e) {
      throw new LockUnavailableException(names.get(0), "Redis", e);
    }
  }

  /** Joins the leases that cover some of the names, and returns the other names. */
  private static List<String> join(
      LockRequest request, List<SharedLease> held, List<SharedLease> joined) {
    if (held.isEmpty()) {
      return request.names();
    }
    List<String> missing = new ArrayList<>();
    for (String name : request.names()) {
      if (!joinOne(request, name, held, joined)) {
        missing.add(name);
      }
    }
    return missing;
  }

  private static boolean joinOne(
      LockRequest request, String name, List<SharedLease> held, List<SharedLease> joined) {
    for (SharedLease lease : held) {
      if (lease.covers(request, name)) {
        if (joined.contains(lease)) {
          return true;
        }
        if (lease.join()) {
          joined.add(lease);
          return true;
        }
      }
    }
    if (held.stream().anyMatch(lease -> lease.excludes(request, name))) {
      throw new IllegalStateException(
          "%s would deadlock: it needs the write lock of '%s', and an enclosing call holds the"
                  .formatted(request.operation().method(), name)
              + " read lock. Acquire the write lock in the outer method");
    }
    return false;
  }

  /**
   * Explains a possible deadlock, unless the holder has replied: then the exception says already
   * whether the holder waits for this caller.
   */
  private static LockTimeoutException explained(
      LockTimeoutException timeout, List<SharedLease> held) {
    if (held.isEmpty() || timeout.heldFor() != null || !timeout.deadlock().isEmpty()) {
      return timeout;
    }
    List<String> names =
        held.stream().flatMap(lease -> lease.request().names().stream()).distinct().toList();
    return new LockTimeoutException(
        timeout,
        ("This thread or transaction already holds %s. If the other holder waits for one of"
                + " these, this is a deadlock: acquire locks in the same order everywhere, or all"
                + " of them together, as several keys of one @DistributedLock.")
            .formatted(Holders.summary(names)));
  }
}
