package io.holdfast.lock.engine.lease;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.runtime.TimerQueue;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LockBackend;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a grant is renewed, and for which lease time. Usually that is the lease time of
 * its options, and each event only goes on to the {@link RenewalSchedule}. These are the
 * exceptions, which can be combined:
 *
 * <ul>
 *   <li>A fixed lease is renewed only to change its lease time, and an abandoned one never.
 *   <li>The holder has changed the lease time: see {@link LeaseTimes}.
 *   <li>The client retains the lock between two leases, for a shorter time: see {@link Reuse}.
 * </ul>
 */
final class AdjustableSchedule extends VerificationSchedule {

  /** A fixed lease with less time left is released soon, so its lock is not shortened again. */
  private static final long LEAST_TIME_TO_SHORTEN_NANOS = Duration.ofSeconds(2).toNanos();

  final Reuse reuse;

  private volatile boolean isFixed;
  private volatile boolean isAbandoned;

  /** Null while all renewals are for the lease time of the options, and confirmed. */
  private volatile @Nullable LeaseTimes times;

  AdjustableSchedule(LockBackend backend, LockOptions options, AcquireReply.Granted reply) {
    super(backend, options, reply.validFromNanos());
    this.isFixed = !options.isRenewed();
    this.reuse = Reuse.of(options, reply);
  }

  // ---- requests and replies

  /** Returns whether the next request has to be sent now. */
  boolean isRequestDue(long now, boolean hasLease) {
    long next = requestDueAt(hasLease);
    return next != TimerQueue.NEVER && now - next >= 0;
  }

  /**
   * Returns when the next request has to be sent, or {@link TimerQueue#NEVER}. A request without a
   * reply is repeated only for a lease.
   */
  long requestDueAt(boolean hasLease) {
    boolean isNeeded = isRenewed() || needsVerification() || needsShortening();
    return isNeeded && (hasLease || !isRequestInFlight()) ? nextRequestAt() : TimerQueue.NEVER;
  }

  /**
   * Notes that a request is being sent.
   *
   * @return the new lease time, or zero if the request only verifies the lock
   */
  Duration beginRequest(LockBackend backend, long now, boolean hasLease) {
    if (needsShortening()) {
      shortenToRest(backend, now);
    }
    if (isRequestInFlight() && isRenewed()) {
      times = times().unanswered();
    }
    onSent(now, currentTime());
    beginVerification(now);
    if (!isRenewed()) {
      return Duration.ZERO;
    }
    if (hasLease) {
      shorten(backend, now, renewalTime()); // A shorter time counts even if there is no reply.
    } else {
      reuse.shorten(now);
    }
    return renewalTime();
  }

  /**
   * Notes that a request sent at the given time was confirmed. This never shortens a grant that a
   * lease uses.
   *
   * @param hasKeptLongerTime whether the backend could not shorten the lock, so that the next
   *     renewal has to
   */
  void confirm(
      LockBackend backend,
      long sentAt,
      Duration time,
      boolean hasKeptLongerTime,
      long now,
      Actions after) {
    if (isOvertaken(sentAt) || reuse.isOutdated(sentAt)) {
      return; // A later renewal may have shortened the lock.
    }
    boolean isRenewal = isRenewed() && !time.isZero();
    boolean keepsItsEnd = isFixed && isUnshortened();
    if (isRenewal && !keepsItsEnd) {
      Duration assured = times == null ? time : times().assured(sentAt, time);
      extend(backend, sentAt, assured);
      if (reuse.isIdle()) {
        shorten(backend, sentAt, assured);
      }
    }
    reuse.confirm();
    if (times != null || hasKeptLongerTime) {
      LeaseTimes before = times();
      LeaseTimes next = isRenewal ? before.confirmed(sentAt, now, time) : before.withFailure(null);
      next = hasKeptLongerTime ? next.withLongest(before.longest()) : next;
      if (isRenewal && next.change() == null) {
        boolean isWorthwhile = validUntil() - now > LEAST_TIME_TO_SHORTEN_NANOS;
        next = next.withUnshortened(hasKeptLongerTime && isWorthwhile);
      }
      replaceTimes(next.isInitial(options.leaseTime()) ? null : next, after);
    }
    onConfirmed(sentAt, currentTime());
    if (pendingChange() != null) {
      moveRequestTo(times().nextRenewalAt(nextRequestAt(), now));
    }
    endVerification(now, /* hasFailed= */ false);
  }

  /** Notes that a request has failed. */
  void fail(long now, Throwable cause) {
    onFailed(now, currentTime());
    times = (isRenewed() ? times().unanswered() : times()).withFailure(cause);
    endVerification(now, /* hasFailed= */ true);
  }

  /** Returns the failure of the last renewal, or null if it succeeded. */
  @Nullable Throwable failure() {
    LeaseTimes present = times;
    return present == null ? null : present.failure();
  }

  // ---- whether it is renewed

  @Override
  boolean isRenewed() {
    return !isAbandoned && (!isFixed || pendingChange() != null);
  }

  /** Returns whether the grant is extended only if its holder asks for that. */
  boolean isFixed() {
    return isFixed;
  }

  /** Switches the renewal off or on. After switching it on, the caller has to renew the grant. */
  void setFixed(boolean fixed) {
    isFixed = fixed;
  }

  boolean isAbandoned() {
    return isAbandoned;
  }

  /** Stops the renewal, because the holder can no longer release the lock. */
  void abandon() {
    isAbandoned = true;
  }

