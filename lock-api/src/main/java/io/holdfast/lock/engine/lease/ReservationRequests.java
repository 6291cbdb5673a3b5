package io.holdfast.lock.engine.lease;

import io.holdfast.lock.engine.runtime.Cleanup;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.ReservationBackend;
import io.holdfast.lock.spi.ReservationId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** What the calls that make or resume the reservation of one lock have in common. Immutable. */
public final class ReservationRequests {

  public final ReservationBackend backend;
  public final ReservationId id;
  private final Engine engine;
  private final int mutexCount;

  /**
   * Checks a call before it changes anything.
   *
   * @param lockNames sorted
   * @throws UnsupportedOperationException if the kind of lock or the backend has no reservations
   * @throws IllegalArgumentException if the owner is blank
   */
  public ReservationRequests(Engine engine, LockKind kind, List<String> lockNames, String owner) {
    this.id = ReservationId.of(owner, lockNames);
    if (!kind.equals(LockKind.MUTEX)) {
      throw new UnsupportedOperationException(
          ("Lock '%s' is not a mutex, so it has no reservations. Use lock(name) or"
                  + " multiLock(names)")
              .formatted(lockNames.get(0)));
    }
    String alternative =
        engine.backend.movingFrom().isPresent()
            ? "them after the move has ended"
            : "a client for a single Redis, Sentinel or a cluster";
    this.backend =
        engine
            .backend
            .reservations()
            .orElseThrow(() -> engine.unsupported("reservations", alternative));
    this.engine = engine;
    this.mutexCount = lockNames.size();
  }

  /** Returns the time of a reservation in whole milliseconds, or throws if it is out of range. */
  public static Duration requireTime(Duration time) {
    DelayedRelease.requireDelay("time", time);
    return Duration.ofMillis(time.plusNanos(999_999).toMillis());
  }

  /** Splits mutexes into batches, each of which the backend changes in one step. */
  public List<List<LeaseKey>> batchesOf(List<LeaseKey> keys) {
    int most = Math.min(engine.backend.acquisitionBatchSize(), engine.backend.renewalBatchSize());
    int size = Math.max(1, most);
    List<List<LeaseKey>> batches = new ArrayList<>();
    for (int from = 0; from < keys.size(); from += size) {
      batches.add(keys.subList(from, Math.min(keys.size(), from + size)));
    }
    return batches;
  }

  /**
   * Sends a request that replaces grants without a lease by a reservation. Repeats it until it has
   * a reply, or until the grants have expired. Closing the client waits for it.
   *
   * @return the result of the first attempt
   */
  public <T> CompletionStage<T> sendUntilAnswered(
      List<LeaseKey> grants, Supplier<CompletionStage<T>> request) {
    long leaseNanos =
        grants.stream().mapToLong(key -> key.leaseTime().toNanos()).max().orElseThrow();
    long expiresAt = engine.now() + engine.replyLimitNanos() + leaseNanos;
    return attempt(request, engine.cleanup.expectRelease(), expiresAt, /* failures= */ 0);
  }

  private <T> CompletionStage<T> attempt(
      Supplier<CompletionStage<T>> request,
      Cleanup.PendingRelease pending,
      long expiresAt,
      int failures) {
    Supplier<CompletionStage<T>> timed = () -> engine.invokeWithTimeout(request);
    // A caller waits for the first attempt, so only a large lock queues that attempt.
    CompletionStage<T> sent =
        failures == 0 && mutexCount <= Engine.SMALL_CALL
            ? Stages.invoke(timed)
            : engine.groupLimiter(mutexCount).send(timed);
    return sent.whenComplete(
        (reply, failure) -> {
          if (failure == null || engine.now() - expiresAt >= 0) {
            pending.end();
          } else {
            engine.timers.schedule(
                Duration.ofNanos(engine.backoff.retryDelay(failures)),
                () -> attempt(request, pending, expiresAt, failures + 1));
          }
        });
  }
}
