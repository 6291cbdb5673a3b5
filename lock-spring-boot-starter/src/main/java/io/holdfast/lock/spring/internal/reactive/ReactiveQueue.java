package io.holdfast.lock.spring.internal.reactive;

import io.holdfast.lock.LockContention;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Lets the concurrent calls of one reactive transaction get their leases one after the other. The
 * transaction keeps each lease until its end, so a second request for the same lock would wait for
 * its own transaction. A call that comes later finds the lease, and reuses it.
 *
 * <p>The calls of a semaphore can all reuse one permit. So the queue also limits how many of them
 * run.
 *
 * <p>Thread-safe.
 */
final class ReactiveQueue {

  /** A call of the transaction may be slow, but it may also be waiting for the call behind it. */
  private static final Duration MIN_PERMIT_WAIT = Duration.ofSeconds(30);

  /** A failed acquisition, which began at the nanoTime {@code since}. */
  private record Refusal(
      LockOperation operation, List<String> names, long since, LockException cause) {}

  /** For each name, completes when its newest call lets the next call go on. */
  private final Map<String, CompletableFuture<?>> turns = new ConcurrentHashMap<>();

  /** For each name, the number of calls that have not ended. */
  private final Map<String, Integer> callCounts = new ConcurrentHashMap<>();

  /** The last refusal for each name, unless a later call has got a lease. */
  private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

  /** The ends of the calls that run under each semaphore. */
  private final Map<String, Set<CompletableFuture<?>>> running = new ConcurrentHashMap<>();

  /**
   * Starts the acquisition of a call after those of the earlier calls with one of its names.
   *
   * @param names those that no enclosing call holds
   * @param ended completes when the call has ended, also if it gets no lease
   */
  CompletionStage<CallLease> open(
      LockOperation operation,
      List<String> names,
      CompletableFuture<?> ended,
      Supplier<CompletionStage<CallLease>> acquisition) {
    if (names.isEmpty()) {
      return acquisition.get();
    }
    long createdAt = System.nanoTime();
    CompletableFuture<@Nullable Void> turn = new CompletableFuture<>();
    CompletableFuture<?> ready = enqueue(names, turn);
    // Otherwise a long queue, or a chain of calls that make each other, would run on one stack.
    Executor executor = count(names, ended) ? Runnable::run : new ReactiveExecutor(operation);
    if (operation.kind() == LockKind.PERMIT) {
      // Calls that begin together each take a permit, so the next call need not wait for this one.
      ready = ready.thenCompose(any -> awaitPermit(operation, names.get(0), ended));
      var _ = ready.whenCompleteAsync((any, failure) -> endTurn(names, turn), executor);
    }
    return ready
        .thenComposeAsync(any -> acquire(operation, names, createdAt, acquisition), executor)
        .whenComplete((lease, failure) -> endTurn(names, turn));
  }

  /** Synchronized, so that calls with several names have the same order for each of them. */
  private synchronized CompletableFuture<?> enqueue(List<String> names, CompletableFuture<?> turn) {
    List<CompletableFuture<?>> earlier = new ArrayList<>(1);
    for (String name : names) {
      CompletableFuture<?> before = turns.put(name, turn);
      if (before != null) {
        earlier.add(before);
      }
    }
    return CompletableFuture.allOf(earlier.toArray(CompletableFuture<?>[]::new));
  }

  private void endTurn(List<String> names, CompletableFuture<@Nullable Void> turn) {
    names.forEach(name -> turns.remove(name, turn));
    turn.complete(null);
  }

  /** Counts a call until it has ended. Returns whether it is the only one for its names. */
  private boolean count(List<String> names, CompletableFuture<?> ended) {
    boolean isAlone = true;
    for (String name : names) {
      isAlone &= callCounts.merge(name, 1, Integer::sum) == 1;
    }
    var _ =
        ended.thenRun(() ->
            names.forEach(
                name -> callCounts.computeIfPresent(name, (any, n) -> n == 1 ? null : n - 1)));
    return isAlone;
  }

  /**
   * Starts the acquisition, unless an equal one has begun and failed while this call was waiting.
   * Otherwise the wait times of all calls in the queue would add up.
   */
  private CompletionStage<CallLease> acquire(
      LockOperation operation,
      List<String> names,
      long createdAt,
      Supplier<CompletionStage<CallLease>> acquisition) {
    Refusal last = refusals.get(names.get(0));
    if (last != null
        && last.since() - createdAt > 0
        && last.operation().equals(operation)
        && last.names().equals(names)) {
      return CompletableFuture.failedStage(last.cause());
    }
    long since = System.nanoTime();
    return acquisition
        .get()
        .whenComplete((lease, failure) -> {
          if (failure == null) {
            names.forEach(refusals::remove);
          } else if (Stages.unwrap(failure) instanceof LockException cause) {
            refusals.put(names.get(0), new Refusal(operation, names, since, cause));
          }
        });
  }

  /** Only the first call in the queue of the name runs this method. */
  private CompletionStage<@Nullable Void> awaitPermit(
      LockOperation operation, String name, CompletableFuture<?> ended) {
    Set<CompletableFuture<?>> calls =
        running.computeIfAbsent(name, any -> ConcurrentHashMap.newKeySet());
    calls.removeIf(CompletableFuture::isDone);
    if (calls.size() < operation.permits()) {
      calls.add(ended);
      return CompletableFuture.completedStage(null);
    }
    Duration limit = Collections.max(List.of(operation.options().waitTime(), MIN_PERMIT_WAIT));
    return Mono.fromFuture(CompletableFuture.anyOf(calls.toArray(CompletableFuture<?>[]::new)))
        .timeout(limit, Mono.error(() -> timeout(name, limit)))
        .toFuture()
        .thenCompose(any -> awaitPermit(operation, name, ended));
  }

  private static LockTimeoutException timeout(String name, Duration limit) {
    return new LockTimeoutException(
        new LockTimeoutException(name, limit, LockContention.UNKNOWN, ""),
        "Calls of the same transaction use all permits, and may be waiting for this call. Collect"
            + " a locked Flux or Flow before the next call.");
  }
}
