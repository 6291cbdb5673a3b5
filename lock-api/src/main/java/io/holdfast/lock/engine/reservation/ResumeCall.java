package io.holdfast.lock.engine.reservation;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.ManagedLease;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.lease.ReservationRequests;
import io.holdfast.lock.engine.multi.MultiLease;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.ReservationBackend.Resumed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The steps of {@link io.holdfast.lock.DistributedLock#tryResume}. The leases start only when all
 * mutexes are resumed. A call that does not give the caller a lease puts the reservation back.
 */
public final class ResumeCall extends ReservationCall {

  /** More batches are not sent in order, because their leases run while the others are sent. */
  private static final int MAX_IN_ORDER = 256;

  private final Map<Batch, List<Resumed>> replies = new ConcurrentHashMap<>();
  private volatile List<LeaseHandle> leases = List.of();

  public ResumeCall(ReservationRequests requests, LockOptions options, @Nullable Thread caller) {
    super(requests, options, caller, /* isAcquisition= */ true);
  }

  @Override
  CompletionStage<?> sendRequests() {
    Duration limit = batches.size() > MAX_IN_ORDER ? Duration.ZERO : options.leaseTime();
    return inOrder(options.leaseTime(), limit, this::resume).thenRun(this::startLeases);
  }

  private CompletionStage<Void> resume(Batch batch) {
    return send(batch, () -> requests.backend.resume(batch.keys, requests.id, options.retryTime()))
        .thenAccept(reply -> {
          if (reply != null && reply.isEmpty()) {
            stop(new Outcome.Refused(/* isContended= */ false));
          } else if (reply != null) {
            batch.isChanged = true;
            replies.put(batch, reply);
          }
        });
  }

  private void startLeases() {
    if (isStopped()) {
      return;
    }
    List<Resumed> grants =
        batches.stream()
            .flatMap(batch -> Objects.requireNonNull(replies.get(batch)).stream())
            .toList();
    // The first is the oldest. A lease that starts as lost would release its mutex.
    if (ManagedLease.isExpiredAtStart(engine, options, grants.get(0).grant())) {
      stop(Outcome.Unavailable.expiredGrant());
      return;
    }
    List<LeaseHandle> started = new ArrayList<>(grants.size());
    try {
      grants.forEach(one -> started.add(locks.lease(one.key(), options, null, one.grant())));
    } finally {
      leases = started;
    }
    if (!started.stream().allMatch(Lease::isHeld)) {
      stop(Outcome.Unavailable.expiredGrant());
    }
  }

  @Override
  Outcome succeed() {
    List<LeaseHandle> parts = leases;
    parts.forEach(part -> part.managedLease().setHolderThread(caller));
    return new Outcome.Granted(parts.size() == 1 ? parts.get(0) : new MultiLease(engine, parts));
  }

  /** Waits for the first attempt, so that the caller's next call finds the reservation. */
  @Override
  CompletionStage<?> undo() {
    leases.forEach(LeaseHandle::endWithoutRelease);
    if (hasLostReply) {
      // After this delay, the backend refuses a request that is still in transit.
      engine.timers.schedule(Duration.ofNanos(engine.replyLimitNanos()), this::putBack);
    }
    return putBack();
  }

  private CompletionStage<?> putBack() {
    return Stages.allOf(batches.stream().filter(batch -> batch.isChanged).map(this::putBack));
  }

  private CompletionStage<?> putBack(Batch batch) {
    return requests
        .untilAnswered(
            batch.keys, () -> requests.backend.putBack(batch.keys, requests.id), failure -> false)
        .start();
  }
}
