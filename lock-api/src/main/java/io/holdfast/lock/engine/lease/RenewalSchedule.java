package io.holdfast.lock.engine.lease;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.LockBackend;
import java.time.Duration;

/**
 * When a grant expires, and when the {@link Watchdog} renews it.
 *
 * <p>A grant is valid for its lease time, less a margin for clock drift. That time counts from when
 * the last confirmed request was sent, because the backend's own count cannot begin earlier. A
 * renewal is due after a third of the lease time. These are all states:
 *
 * <pre>
 *                      the next request is sent after           the next state, after
 * state      lease     this part of the lease time           a request  a success  a failure
 * CONFIRMED  HELD      1/3, from the confirmed request       RENEWING   CONFIRMED  FAILED
 * RENEWING   HELD      1/6, from the request in flight       RETRYING   CONFIRMED  FAILED
 * FAILED     AT_RISK   1/15, from the failure                RETRYING   CONFIRMED  FAILED
 * RETRYING   AT_RISK   1/6, from the request in flight       RETRYING   CONFIRMED  FAILED
 * </pre>
 *
 * <p>In any state, the lease is lost when {@link #validUntil} has passed. {@link ManagedLease}
 * compares that time with the clock, so a loss needs no reply. The lease is lost sooner if a reply
 * says that the lock is gone or has another holder: see {@link io.holdfast.lock.LossReason}.
 *
 * <p>Two subclasses add to this life cycle, and override nothing: {@link VerificationSchedule} and
 * {@link AdjustableSchedule}. They are subclasses so that a held lease needs only one object.
 *
 * <p>Sends nothing. Guarded by the monitor of its lock; leases read the volatile fields without it.
 * Times are nanoseconds of the monotonic clock.
 */
abstract class RenewalSchedule {

  /**
   * The number of renewal times in each period. Renewals are aligned to them, so that grants are
   * renewed in batches; the first renewal can come up to half a period early. A server needs less
   * CPU time for a few long series of batches than for many short ones. With only one renewal time,
   * more short leases would be renewed although their holders are about to release them.
   */
  private static final int RENEWAL_SLOTS_PER_PERIOD = 2;

  private enum State {
    CONFIRMED,
    RENEWING,
    FAILED,
    RETRYING
  }

  final LockOptions options;

  /** The lease time of the options less its drift. Stored, so that a renewal allocates no drift. */
  private final long usualValidityNanos;

  private volatile State state;
  private volatile long validUntil;
  private long nextRequestAt;
  private long confirmedSentAt;

  /** Starts with a grant whose request was sent at the given time. */
  RenewalSchedule(LockBackend backend, LockOptions options, long sentAt) {
    this.options = options;
    this.usualValidityNanos = validityNanos(backend, options.leaseTime());
    this.validUntil = sentAt + usualValidityNanos;
    onConfirmed(sentAt, options.leaseTime());
  }

  // ---- when to renew

  /** Schedules the next renewal, a third of the lease time after the confirmed request. */
  final void onConfirmed(long sentAt, Duration leaseTime) {
    long period = leaseTime.toNanos() / 3;
    long due = sentAt + period;
    state = State.CONFIRMED;
    confirmedSentAt = sentAt;
    nextRequestAt = due - Math.floorMod(due, Math.max(1, period / RENEWAL_SLOTS_PER_PERIOD));
  }

  /** Schedules a repetition of the renewal that is being sent, in case it gets no reply. */
  final void onSent(long now, Duration leaseTime) {
    state = state == State.CONFIRMED ? State.RENEWING : State.RETRYING;
    nextRequestAt = now + leaseTime.toNanos() / 6;
  }

  /** Schedules a retry, early enough that several more fit before the grant expires. */
  final void onFailed(long now, Duration leaseTime) {
    state = State.FAILED;
    nextRequestAt = now + leaseTime.toNanos() / 15;
  }

  /** Moves the next request. If one is in flight, its reply schedules the next one instead. */
  final void requestAt(long time) {
    nextRequestAt = isRequestInFlight() ? nextRequestAt : time;
  }

  final long nextRequestAt() {
    return nextRequestAt;
  }

  final boolean isRequestInFlight() {
    return state == State.RENEWING || state == State.RETRYING;
  }

  /** Returns whether the last renewal has failed or is overdue. */
  final boolean isAtRisk() {
    State current = state;
    return current == State.FAILED || current == State.RETRYING;
  }

  /** Returns whether a later request is already confirmed, which can happen on a quorum. */
  final boolean isOvertaken(long sentAt) {
    return sentAt - confirmedSentAt < 0;
  }

  // ---- when it expires

  /** Returns when the grant expires unless it is renewed. */
  final long validUntil() {
    return validUntil;
  }

  /** Makes the grant valid for at least this lease time, from when a renewal was sent. */
  final void extend(LockBackend backend, long sentAt, Duration leaseTime) {
    long end = endOf(backend, sentAt, leaseTime);
    validUntil = end - validUntil > 0 ? end : validUntil;
  }

  /** Makes the grant valid for at most this lease time, from when a renewal was sent. */
  final void shorten(LockBackend backend, long sentAt, Duration leaseTime) {
    long end = endOf(backend, sentAt, leaseTime);
    validUntil = end - validUntil < 0 ? end : validUntil;
  }

  private long endOf(LockBackend backend, long sentAt, Duration leaseTime) {
    boolean isUsual = leaseTime.equals(options.leaseTime());
    return sentAt + (isUsual ? usualValidityNanos : validityNanos(backend, leaseTime));
  }

  private static long validityNanos(LockBackend backend, Duration leaseTime) {
    return leaseTime.toNanos() - backend.drift(leaseTime).toNanos();
  }
}
