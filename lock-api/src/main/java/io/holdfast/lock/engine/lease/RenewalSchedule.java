package io.holdfast.lock.engine.lease;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.runtime.TimerQueue;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LockBackend;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The times of a grant: when it expires, when its next renewal is due, and whether another lease
 * may use it. Sends nothing. Guarded by the monitor of its lock; leases read the volatile fields
 * without it. Times are nanoseconds of the monotonic clock.
 *
 * <p>A renewal can also verify that others have not changed the lock. If there is no reply, it is
 * repeated, so none is awaited indefinitely.
 */
final class RenewalSchedule {

  /**
   * The number of renewal times in each period. Renewals are aligned to them, so that grants are
   * renewed in batches; the first renewal can come up to half a period early. A server needs less
   * CPU time for a few long series of batches than for many short ones; with one time, more of the
   * leases that end soon would be renewed first.
   */
  private static final int RENEWAL_SLOTS_PER_PERIOD = 2;

  private static final long FIRST_VERIFICATION_DELAY_NANOS = Duration.ofMillis(500).toNanos();
  private static final long FIRST_VERIFICATION_PERIOD_NANOS = Duration.ofMillis(100).toNanos();
  private static final long MIN_VERIFICATION_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
  private static final long AFTER_FAILED_VERIFICATION_NANOS = Duration.ofSeconds(1).toNanos();

  /** A fixed lease with less time left is released soon, so its lock is not shortened again. */
  private static final long LEAST_TIME_TO_SHORTEN_NANOS = Duration.ofSeconds(2).toNanos();

  final LockOptions options;
  final Reuse reuse;

  /** The lease time of the options less its drift. Stored, so that a renewal allocates no drift. */
  private final long usualValidityNanos;

  private volatile long validUntil;
  private volatile boolean isAtRisk;
  private volatile boolean isAbandoned;
  private volatile boolean isFixed;

  /** Null while all renewals are for the lease time of the options, and confirmed. */
  private volatile @Nullable LeaseTimes renewals;

  private boolean isInFlight;
  // Whether the request in flight verifies the lock.
  private boolean isVerifying;
  private long nextRequestAt;
  // When the newest of the confirmed requests was sent.
  private long confirmedSentAt;
  private long verifyFrom;
  private boolean isUnverified;
  // Whether the lock has kept a longer time than its holder has asked for last, and another attempt
  // to shorten the lock is worthwhile.
  private boolean isUnshortened;

  RenewalSchedule(LockBackend backend, LockOptions options, AcquireReply.Granted reply) {
    long sentAt = reply.validFromNanos();
    this.options = options;
    this.isFixed = !options.isRenewed();
    this.reuse = Reuse.of(options, reply);
    this.usualValidityNanos = validityNanos(backend, options.leaseTime());
    this.validUntil = sentAt + usualValidityNanos;
    this.nextRequestAt = nextRenewalAt(sentAt, options.leaseTime());
    this.confirmedSentAt = sentAt;
    this.verifyFrom = sentAt;
  }

  private static long validityNanos(LockBackend backend, Duration leaseTime) {
    return leaseTime.toNanos() - backend.drift(leaseTime).toNanos();
  }

  private long validUntil(LockBackend backend, long confirmedAt, Duration leaseTime) {
    boolean isUsual = leaseTime.equals(options.leaseTime());
    return confirmedAt + (isUsual ? usualValidityNanos : validityNanos(backend, leaseTime));
  }

  private static long nextRenewalAt(long confirmedAt, Duration leaseTime) {
    long period = leaseTime.toNanos() / 3;
    long due = confirmedAt + period;
    return due - Math.floorMod(due, Math.max(1, period / RENEWAL_SLOTS_PER_PERIOD));
  }

  // ---- read by leases

  /** Returns when the grant expires unless it is renewed. */
  long validUntil() {
    return validUntil;
  }

  /** Returns whether the last renewal has failed or is overdue. */
  boolean isAtRisk() {
    return isAtRisk;
  }

  /** Returns whether its holder can no longer release it, so that it is not renewed. */
  boolean isAbandoned() {
    return isAbandoned;
  }

  /** Returns whether the grant is extended only if its holder asks for that. */
  boolean isFixed() {
    return isFixed;
  }

  /** Returns the failure of the last renewal, or null if it succeeded. */
  @Nullable Throwable failure() {
    LeaseTimes now = renewals;
    return now == null ? null : now.failure();
  }

  // ---- lease time

  private LeaseTimes renewals() {
    LeaseTimes present = renewals;
    return present == null ? LeaseTimes.of(options.leaseTime()) : present;
  }

  /** Completes a change that has taken effect. One that was replaced ends with its successor. */
  private void replaceRenewals(@Nullable LeaseTimes next, Actions after) {
    CompletableFuture<Boolean> change = pendingChange();
    renewals = next;
    CompletionStage<Boolean> successor = pendingChange();
    if (change != null && successor == null) {
      after.add(() -> change.complete(true));
    } else if (change != null && successor != null && change != successor) {
      after.add(() -> successor.thenAccept(change::complete));
    }
  }

