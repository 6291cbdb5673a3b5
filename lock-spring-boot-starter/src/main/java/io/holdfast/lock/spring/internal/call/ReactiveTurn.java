package io.holdfast.lock.spring.internal.call;

import io.holdfast.lock.spring.internal.method.LockOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The place of one reactive call among the calls of its transaction. These calls share their
 * leases, so Redis cannot keep them apart. Instead, each call waits for the earlier calls with one
 * of its lock names. If either lock is exclusive, it waits until the earlier call has ended.
 * Otherwise it waits only until the earlier call has acquired the lease that both can share.
 *
 * <p>This wait never refuses a call. So two calls that wait for each other overlap, with a warning:
 *
 * <pre>
 * the running call                           the waiting call starts
 * waits for a call that encloses the other   at once
 *   (two locks, nested in opposite order)
 * is a Flux without demand, whose subscriber at once if it is a new call of another method, as
 *   may be waiting for the other call          with concatMap; otherwise at the next check
 * waits in any other way, or is just slow    at the last check
 * </pre>
 *
 * <p>Thread-safe.
 */
final class ReactiveTurn {

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final int CHECKS = 30;

  /** The lease of the call. A cancellation of the call cancels this future. */
  final CompletableFuture<CallLease> opened = new CompletableFuture<>();

  /** Completes at the end of the acquisition, also if that has failed or was cancelled. */
  final CompletableFuture<@Nullable Void> started = new CompletableFuture<>();

  /** Completes when the next call may use the lock, and never before {@link #started}. */
  final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

  /** The number of values that the subscriber of a Flux has requested, and has received. */
  final AtomicLong requested = new AtomicLong();

  final AtomicLong emitted = new AtomicLong();

  private final Collection<ReactiveTurn> successors = new ConcurrentLinkedQueue<>();
  private final LockOperation operation;
  private final @Nullable ReactiveTurn outer;

  /** The names for which the call is in the queue. Guarded by the queue, as is the next field. */
  private Set<String> names = Set.of();

  /** The earlier calls for which this call does not wait. */
  private final List<ReactiveTurn> skipped = new ArrayList<>();

  ReactiveTurn(LockOperation operation, @Nullable ReactiveTurn outer) {
    this.operation = operation;
    this.outer = outer;
  }

  /**
   * Adds the call to the queue until it has ended.
   *
   * @param queue the calls of the transaction, newest first; a concurrent collection
   * @return completes when the call may acquire or share its locks
   */
  CompletableFuture<?> enqueue(
      Deque<ReactiveTurn> queue, Set<String> lockNames, Runnable warnOfOverlap) {
    List<ReactiveTurn> earlier = new ArrayList<>();
    synchronized (queue) {
      names = lockNames;
      Set<ReactiveTurn> blocked = blockedCalls();
      for (ReactiveTurn other : queue) {
        if (!Collections.disjoint(names, other.names)) {
          (blocked.contains(other) ? skipped : earlier).add(other);
          if (!blocked.contains(other) && other.waitsForAllThatDelay(this)) {
            break;
          }
        }
      }
      earlier.forEach(other -> other.successors.add(this));
      queue.addFirst(this);
    }
    var unused = ended.thenRun(() -> queue.removeLastOccurrence(this));
    if (skipped.stream().anyMatch(other -> other.started.isDone() && excludes(other))) {
      warnOfOverlap.run();
    }
    return CompletableFuture.allOf(
        earlier.stream()
            .map(other -> excludes(other) ? awaitEnd(other, warnOfOverlap) : other.started)
            .toArray(CompletableFuture[]::new));
  }

  /** Returns the calls that cannot end before this call, so that it must not wait for them. */
  private Set<ReactiveTurn> blockedCalls() {
    Set<ReactiveTurn> blocked = new HashSet<>();
    Deque<ReactiveTurn> found = new ArrayDeque<>(List.of(this));
    for (ReactiveTurn each = found.poll(); each != null; each = found.poll()) {
      if (blocked.add(each)) {
        each.successors.stream().filter(next -> !next.started.isDone()).forEach(found::add);
        if (each.outer != null && !each.opened.isCancelled()) {
          found.add(each.outer);
        }
      }
    }
    return blocked;
  }

  /** Spares a later call the rest of the queue. Otherwise n calls would need n * n futures. */
  private boolean waitsForAllThatDelay(ReactiveTurn later) {
    return skipped.isEmpty()
        && names.containsAll(later.names)
        && (operation.isExclusive() || !later.operation.isExclusive());
  }

  private boolean excludes(ReactiveTurn other) {
    return operation.isExclusive() || other.operation.isExclusive();
  }

  private CompletableFuture<?> awaitEnd(ReactiveTurn other, Runnable warnOfOverlap) {
    boolean isOfSubscriber = other.hasNoDemand() && !other.operation.equals(operation);
    Mono.fromFuture(other.started, /* suppressCancel= */ true)
        .thenMany(isOfSubscriber ? Flux.<Long>empty() : Flux.interval(CHECK_INTERVAL).take(CHECKS))
        .takeUntilOther(Mono.fromFuture(other.ended, /* suppressCancel= */ true))
        .any(check -> other.hasNoDemand())
        .filter(any -> other.ended.complete(null))
        .subscribe(any -> warnOfOverlap.run());
    return other.ended;
  }

  private boolean hasNoDemand() {
    return emitted.get() > 0 && emitted.get() == requested.get();
  }
}
