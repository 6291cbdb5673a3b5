package io.holdfast.lock.engine.reservation;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.lease.Acquisition;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.NamedLock;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.lease.OwnerThread;
import io.holdfast.lock.engine.lease.ReservationRequests;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.ReservationBackend.Mode;
import io.holdfast.lock.spi.ReservationBackend.ReserveReply;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The steps of {@link io.holdfast.lock.DistributedLock#tryReserve}.
 *
 * <p>A call that fails releases only what it has created and no other call has extended. With
 * several batches, it extends nothing before it has all mutexes. Otherwise two calls of one owner
 * could both fail, and leave a mutex reserved:
 *
 * <pre>
 * call 1   creates a               finds b taken   cannot release a
 * call 2               extends a   finds b taken   has not created a
 * </pre>
 */
public final class ReserveCall extends ReservationCall {

  /** The pauses for one undecided mutex, even if slow requests have used up the time for it. */
  private static final int MIN_PAUSES = 4;

  /** The wait for the last mutex of a batch that was undecided so far. */
  private record Wait(int position, long sinceNanos, int pauses) {
    static final Wait NONE = new Wait(-1, 0, 0);

    /** Each further mutex has its own wait, because two clicks can meet at all of them. */
    Wait reach(int undecided, long nowNanos) {
      return undecided > position ? new Wait(undecided, nowNanos, 0) : this;
    }

    Wait afterPause() {
      return new Wait(position, sinceNanos, pauses + 1);
    }
  }

  private final Duration time;
  private final Queue<Batch> notExtended = new ConcurrentLinkedQueue<>();

  public ReserveCall(
      ReservationRequests requests, LockOptions options, Duration time, @Nullable Thread caller) {
    super(requests, options, caller, /* isAcquisition= */ true);
    this.time = time;
  }

  @Override
  CompletionStage<?> sendRequests() {
    if (batches.size() == 1) {
      return reserve(batches.get(0), Mode.CREATE_OR_EXTEND);
    }
    return inOrder(time, batch -> reserve(batch, Mode.CREATE))
        .thenCompose(done ->
            Stages.allOf(notExtended.stream().map(batch -> reserve(batch, Mode.CREATE_OR_EXTEND))));
  }

  private CompletionStage<Void> reserve(Batch batch, Mode mode) {
    return reserve(batch, mode, /* decided= */ 0, Wait.NONE);
  }

  /**
   * Reserves one batch, or stops the call.
   *
   * @param decided the number of mutexes that this call has tried to free. If one of them is still
   *     undecided, another call is busy with it. That may be a second click, so this call pauses
   */
  private CompletionStage<Void> reserve(Batch batch, Mode mode, int decided, Wait earlier) {
    return send(
            batch,
            () ->
                requests.backend.reserve(batch.keys, requests.id, time, mode, options.retryTime()))
        .thenCompose(reply -> {
          // Not in the switch, whose first use fails while the memory is full.
          if (reply instanceof ReserveReply.Reserved || reply instanceof ReserveReply.NotExtended) {
            batch.isChanged = true;
          }
          switch (reply) {
            case null -> {} // The call has stopped.
            case ReserveReply.Reserved _ -> {}
            case ReserveReply.NotExtended _ -> notExtended.add(batch);
            case ReserveReply.Taken _ -> stop(new Outcome.Refused(/* isContended= */ true));
            case ReserveReply.Undecided(int position) -> {
              Wait wait = earlier.reach(position, engine.now());
              if (position >= decided && !isStopped()) {
                return acquireAndRelease(batch.keys.get(position).lockName())
                    .thenCompose(done -> reserve(batch, mode, position + 1, wait));
              } else if (mayPause(wait) && !isStopped()) {
                return pause(wait.pauses())
                    .thenCompose(done -> reserve(batch, mode, 0, wait.afterPause()));
              }
              stop(new Outcome.Refused(/* isContended= */ true));
            }
          }
          return DONE;
        });
  }

  /** The other click waits for up to one request timeout for a client that retains the mutex. */
  private boolean mayPause(Wait wait) {
    return wait.pauses() < MIN_PAUSES
        || engine.now() - wait.sinceNanos() < engine.backend.requestTimeout().toNanos();
  }

  private CompletionStage<Void> pause(int earlierPauses) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    Duration delay = Duration.ofNanos(engine.backoff.retryDelay(earlierPauses));
    engine.timers.schedule(delay, () -> over.complete(null));
    return over;
  }

  /**
   * Frees a mutex that is only retained or has only dead waiters. A fixed lease neither uses nor
   * starts a retention. A refusal decides nothing, because the holder may by now be a reservation
   * of this owner.
   */
  private CompletionStage<Void> acquireAndRelease(String name) {
    LockOptions fixed = options.toBuilder().renewed(false).build();
    LeaseKey key =
        requests.id.marked(Acquisition.newKey(engine, name, LockKind.MUTEX, fixed, Duration.ZERO));
    return locks
        .acquire(key, fixed, null, OwnerThread.idOf(caller), null)
        .outcome()
        .thenCompose(how -> {
          if (how instanceof Outcome.Granted granted) {
            return ((LeaseHandle) granted.lease()).beginRelease().thenAccept(this::onReleased);
          }
          if (!(how instanceof Outcome.TimedOut)) {
            stop(how);
          } else if (isHeldByLocalRival(key)) {
            stop(new Outcome.Refused(/* isContended= */ true));
          }
          return DONE;
        });
  }

  /** Such a mutex can stay undecided, because this client refuses the call without a request. */
  private boolean isHeldByLocalRival(LeaseKey marked) {
    String mark = marked.token().substring(marked.token().indexOf('.'));
    NamedLock lock = locks.find(LockType.MUTEX, marked.lockName());
    return lock != null
        && lock.grants().stream().anyMatch(grant -> !grant.key().token().endsWith(mark));
  }

  /** Without that release, the next request would take this client for another holder. */
  private void onReleased(ReleaseResult result) {
    if (result == ReleaseResult.UNCONFIRMED) {
      stop(Outcome.Unavailable.withoutReply(engine.backend.requestTimeout()));
    }
  }

  @Override
  CompletionStage<?> undo() {
    List<LeaseKey> created =
        batches.stream()
            .filter(batch -> batch.isChanged)
            .flatMap(batch -> batch.keys.stream())
            .map(requests.id::keyOf)
            .toList();
    engine.cleanup.release(created, hasLostReply);
    return DONE;
  }
}
