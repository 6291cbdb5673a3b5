package io.holdfast.lock.engine.reservation;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReservationStatus;
import io.holdfast.lock.engine.lease.ReservationRequests;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.ReservationBackend.State;
import java.time.Duration;
import java.util.Comparator;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

/** The steps of {@link io.holdfast.lock.DistributedLock#reservationStatus}. */
public sealed class StatusCall extends ReservationCall permits CancelCall {

  final Queue<State.Owned> owned = new ConcurrentLinkedQueue<>();
  private final Queue<String> taken = new ConcurrentLinkedQueue<>();

  public StatusCall(ReservationRequests requests, LockOptions options) {
    super(requests, options, /* caller= */ null, /* isAcquisition= */ false);
  }

  @Override
  CompletionStage<?> sendRequests() {
    return Stages.allOf(batches.stream().map(this::read));
  }

  private CompletionStage<Void> read(Batch batch) {
    return send(batch, () -> requests.backend.read(batch.keys, requests.id))
        .thenAccept(states -> {
          for (int i = 0; states != null && i < states.size(); i++) {
            switch (states.get(i)) {
              case State.Free _ -> {}
              case State.Taken _ -> taken.add(batch.keys.get(i).lockName());
              case State.Owned own -> owned.add(own);
            }
          }
        });
  }

  /** Returns the result of a call that has succeeded. */
  public final ReservationStatus status() {
    return new ReservationStatus(
        owned.stream().map(own -> own.key().lockName()).collect(Collectors.toSet()),
        Set.copyOf(taken),
        owned.stream()
            .map(State.Owned::remaining)
            .min(Comparator.naturalOrder())
            .orElse(Duration.ZERO));
  }
}
