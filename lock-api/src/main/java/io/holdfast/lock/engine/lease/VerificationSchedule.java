package io.holdfast.lock.engine.lease;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.LockBackend;
import java.time.Duration;

/**
 * When to verify that no other client has changed a lock. Each renewal verifies the lock, so a
 * verification only makes the next request earlier. A grant that is not renewed gets a request that
 * extends nothing.
 */
abstract class VerificationSchedule extends RenewalSchedule {

  private static final long FIRST_DELAY_NANOS = Duration.ofMillis(500).toNanos();
  private static final long FIRST_PERIOD_NANOS = Duration.ofMillis(100).toNanos();
  private static final long MIN_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
  private static final long RETRY_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

  // Both are true if a change was reported after the verification in flight was sent.
  private boolean isNeeded;
  private boolean isInFlight;
  private long notBefore;

  VerificationSchedule(LockBackend backend, LockOptions options, long sentAt) {
    super(backend, options, sentAt);
    this.notBefore = sentAt;
  }

  /** Returns whether requests extend the grant; otherwise they only verify it. */
  abstract boolean isRenewed();

  final boolean needsVerification() {
    return isNeeded;
  }

  /**
   * Schedules the first verification: half a second after the grant, so that a short lease costs no
   * request, and at one of few times, so that grants are verified in batches.
   */
  final void verifyLater() {
    long earliest = notBefore + FIRST_DELAY_NANOS;
    verifyAt(earliest + Math.floorMod(-earliest, FIRST_PERIOD_NANOS));
  }

  /**
   * Schedules a verification, because others may have changed the lock: as soon as permitted, and
   * after the reply to a request in flight.
   *
   * @param isImmediate whether there must be no delay, because the server may have lost all locks
   */
  final void verifySoon(long now, boolean isImmediate) {
    notBefore = isImmediate ? now : notBefore;
    verifyAt(now - notBefore >= 0 ? now : notBefore);
  }

  private void verifyAt(long time) {
    isNeeded = true;
    if (!isRenewed() || time - nextRequestAt() < 0) {
      moveRequestTo(time);
    }
  }

  /** Notes that a request is being sent, which verifies the lock. */
  final void beginVerification(long now) {
    isInFlight = isNeeded;
    isNeeded = false;
    notBefore = now + MIN_INTERVAL_NANOS;
  }

  /**
   * Schedules another verification if a change was reported while the request was in flight. A
   * failed verification is retried after a short time, regardless of the lease time.
   */
  final void endVerification(long now, boolean hasFailed) {
    if (hasFailed && isInFlight && !isNeeded) {
      isNeeded = true;
      notBefore = now + RETRY_DELAY_NANOS;
    }
    isInFlight = false;
    if (isNeeded) {
      verifySoon(now, /* isImmediate= */ false);
    }
  }
}
