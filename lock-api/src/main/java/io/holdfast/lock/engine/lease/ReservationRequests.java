package io.holdfast.lock.engine.lease;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.runtime.Cleanup;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.RetryingRequest;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.ReservationBackend;
import io.holdfast.lock.spi.ReservationId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What the calls for the reservations of one lock have in common. Immutable. */
public final class ReservationRequests {

  public final ReservationBackend backend;
  public final ReservationId id;
  public final NamedLocks locks;
  public final List<String> lockNames;
  private final Engine engine;

  /**
   * Checks a call before it changes anything.
   *
   * @param lockNames sorted
   * @throws UnsupportedOperationException if the kind of lock or the backend has no reservations
   * @throws IllegalArgumentException if the owner is blank
   */
  public ReservationRequests(
      NamedLocks locks, LockKind kind, List<String> lockNames, String owner) {
    this.locks = locks;
    this.engine = locks.engine;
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
    this.lockNames = lockNames;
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
   * Creates a request that replaces grants without a lease by a reservation. It is repeated until
   * it has a reply, or until the grants have expired. Closing the client waits for it.
   *
   * @param keepsWaiting receives each failure, and tells whether the caller awaits the next attempt
   */
  public <T> Repeated<T> untilAnswered(
      List<LeaseKey> grants,
      Supplier<CompletionStage<T>> request,
      Predicate<Throwable> keepsWaiting) {
    long leaseNanos =
        grants.stream().mapToLong(key -> key.leaseTime().toNanos()).max().orElseThrow();
    return new Repeated<>(
        request, keepsWaiting, engine.now() + engine.replyLimitNanos() + leaseNanos);
  }

  /** A request that continues in the background when its caller no longer waits. */
  public final class Repeated<T> extends RetryingRequest<T> {

    private final Predicate<Throwable> keepsWaiting;
    private final CompletableFuture<T> answer = new CompletableFuture<>();
    private final Consumer<Outcome> onClose = this::onClosed;

    private Repeated(
        Supplier<CompletionStage<T>> request, Predicate<Throwable> keepsWaiting, long expiresAt) {
      super(engine, engine.groupLimiter(lockNames.size()), expiresAt, request);
      this.keepsWaiting = keepsWaiting;
    }

    /** Returns the reply, or the first failure after which the caller does not wait. */
    public CompletionStage<T> start() {
      Cleanup.PendingRelease pending = engine.cleanup.expectRelease();
      result()
          .whenComplete((reply, thrown) -> {
            Stages.complete(answer, reply, thrown);
            pending.end();
          });
      // A caller waits for the first attempt, so only a large lock queues that attempt.
      if (lockNames.size() > Engine.SMALL_CALL) {
        failAtClose();
        send();
      } else {
        sendNow();
      }
      return answer;
    }

    @Override
    protected boolean mayRetry(Throwable failure) {
      if (!keepsWaiting.test(failure)) {
        answer.completeExceptionally(failure);
      }
      failAtClose();
      return true;
    }

    /** Called before the request waits for a timer, because a closed client has none. */
    private void failAtClose() {
      if (locks.callsOutsideQueues.add(onClose)) {
        var _ = answer.whenComplete((reply, thrown) -> locks.callsOutsideQueues.remove(onClose));
      }
      if (engine.closed) {
        onClosed(new Outcome.Closed());
      }
    }

    private void onClosed(Outcome how) {
      answer.completeExceptionally(
          BackendException.transientFailure("the lock client was closed", null));
    }
  }
}