  /** Changes the lease time for all renewals from the next one on. See {@link LeaseTimes}. */
  void changeLeaseTime(
      Duration leaseTime,
      long now,
      boolean hasLostReply,
      CompletableFuture<Boolean> done,
      Actions after) {
    isUnshortened = false;
    LeaseTimes before =
        !hasLostReply && hasNothingToShorten(leaseTime, now)
            ? LeaseTimes.of(leaseTime)
            : renewals();
    replaceRenewals(before.changed(leaseTime, hasLostReply, done), after);
  }

  /**
   * Returns whether a shorter lease time only extends the lock, because most of the previous time
   * has passed. A backend may need two round trips to shorten a lock, and the lease could end in
   * between.
   */
  private boolean hasNothingToShorten(Duration leaseTime, long now) {
    LeaseTimes present = renewals();
    return !isInFlight
        && present.isInitial(present.leaseTime())
        && leaseTime.compareTo(present.leaseTime()) < 0
        && validUntil - now < leaseTime.toNanos() / 3 * 2;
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
    LeaseTimes present = renewals;
    return present == null ? null : present.change();
  }

  /** Returns whether the holder has changed the lease time. */
  boolean isLeaseTimeChanged() {
    LeaseTimes present = renewals;
    return present != null
        && (present.change() != null || !present.leaseTime().equals(options.leaseTime()));
  }

  /** Returns the longest lease time that the lock can have in the backend. */
  Duration longestLeaseTime() {
    LeaseTimes present = renewals;
    return present == null ? options.leaseTime() : present.longest();
  }

  /** Returns the lease time that the lock has in the backend. */
  private Duration currentTime() {
    LeaseTimes present = renewals;
    Duration assured = present == null ? options.leaseTime() : present.assured();
    return reuse.isShortened() ? Reuse.idleLeaseTime(options.leaseTime()) : assured;
  }

  /** Returns the lease time for which the lock is renewed. */
  private Duration renewalTime() {
    LeaseTimes present = renewals;
    Duration leaseTime = present == null ? options.leaseTime() : present.leaseTime();
    return reuse.isIdle() ? Reuse.idleLeaseTime(options.leaseTime()) : leaseTime;
  }

  /** Returns whether requests extend the grant; otherwise they only verify it. */
  private boolean isRenewed() {
    return !isAbandoned && (!isFixed || pendingChange() != null);
  }

  /** Returns whether the lock has kept a longer time, and no renewal would shorten the lock. */
  private boolean needsShortening() {
    return isUnshortened && !isAbandoned && !isRenewed();
  }

  /** Changes the lease time of a fixed lease to the time that is left, so that its end stays. */
  private void shortenToRest(LockBackend backend, long now) {
    Duration validity = Duration.ofNanos(Math.max(0, validUntil - now));
    Duration rest =
        Duration.ofMillis(Math.max(1, validity.plus(backend.drift(validity)).toMillis()));
    renewals = renewals().changed(rest, /* hasLostReply= */ false, new CompletableFuture<>());
  }

  // ---- further leases

  /** Returns whether the client may retain the lock after the current lease. */
  boolean isRetainable(long now) {
    return isRenewedAsUsual() && reuse.isRetainable(now);
  }

  private boolean isRenewedAsUsual() {
    return !isAtRisk && !isAbandoned && !isFixed && options.isRenewed() && !isLeaseTimeChanged();
  }

  /**
   * Returns whether a lease with these options may use the grant without a request. Not if a
   * renewal is overdue, so that little time would be left. Nor while a renewal for the idle lease
   * time is in flight: if the connection is lost, that may run after one for the full lease time,
   * and shorten it without notice. The next acquisition then releases the lock and requests it with
   * a new token.
   */
  boolean canServe(LockOptions next, long now) {
    long leastLeft = Reuse.idleLeaseTime(options.leaseTime()).toNanos() / 2;
    return isRenewedAsUsual()
        && validUntil - now > leastLeft
        && next.isRenewed()
        && next.leaseTime().equals(options.leaseTime())
        && (!reuse.isIdle() || !isInFlight)
        && reuse.isPermitted(now);
  }

  /** Returns the start of the next lease. A lease time that was shortened is restored now. */
  AcquireReply.Granted startNext(long now) {
    if (reuse.restore()) {
      renewNow(now);
    }
    return reuse.next(now);
  }

  // ---- when to renew

  /** Switches the renewal off or on. After switching it on, the caller has to renew the grant. */
  void setFixed(boolean fixed) {
    isFixed = fixed;
  }

  /** Stops the renewal, because the holder can no longer release the lock. */
  void stopRenewal() {
    isAbandoned = true;
  }

  /** Returns whether the next renewal has to be sent now. */
  boolean isRequestDue(long now, boolean hasLease) {
    long next = nextRequestAt(hasLease);
    return next != TimerQueue.NEVER && now - next >= 0;
  }

