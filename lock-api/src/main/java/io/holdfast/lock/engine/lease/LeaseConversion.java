package io.holdfast.lock.engine.lease;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.runtime.Cleanup;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.BlockingWait;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.ReleaseReply;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The steps of {@link Lease#reserve}. The lease ends first, because another process may resume the
 * reservation before the reply arrives here. The first mutex is reserved last, so that a call that
 * resumes this mutex finds the others reserved.
 *
 * <p>A failed request is repeated, and frees nothing. If a mutex is lost, all are released.
 */
public final class LeaseConversion {

  private final Engine engine;
  private final Lease lease;
  private final List<LeaseHandle> parts;
  private final ReservationRequests requests;
  private final Duration time;
  private final long retryUntil;

  /** The first failure of a request. */
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /** Whether all mutexes are reserved. The first failure ends it, while the requests continue. */
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  /** Not null if the lease has ended in another way, or if the backend lacks a grant. */
  private volatile @Nullable RuntimeException loss;

  /**
   * Creates a conversion that has not started yet. Throws if the call is not valid.
   *
   * @param parts those of the lease, in the order of their names
   */
  public LeaseConversion(Lease lease, List<LeaseHandle> parts, String owner, Duration time) {
    Grant first = parts.get(0).managedLease().grant();
    List<String> names = parts.stream().map(Lease::lockName).toList();
    this.engine = first.engine();
    this.lease = lease;
    this.parts = parts;
    this.requests = new ReservationRequests(first.lock.all, first.kind(), names, owner);
    this.time = ReservationRequests.requireTime(time);
    this.retryUntil = engine.now() + first.options().retryTime().toNanos();
  }

  /** Waits for the replies. Keeps the interrupt status. */
  public void await() {
    engine.requireMayBlock(parts.get(0).lockName());
    requireReserved(BlockingWait.join(start()));
  }

  public CompletionStage<Void> toStage() {
    return engine.callbacks.stageOf(start(), this::requireReserved);
  }

  /** Returns a stage that tells whether all mutexes are reserved. */
  private CompletionStage<Boolean> start() {
    try {
      lease.ensureHeld();
    } catch (RuntimeException ended) {
      loss = ended;
      return CompletableFuture.completedStage(false);
    }
    Cleanup.PendingRelease pending = engine.cleanup.expectRelease();
    Stages.invoke(this::endAndConvert)
        .whenComplete((isReserved, thrown) -> {
          pending.end();
          Stages.complete(result, isReserved, thrown);
        });
    return result;
  }

  private CompletionStage<Boolean> endAndConvert() {
    List<LeaseHandle> ended = parts.stream().filter(LeaseHandle::endForReservation).toList();
    List<LeaseKey> grants =
        ended.stream().map(part -> part.managedLease().grant().releaseKey()).toList();
    if (ended.size() < parts.size()) {
      engine.cleanup.release(grants, /* hasLostReply= */ false);
      return CompletableFuture.completedStage(false);
    }
    List<List<LeaseKey>> batches = requests.batchesOf(grants);
    int size = batches.get(0).size();
    return Stages.allOf(
            IntStream.range(1, batches.size()).mapToObj(i -> convert(batches.get(i), i * size)))
        .thenCompose(others ->
            loss == null ? convert(batches.get(0), 0) : CompletableFuture.completedStage(null))
        .thenApply(first -> finish(grants));
  }

  /**
   * Converts one batch, and notes a failure or a loss.
   *
   * @param from the position of its first mutex
   */
  private CompletionStage<@Nullable Void> convert(List<LeaseKey> batch, int from) {
    ReservationRequests.Repeated<List<ReleaseReply>> request =
        requests.untilAnswered(
            batch, () -> requests.backend.convert(batch, requests.id, time), this::mayWaitAfter);
    return request
        .start()
        .handle((replies, thrown) -> {
          if (thrown != null) {
            failure.compareAndSet(null, Stages.unwrap(thrown));
            result.complete(false);
          } else if (request.lostReply() == null || from > 0) {
            // No call can resume a later batch, because the first one has not been sent.
            for (int i = 0; i < replies.size(); i++) {
              onReply(parts.get(from + i).managedLease(), replies.get(i));
            }
          } else if (!replies.stream().allMatch(ReleaseReply.RELEASED::equals)) {
            failure.compareAndSet(null, request.lostReply()); // It may have been resumed since.
          }
          return null;
        });
  }

  private boolean mayWaitAfter(Throwable thrown) {
    return engine.isWorthRetrying(thrown) && engine.now() - retryUntil < 0;
  }

  private void onReply(ManagedLease part, ReleaseReply reply) {
    if (reply != ReleaseReply.RELEASED) {
      boolean isGone = reply == ReleaseReply.GONE;
      part.detectLoss(isGone ? ReleaseResult.EXPIRED : ReleaseResult.NOT_OWNER);
      loss = part.lossException(Objects.requireNonNullElse(part.lossReason(), LossReason.EXPIRED));
    }
  }

  private boolean finish(List<LeaseKey> grants) {
    if (loss != null) {
      boolean hasLostReply = failure.get() != null;
      engine.cleanup.release(grants, hasLostReply);
      engine.cleanup.release(grants.stream().map(requests.id::keyOf).toList(), hasLostReply);
    }
    return loss == null && failure.get() == null;
  }

  private @Nullable Void requireReserved(boolean isReserved) {
    if (isReserved) {
      return null;
    }
    RuntimeException lost = loss;
    if (lost != null) {
      throw lost;
    }
    Throwable cause = failure.get();
    if (cause != null) {
      throw new LockUnavailableException(
          parts.get(0).lockName(), engine.backend.description(), cause);
    }
    lease.ensureHeld();
    throw new AssertionError("the lease is valid although it has ended");
  }
}
