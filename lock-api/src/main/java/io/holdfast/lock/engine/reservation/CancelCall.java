package io.holdfast.lock.engine.reservation;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.lease.ReservationRequests;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.ReservationBackend.State;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The steps of {@link io.holdfast.lock.DistributedLock#cancelReservation}. The call reads the keys
 * of the owner's reservations, and releases exactly those. A request that compared only the owner
 * could free a later reservation:
 *
 * <pre>
 * cancellation   is sent   times out                    arrives
 * next call                            reserves again
 * </pre>
 *
 * <p>The releases need no order, because a release refuses no other call.
 */
public final class CancelCall extends StatusCall {

  public CancelCall(ReservationRequests requests, LockOptions options) {
    super(requests, options);
  }

  @Override
  CompletionStage<?> sendRequests() {
    return super.sendRequests().thenCompose(done -> isStopped() ? DONE : releaseOwned());
  }

  /** Not for a call that has stopped, because its last reads may have run after its end. */
  private CompletionStage<Void> releaseOwned() {
    List<LeaseKey> keys = owned.stream().map(State.Owned::key).toList();
    return Stages.allOf(requests.batchesOf(keys).stream().map(Batch::new).map(this::release));
  }

  /** A release that is not confirmed continues in the background, like that of a lease. */
  private CompletionStage<Void> release(Batch batch) {
    return send(
            batch,
            () ->
                Stages.allOf(engine.backend.releaseAll(batch.keys).stream()).thenApply(all -> true))
        .thenAccept(isConfirmed -> {
          if (isConfirmed == null) {
            engine.cleanup.release(batch.keys, batch.isChanged);
          }
        });
  }
}
