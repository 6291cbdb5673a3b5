package io.holdfast.lock.engine.lease;

import io.holdfast.lock.engine.runtime.Cleanup;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The lease times that a grant can have in the backend. They differ only after its holder has
 * changed the lease time. A grant also needs this record after a renewal got no reply.
 *
 * <p>A renewal without a reply may still run later, on a connection that was lost, and set its own
 * lease time again. So a longer lease time counts for the deadline only when no earlier renewal can
 * run any more, and a shorter one from the moment when it is sent.
 *
 * <p>Immutable. Times are nanoseconds of the monotonic clock.
 *
 * @param leaseTime the lease time for which renewals extend the grant
 * @param assured the shortest lease time of all renewals that may still run
 * @param longest the longest lease time that the grant can have in the backend
 * @param isUnshortened whether the backend has kept a longer time than the holder asked for last,
 *     and another attempt to shorten the lock is worthwhile
 * @param isUnanswered whether a renewal got no reply, and none was confirmed since
 * @param settledFrom renewals that are sent from this time on run after all earlier ones; null if
 *     all do
 * @param failure the failure of the last renewal, or null if it succeeded
 * @param change completes when the last change of the lease time has taken effect, with true, or
 *     when the grant ends, with false; null if no change is pending
 */
record LeaseTimes(
    Duration leaseTime,
    Duration assured,
    Duration longest,
    boolean isUnshortened,
    boolean isUnanswered,
    @Nullable Long settledFrom,
    @Nullable Throwable failure,
    @Nullable CompletableFuture<Boolean> change) {

  static LeaseTimes of(Duration leaseTime) {
    return new LeaseTimes(leaseTime, leaseTime, leaseTime, false, false, null, null, null);
  }

  /** Returns whether this is the state of a grant whose renewals have all been confirmed. */
  boolean isInitial(Duration initial) {
    return equals(of(initial));
  }

  /**
   * Changes the lease time for which renewals extend the grant.
   *
   * @param hasLostReply whether an acquire request got no reply, which also sets the lease time
   * @param done the {@link #change}
   */
  LeaseTimes changed(Duration next, boolean hasLostReply, CompletableFuture<Boolean> done) {
    return new LeaseTimes(
        next,
        min(assured, next),
        longest.compareTo(next) > 0 ? longest : next,
        isUnshortened,
        isUnanswered || hasLostReply,
        settledFrom,
        failure,
        done);
  }

  /** Notes that a renewal got no reply, so that it may run later. */
  LeaseTimes unanswered() {
    return new LeaseTimes(
        leaseTime, assured, longest, isUnshortened, true, settledFrom, failure, change);
  }

  /** Notes the failure of a request, or with null, its confirmation. */
  LeaseTimes withFailure(@Nullable Throwable cause) {
    return new LeaseTimes(
        leaseTime, assured, longest, isUnshortened, isUnanswered, settledFrom, cause, change);
  }

  /** Notes that the grant may still have this longer lease time in the backend. */
  LeaseTimes withLongest(Duration time) {
    return new LeaseTimes(
        leaseTime, assured, time, isUnshortened, isUnanswered, settledFrom, failure, change);
  }

  LeaseTimes withUnshortened(boolean value) {
    return new LeaseTimes(
        leaseTime, assured, longest, value, isUnanswered, settledFrom, failure, change);
  }

  /** Notes that a renewal for the given time was confirmed. */
  LeaseTimes confirmed(long sentAt, long now, Duration time) {
    boolean isLatest = time.equals(leaseTime);
    if (isSettled(sentAt)) {
      return isLatest
          ? of(leaseTime)
          : new LeaseTimes(leaseTime, assured, longest, isUnshortened, false, null, null, change);
    }
    return new LeaseTimes(
        leaseTime,
        assured,
        longest,
        isUnshortened,
        false,
        isUnanswered ? Long.valueOf(now + Cleanup.REPEAT_DELAY.toNanos()) : settledFrom,
        null,
        isLatest && assured.equals(leaseTime) ? null : change);
  }

  /** Returns when a pending change needs its next renewal: at the given time at the latest. */
  long nextRenewalAt(long due, long now) {
    return settledFrom == null ? now : Math.min(due - now, settledFrom - now) + now;
  }

  private boolean isSettled(long sentAt) {
    return !isUnanswered && (settledFrom == null || sentAt - settledFrom >= 0);
  }

  /** Returns for how long a confirmed renewal for the given time extends the grant at least. */
  Duration assured(long sentAt, Duration time) {
    return isSettled(sentAt) && time.equals(leaseTime) ? time : min(assured, time);
  }

  private static Duration min(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
