package io.holdfast.lock.engine.multi;

import io.holdfast.lock.engine.lease.Acquisition;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.ManagedLease;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.runtime.RetryingRequest;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.BatchReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockEvents.AcquireEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Takes mutexes with one request and under one token. Each grant becomes an ordinary lease.
 *
 * <p>A call that has only a retry time sends the request again after a transient failure, under the
 * same token. The request ends once, and only then is anything released, so no release can delete a
 * later grant of that token. A mutex either gets a lease or is released by its key, never both:
 *
 * <pre>
 * the request ends     leases             released by their keys
 * with a reply         the granted ones   the others, if an earlier reply was lost
 * in any other way     none               all, unless the request has certainly changed nothing;
 *                                         and again after a late reply
 * </pre>
 */
final class BatchRequest extends GroupRequest {

  private final List<LeaseKey> keys;
  private final List<LockEvents.Acquiring> listeners;
  private final Attempts attempts;
  private final AtomicBoolean isEnded = new AtomicBoolean();

  BatchRequest(Call call, List<String> names) {
    super(call, names);
    LeaseKey first = newKey(names.get(0));
    this.keys = new ArrayList<>(names.size());
    this.listeners = new ArrayList<>(names.size());
    for (String name : names) {
      LeaseKey key = first.withName(name);
      keys.add(key);
      listeners.add(newListener(key));
    }
    this.attempts =
        new Attempts(engine.now() + (call.mayWait() ? 0 : call.options().retryTime().toNanos()));
  }

  @Override
  void send() {
    attempts.result().handle(this::onResult).exceptionally(this::onThrown);
    attempts.send();
  }

  private final class Attempts extends RetryingRequest<BatchReply> {

    Attempts(long retryUntil) {
      super(
          engine,
          call.limiter(),
          retryUntil,
          () -> engine.backend.acquireAll(keys, !call.mayWait()));
    }

    @Override
    public void send() {
      abortIfRefused(); // A shutdown may have begun since the last attempt.
      super.send();
      abortIfStalled(() -> isWanted() && !isInFlight());
    }

    @Override
    protected boolean isWanted() {
      return !isEnded.get();
    }

    @Override
    protected @Nullable Throwable failureIn(BatchReply reply) {
      boolean isExpired =
          !reply.grants().isEmpty()
              && ManagedLease.isExpiredAtStart(engine, call.options(), reply.grants().get(0));
      return isExpired ? Outcome.Unavailable.expiredGrant().cause() : null;
    }

    @Override
    protected void onLostReply() {
      if (isEnded.get()) {
        engine.cleanup.release(keys, true); // The first release may have overtaken the request.
      }
    }
  }

  private @Nullable Void onResult(@Nullable BatchReply reply, @Nullable Throwable thrown) {
    if (reply == null) {
      abort(new Outcome.Unavailable(Stages.unwrap(thrown)));
    } else if (isEnded.compareAndSet(false, true)) {
      onGranted(reply, attempts.lostReply() != null);
    } else if (!reply.grants().isEmpty()) {
      engine.cleanup.release(keys, false); // As after a lost reply.
    }
    return null;
  }

  private void onGranted(BatchReply reply, boolean mayHoldOthers) {
    List<LeaseHandle> leases = new ArrayList<>();
    Outcome refusal = null;
    try {
      // A shutdown that has begun in the meantime does not know this request.
      refusal = call.locks().refusalFor(call.callerId());
      for (int i = 0; refusal == null && i < reply.grants().size(); i++) {
        AcquireReply.Granted grant = reply.grants().get(i);
        leases.add(call.locks().lease(keys.get(i), call.options(), null, grant, mayHoldOthers));
      }
    } catch (RuntimeException | Error e) {
      refusal = new Outcome.Unavailable(e);
    }
    int mayHold = mayHoldOthers ? keys.size() : reply.grants().size();
    end(leases, reply, refusal, mayHold, mayHoldOthers);
  }

  @Override
  void abort(Outcome how) {
    if (isEnded.compareAndSet(false, true)) {
      boolean isInFlight = attempts.isInFlight();
      boolean hasLostReply = attempts.lostReply() != null;
      end(List.of(), null, how, isInFlight || hasLostReply ? keys.size() : 0, hasLostReply);
    }
  }

  /**
   * Releases the mutexes without a lease, and then completes the result.
   *
   * @param mayHold the number of mutexes that the backend may have granted
   */
  private void end(
      List<LeaseHandle> leases,
      @Nullable BatchReply reply,
      @Nullable Outcome how,
      int mayHold,
      boolean isRepeated) {
    int granted = leases.size();
    Failure failure = null;
    try {
      engine.cleanup.release(keys.subList(granted, mayHold), isRepeated);
    } finally {
      if (how != null && granted < keys.size()) {
        failure = new Failure(keys.get(granted), listeners.get(granted), how);
      }
      for (int i = 0; i < keys.size(); i++) {
        if (i != granted || failure == null) {
          Acquisition.report(
              listeners.get(i), i < granted ? AcquireEnd.GRANTED : AcquireEnd.CANCELLED);
        }
      }
      if (reply == null || failure != null) {
        complete(leases, granted, failure);
      } else {
        complete(new Result(leases, reply.free(), null, reply.isRetained()));
      }
    }
  }
}
