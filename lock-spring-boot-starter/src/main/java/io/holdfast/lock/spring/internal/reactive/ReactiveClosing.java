package io.holdfast.lock.spring.internal.reactive;

import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.CallRegistry;
import io.holdfast.lock.spring.internal.call.LockRequest;
import io.holdfast.lock.spring.internal.call.SharedLease;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The leases of one application that are about to be released, and the wait of a reactive call for
 * them. Such a lease is still held, although the subscriber of its call or transaction may have
 * moved on. Without this wait, a call with a short wait time would be refused because of its own
 * predecessor.
 *
 * <p>The static methods pass an event to the instance of the lease's application. Thread-safe.
 */
final class ReactiveClosing {

  /** The time for a cancelled method to stop. After that, it counts as a method that still runs. */
  private static final Duration METHOD_WAIT = Duration.ofMillis(500);

  /** The time for a commit or rollback. A call with at least this wait time needs no other wait. */
  private static final Duration TRANSACTION_WAIT = Duration.ofSeconds(5);

  private final CallRegistry calls;
  private final LongSupplier nanoTime;

  /** The closing leases, each with the nanoTime until which calls wait. */
  private final Map<SharedLease, Long> deadlines = new ConcurrentHashMap<>();

  /** The leases that close with a transaction, and not with their call. */
  private final Set<SharedLease> kept = ConcurrentHashMap.newKeySet();

  ReactiveClosing(CallRegistry calls, LongSupplier nanoTime) {
    this.calls = calls;
    this.nanoTime = nanoTime;
  }

  static ReactiveClosing of(CallRegistry calls) {
    return calls.part(
        ReactiveClosing.class, registry -> new ReactiveClosing(registry, System::nanoTime));
  }

  /** Notes that a reactive transaction has become a user of the lease. */
  static void onKept(SharedLease lease) {
    Set<SharedLease> kept = of(lease.registry()).kept;
    kept.add(lease);
    var _ = lease.exited().thenRun(() -> kept.remove(lease));
  }

  /** Notes that the acquisition is cancelled, or that a rollback is about to cancel its call. */
  static void onCancellation(SharedLease lease) {
    mark(lease, METHOD_WAIT);
  }

  /** Notes that the subscription of a call ends. Its method may still run. */
  static void onSubscriptionEnd(CallLease call) {
    markUnlessKept(call.acquired(), METHOD_WAIT);
  }

  /** Notes that the method of a call has stopped. Its transactions may still be open. */
  static void onMethodEnd(CallLease call) {
    markUnlessKept(call.acquired(), TRANSACTION_WAIT);
  }

  /** Notes that the transaction that keeps the lease is about to commit or roll back. */
  static void onTransactionEnd(SharedLease lease) {
    mark(lease, TRANSACTION_WAIT);
  }

  private static void markUnlessKept(@Nullable SharedLease lease, Duration limit) {
    if (lease != null && !of(lease.registry()).kept.contains(lease)) {
      mark(lease, limit);
    }
  }

  private static void mark(SharedLease lease, Duration limit) {
    if (!lease.staysHeldBeyond(limit)) {
      ReactiveClosing closing = of(lease.registry());
      long deadline = closing.nanoTime.getAsLong() + limit.toNanos();
      closing.deadlines.merge(lease, deadline, (a, b) -> a - b > 0 ? a : b);
      var _ = lease.exited().thenRun(() -> closing.deadlines.remove(lease));
    }
  }

  /** Returns a future that completes when the call should begin its acquisition. It never fails. */
  CompletableFuture<?> await(LockRequest request) {
    boolean isNeeded = request.operation().options().waitTime().compareTo(TRANSACTION_WAIT) < 0;
    List<SharedLease> closing =
        isNeeded
            ? deadlines.keySet().stream().filter(each -> each.competesWith(request)).toList()
            : List.of();
    if (closing.isEmpty() || request.operation().kind() != LockKind.PERMIT) {
      return Flux.fromIterable(closing).concatMap(this::awaitExit).then().toFuture();
    }
    // The count includes this call. One release is enough for it.
    boolean needsRelease = calls.countCompeting(request) > request.operation().permits();
    return Flux.fromIterable(needsRelease ? closing : List.of())
        .flatMap(lease -> awaitExit(lease).thenReturn(lease))
        .any(lease -> lease.exited().isDone())
        .toFuture();
  }

  /** Reads the deadline again when it has passed, because it may have been extended. */
  private Mono<Void> awaitExit(SharedLease lease) {
    long now = nanoTime.getAsLong();
    long restNanos = deadlines.getOrDefault(lease, now) - now;
    return restNanos <= 0
        ? Mono.empty()
        : Mono.fromFuture(lease.exited(), /* suppressCancel= */ true)
            .timeout(Duration.ofNanos(restNanos), Mono.defer(() -> awaitExit(lease)));
  }
}
