package io.holdfast.lock.engine.multi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.lease.Acquisition;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.ManagedLease;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.runtime.Cleanup;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.BatchReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockEvents.AcquireEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
  private final long retryUntil;

  @GuardedBy("this")
  private boolean isEnded;

  /** Not null while the request is in flight, so that closing the client waits for the reply. */
  @GuardedBy("this")
  private Cleanup.@Nullable PendingRelease inFlight;

  /** Whether an attempt may have taken mutexes without a grant that could be used. */
  @GuardedBy("this")
  private boolean hasLostReply;

  // Only the one attempt that has just failed uses it.
  private int failures;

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
    this.retryUntil = engine.now() + (call.mayWait() ? 0 : call.options().retryTime().toNanos());
  }

  @Override
  void send() {
    sendInTurn(this::begin, () -> engine.backend.acquireAll(keys, !call.mayWait()))
        .handle(this::onReply)
        .exceptionally(this::onThrown);
    abortIfStalled(this::isDeferred);
  }

  private synchronized boolean begin() {
    if (!isEnded) {
      inFlight = engine.cleanup.expectRelease();
    }
    return !isEnded;
  }

  private synchronized boolean isDeferred() {
    return !isEnded && inFlight == null;
  }

  private @Nullable Void onReply(@Nullable BatchReply reply, @Nullable Throwable thrown) {
    boolean isLost =
        reply == null
            ? !(Stages.unwrap(thrown) instanceof BackendException known && known.isWithoutEffect())
            : isExpired(reply);
    Cleanup.PendingRelease pending;
    boolean isLate;
    boolean mayHoldOthers;
    synchronized (this) {
      pending = inFlight;
      inFlight = null;
      hasLostReply |= isLost;
      mayHoldOthers = hasLostReply;
      isLate = isEnded;
      isEnded |= reply != null && !isLost;
    }
    try {
      if (isLate) {
        if (isLost || (reply != null && !reply.grants().isEmpty())) {
          engine.cleanup.release(keys, isLost); // The first release may have overtaken the request.
        }
      } else if (reply == null) {
        retryOrEnd(new Outcome.Unavailable(Stages.unwrap(thrown)));
      } else if (isLost) {
        retryOrEnd(Outcome.Unavailable.expiredGrant());
      } else {
        onGranted(reply, mayHoldOthers);
      }
    } finally {
      if (pending != null) {
        pending.end();
      }
    }
    return null;
  }

  private boolean isExpired(BatchReply reply) {
    return !reply.grants().isEmpty()
        && ManagedLease.isExpiredAtStart(engine, call.options(), reply.grants().get(0));
  }

  private void retryOrEnd(Outcome.Unavailable failure) {
    long leftNanos = retryUntil - engine.now();
    if (!engine.isWorthRetrying(failure.cause()) || leftNanos <= 0) {
      abort(failure);
    } else {
      long delayNanos = Math.min(leftNanos, engine.backoff.retryDelay(failures++));
      engine.timers.schedule(Duration.ofNanos(delayNanos), this::start);
    }
  }

  private void onGranted(BatchReply reply, boolean mayHoldOthers) {
    List<LeaseHandle> leases = new ArrayList<>();
    Outcome refusal = null;
    try {
      refusal = refusal(); // A shutdown that has begun in the meantime does not know this request.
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
    boolean mayHoldAll;
    boolean isRepeated;
    synchronized (this) {
      if (isEnded) {
        return;
      }
      isEnded = true;
      mayHoldAll = hasLostReply || inFlight != null;
      isRepeated = hasLostReply;
    }
    end(List.of(), null, how, mayHoldAll ? keys.size() : 0, isRepeated);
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
