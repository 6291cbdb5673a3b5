package io.holdfast.lock.spring.internal.call;

import io.holdfast.lock.spring.LockKind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The wait of a reactive call for leases that are {@linkplain SharedLease#markClosing closing}.
 * Such a lease is still held, although the subscriber of its call or transaction may have moved on.
 * Without this wait, a call with a short wait time would be refused because of its own predecessor.
 */
final class ReactiveClosing {

  /** The time for a cancelled method to stop. After that, it counts as a method that still runs. */
  static final Duration METHOD_WAIT = Duration.ofMillis(500);

  /** The time for a commit or rollback. A call with at least this wait time needs no other wait. */
  static final Duration TRANSACTION_WAIT = Duration.ofSeconds(5);

  private ReactiveClosing() {}

  /** Returns a future that completes when the call should begin its acquisition. It never fails. */
  static CompletableFuture<?> await(CallRegistry calls, LockRequest request) {
    boolean isNeeded = request.operation().options().waitTime().compareTo(TRANSACTION_WAIT) < 0;
    List<SharedLease> closing =
        isNeeded
            ? calls.closing.keySet().stream().filter(each -> each.competesWith(request)).toList()
            : List.of();
    if (closing.isEmpty() || request.operation().kind() != LockKind.PERMIT) {
      return Flux.fromIterable(closing).concatMap(lease -> await(calls, lease)).then().toFuture();
    }
    // The count includes this call. One release is enough for it.
    boolean needsRelease = calls.countCompeting(request) > request.operation().permits();
    return Flux.fromIterable(needsRelease ? closing : List.of())
        .flatMap(lease -> await(calls, lease).thenReturn(lease))
        .any(lease -> lease.exited().isDone())
        .toFuture();
  }

  /** Reads the deadline again when it has passed, because it may have been extended. */
  private static Mono<Void> await(CallRegistry calls, SharedLease lease) {
    long now = System.nanoTime();
    long restNanos = calls.closing.getOrDefault(lease, now) - now;
    return restNanos <= 0
        ? Mono.empty()
        : Mono.fromFuture(lease.exited(), /* suppressCancel= */ true)
            .timeout(Duration.ofNanos(restNanos), Mono.defer(() -> await(calls, lease)));
  }
}
