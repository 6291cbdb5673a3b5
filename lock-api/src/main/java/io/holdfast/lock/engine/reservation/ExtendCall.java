package io.holdfast.lock.engine.reservation;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.lease.ReservationRequests;
import io.holdfast.lock.spi.ReservationBackend.Mode;
import io.holdfast.lock.spi.ReservationBackend.ReserveReply;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * The steps of {@link io.holdfast.lock.DistributedLock#tryExtendReservation}. A call that fails
 * undoes nothing, because another call of the owner may rely on the longer time.
 */
public final class ExtendCall extends ReservationCall {

  private final Duration time;

  public ExtendCall(ReservationRequests requests, LockOptions options, Duration time) {
    super(requests, options, /* caller= */ null, /* isAcquisition= */ false);
    this.time = time;
  }

  @Override
  CompletionStage<?> sendRequests() {
    return inOrder(time, this::extend);
  }

  private CompletionStage<Void> extend(Batch batch) {
    Duration retryTime = options.retryTime();
    return send(
            batch,
            () -> requests.backend.reserve(batch.keys, requests.id, time, Mode.EXTEND, retryTime))
        .thenAccept(reply -> {
          if (reply instanceof ReserveReply.Taken) {
            stop(new Outcome.Refused(/* isContended= */ false));
          }
        });
  }
}