  // ---- the lease time

  /** Returns the longest lease time that the lock can have in the backend. */
  Duration longestLeaseTime() {
    return time(LeaseTimes::longest);
  }

  /** Returns the lease time that the lock has in the backend. */
  private Duration currentTime() {
    return reuse.isShortened() ? idleTime() : time(LeaseTimes::assured);
  }

  /** Returns the lease time for which the lock is renewed. */
  private Duration renewalTime() {
    return reuse.isIdle() ? idleTime() : time(LeaseTimes::leaseTime);
  }

  private Duration idleTime() {
    return Reuse.idleLeaseTime(options.leaseTime());
  }

  /** Returns one of {@link #times()}, without creating that object for an ordinary lease. */
  private Duration time(Function<LeaseTimes, Duration> which) {
    LeaseTimes present = times;
    return present == null ? options.leaseTime() : which.apply(present);
  }

  private LeaseTimes times() {
    LeaseTimes present = times;
    return present == null ? LeaseTimes.of(options.leaseTime()) : present;
  }

  // ---- changes by the holder

  /** Changes the lease time from the next renewal on, which is sent as soon as possible. */
  void changeLeaseTime(
      Duration leaseTime,
      long now,
      boolean hasLostReply,
      CompletableFuture<Boolean> done,
      Actions after) {
    LeaseTimes before = times().withUnshortened(false);
    if (!hasLostReply && hasNothingToShorten(before, leaseTime, now)) {
      before = LeaseTimes.of(leaseTime);
    }
    replaceTimes(before.changed(leaseTime, hasLostReply, done), after);
    moveRequestTo(now);
  }

  /**
   * Returns whether a shorter lease time only extends the lock, because most of the previous time
   * has passed. A backend may need two round trips to shorten a lock, and the lease could end in
   * between.
   */
  private boolean hasNothingToShorten(LeaseTimes before, Duration leaseTime, long now) {
    return !isRequestInFlight()
        && before.isInitial(before.leaseTime())
        && leaseTime.compareTo(before.leaseTime()) < 0
        && validUntil() - now < leaseTime.toNanos() / 3 * 2;
  }

  /** Completes a change that has taken effect. One that was replaced ends with its successor. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private void replaceTimes(@Nullable LeaseTimes next, Actions after) {
    CompletableFuture<Boolean> change = pendingChange();
    times = next;
    CompletionStage<Boolean> successor = pendingChange();
    if (change != null && successor == null) {
      after.add(() -> change.complete(true));
    } else if (change != null && successor != null && change != successor) {
      after.add(() -> successor.thenAccept(change::complete));
    }
  }

  /** Completes a change that can no longer take effect. */
  void endRenewals(Actions after) {
    CompletableFuture<Boolean> change = pendingChange();
    if (change != null) {
      after.add(() -> change.complete(false));
    }
  }

  /** Returns the future of a changed lease time that is not confirmed yet, or null. */
  private @Nullable CompletableFuture<Boolean> pendingChange() {
    LeaseTimes present = times;
    return present == null ? null : present.change();
  }

  /** Returns whether the holder has changed the lease time. */
  boolean isLeaseTimeChanged() {
    return pendingChange() != null || !time(LeaseTimes::leaseTime).equals(options.leaseTime());
  }

  /** Returns whether the next request may be for a shorter time than an earlier one. */
  boolean mayShorten() {
    return times != null || reuse.isIdle();
  }

  private boolean isUnshortened() {
    return times != null && times().isUnshortened();
  }

  /** Returns whether the lock has kept a longer time, and no renewal would shorten the lock. */
  private boolean needsShortening() {
    return isUnshortened() && !isAbandoned && !isRenewed();
  }

  /** Changes the lease time of a fixed lease to the time that is left, so that its end stays. */
  private void shortenToRest(LockBackend backend, long now) {
    Duration validity = Duration.ofNanos(Math.max(0, validUntil() - now));
    Duration rest =
        Duration.ofMillis(Math.max(1, validity.plus(backend.drift(validity)).toMillis()));
    times = times().changed(rest, /* hasLostReply= */ false, new CompletableFuture<>());
  }

  // ---- further leases

  /** Returns whether the client may retain the lock after the current lease. */
  boolean isRetainable(long now) {
    return isRenewedAsUsual() && reuse.isRetainable(now);
  }

  private boolean isRenewedAsUsual() {
    return !isAtRisk() && !isAbandoned && !isFixed && options.isRenewed() && !isLeaseTimeChanged();
  }

  /**
   * Returns whether a lease with these options may use the grant without a request. Not if a
   * renewal is overdue, so that little time would be left. Nor while a renewal for the idle lease
   * time is in flight: if the connection is lost, that may run after one for the full lease time,
   * and shorten it without notice. The next acquisition then releases the lock and requests it with
   * a new token.
   */
  boolean canServe(LockOptions next, long now) {
    return isRenewedAsUsual()
        && validUntil() - now > idleTime().toNanos() / 2
        && next.isRenewed()
        && next.leaseTime().equals(options.leaseTime())
        && (!reuse.isIdle() || !isRequestInFlight())
        && reuse.isPermitted(now);
  }

  /** Returns the start of the next lease. A lease time that was shortened is restored now. */
  AcquireReply.Granted startNext(long now) {
    if (reuse.restore()) {
      moveRequestTo(now);
    }
    return reuse.next(now);
  }
}