  /**
   * Returns when the next renewal has to be sent, or {@link TimerQueue#NEVER}. A request without a
   * reply is repeated only for a lease.
   */
  long nextRequestAt(boolean hasLease) {
    boolean isNeeded = isRenewed() || isUnverified || needsShortening();
    return isNeeded && (hasLease || !isInFlight) ? nextRequestAt : TimerQueue.NEVER;
  }

  /** Returns whether a renewal has no reply yet. */
  boolean isRequestInFlight() {
    return isInFlight;
  }

  /** Schedules a renewal now. If one is in flight, its reply schedules the next one. */
  void renewNow(long now) {
    nextRequestAt = isInFlight ? nextRequestAt : now;
  }

  /**
   * Schedules the first verification: half a second after the grant, so that a short lease costs no
   * request, and at one of few times, so that grants are verified in batches.
   */
  void verifyLater() {
    long earliest = verifyFrom + FIRST_VERIFICATION_DELAY_NANOS;
    long due = earliest + Math.floorMod(-earliest, FIRST_VERIFICATION_PERIOD_NANOS);
    isUnverified = true;
    nextRequestAt = isRenewed() && nextRequestAt - due < 0 ? nextRequestAt : due;
  }

  /**
   * Schedules a verification, because others may have changed the lock: as soon as permitted, and
   * after the reply to a request in flight. An earlier renewal serves as the verification.
   *
   * @param isImmediate whether there must be no delay, because the server may have lost all locks
   */
  void verifySoon(long now, boolean isImmediate) {
    isUnverified = true;
    long earliest = isImmediate || now - verifyFrom >= 0 ? now : verifyFrom;
    verifyFrom = isImmediate ? now : verifyFrom;
    if (!isInFlight && (!isRenewed() || earliest - nextRequestAt < 0)) {
      nextRequestAt = earliest;
    }
  }

  // ---- requests and replies

  /**
   * Notes that a renewal is being sent. It is repeated after a sixth of the lease time if there is
   * no reply. If the previous renewal has no reply yet, the grant is at risk.
   *
   * @return the new lease time, or zero if the renewal only verifies the lock
   */
  Duration beginRequest(LockBackend backend, long now, boolean hasLease, Actions after) {
    if (needsShortening()) {
      shortenToRest(backend, now);
    }
    if (isInFlight) {
      isAtRisk = true;
      replaceRenewals(isRenewed() ? renewals().unanswered() : renewals, after);
    }
    isInFlight = true;
    isVerifying = isUnverified;
    isUnverified = false;
    nextRequestAt = now + currentTime().toNanos() / 6;
    verifyFrom = now + MIN_VERIFICATION_INTERVAL_NANOS;
    if (!isRenewed()) {
      return Duration.ZERO;
    }
    if (!hasLease) {
      reuse.shorten(now);
      return renewalTime();
    }
    // It can be shorter than before, and counts even if there is no reply.
    long limit = validUntil(backend, now, renewalTime());
    validUntil = validUntil - limit > 0 ? limit : validUntil;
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
    // A quorum can confirm renewals out of order, and a later one may have shortened the lock.
    if (sentAt - confirmedSentAt < 0 || reuse.isOutdated(sentAt)) {
      return;
    }
    confirmedSentAt = sentAt;
    boolean isExtended = isRenewed() && !time.isZero();
    LeaseTimes before = renewals;
    Duration assured = before == null ? time : before.assured(sentAt, time);
    long newValidUntil = validUntil(backend, sentAt, assured);
    boolean keepsItsEnd = isFixed && isUnshortened;
    if (isExtended && !keepsItsEnd && (reuse.isIdle() || newValidUntil - validUntil > 0)) {
      validUntil = newValidUntil;
    }
    isAtRisk = false;
    reuse.confirm();
    if (before != null) {
      LeaseTimes next = isExtended ? before.confirmed(sentAt, now, time) : before.withFailure(null);
      next = hasKeptLongerTime ? next.withLongest(before.longest()) : next;
      replaceRenewals(next.isInitial(options.leaseTime()) ? null : next, after);
    }
    if (isExtended && pendingChange() == null) {
      isUnshortened = hasKeptLongerTime && validUntil - now > LEAST_TIME_TO_SHORTEN_NANOS;
    }
    long due = nextRenewalAt(sentAt, currentTime());
    nextRequestAt = renewals == null ? due : renewals().nextRenewalAt(due, now);
    afterReply(now);
  }

  /**
   * Notes that the renewal failed. It is retried well before the next one would be due. A
   * verification is retried after a short time, regardless of the lease time.
   */
  void fail(long now, Throwable cause, Actions after) {
    isAtRisk = true;
    LeaseTimes before = isRenewed() ? renewals().unanswered() : renewals();
    replaceRenewals(before.withFailure(cause), after);
    nextRequestAt = now + currentTime().toNanos() / 15;
    if (isVerifying && !isUnverified) {
      isUnverified = true;
      verifyFrom = now + AFTER_FAILED_VERIFICATION_NANOS;
    }
    afterReply(now);
  }

  /** Schedules another verification if a change was reported while the request was in flight. */
  private void afterReply(long now) {
    isInFlight = false;
    isVerifying = false;
    if (isUnverified) {
      verifySoon(now, false);
    }
  }
}
