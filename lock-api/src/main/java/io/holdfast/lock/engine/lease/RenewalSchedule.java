package io.holdfast.lock.engine.lease;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.LockBackend;
import java.time.Duration;

/**
 * When a grant expires, and when the {@link Watchdog} renews it. A grant is the backend's promise
 * of a lock, and a lease is the application's use of that grant.
 *
 * <p>A grant is valid for its lease time, less a margin for clock drift. That time counts from when
 * the last confirmed request was sent, because the backend's own count cannot begin earlier. A
 * renewal is due after a third of the lease time at the latest. These are all the states:
 *
 * <pre>
 * state     | lease   | next request, in lease times    | if sent  | if confirmed | if failed
 * CONFIRMED | HELD    | 1/3 after the confirmed request | RENEWING | CONFIRMED    | FAILED
 * RENEWING  | HELD    | 1/6 after the request in flight | RETRYING | CONFIRMED    | FAILED
 * FAILED    | AT_RISK | 1/15 after the failure          | RETRYING | CONFIRMED    | FAILED
 * RETRYING  | AT_RISK | 1/6 after the request in flight | RETRYING | CONFIRMED    | FAILED
 * </pre>
 *
 * <p>A request fails with an error or a timeout. One that was repeated can still end, so a result
 * can arrive in any state.
 *
 * <p>In any state, the lease is lost when {@link #validUntil} has passed. {@link ManagedLease}
 * compares that time with the clock, so a loss needs no reply. The lease is lost sooner if a reply
 * says that the lock is gone or has another holder: see {@link io.holdfast.lock.LossReason}.
 *
 * <p>{@link VerificationSchedule} extends this class with earlier requests that verify the lock.
 * Its subclass {@link AdjustableSchedule} adds lease times that change, and calls the methods
 * below. Neither overrides any of them: they are subclasses so that a grant needs only one object.
 *
 * <p>Sends nothing. Guarded by the monitor of its {@link NamedLock}; leases read the volatile
 * fields without it. Times are nanoseconds of the monotonic clock.
 */
abstract class RenewalSchedule {

  /**
   * A period is a third of the lease time. Renewals are moved forward to the start of a slot, so
   * that grants are renewed in batches; the first renewal can come up to half a period early. With
   * more slots, a server would need more CPU time for the smaller batches. With only one, more
   * leases would be renewed just before their holders release them.
   */
  private static final int RENEWAL_SLOTS_PER_PERIOD = 2;

  private enum State {
    CONFIRMED,
    RENEWING,
    FAILED,
    RETRYING
  }

  final LockOptions options;

  /** The lease time of the options less its drift. Stored, so that a renewal allocates less. */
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

  /** Schedules the next renewal. The caller also has to {@link #extend} the grant. */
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
  final void moveRequestTo(long time) {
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

  /** Returns whether a reply must be ignored, because a later request is already confirmed. */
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
