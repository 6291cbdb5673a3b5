package io.holdfast.lock.engine.reentrant;

import java.util.List;

/**
 * What a thread knows about the loss of one {@link Hold}. This decides whether the thread may lock
 * again, and when the remaining leases of the hold end. Only that thread changes it.
 *
 * <p>Code that guards its {@code unlock()} with {@code isHeldByCurrentThread()} skips the call
 * after a loss. So each such answer may stand for one {@code unlock()}.
 *
 * <pre>
 * state     begins                           remaining leases        an inner unlock()
 * UNAWARE   with the hold                    renewed as usual        returns
 * AWARE     with the first skipped unlock,   not renewed for a view  reports the loss
 *           or when the thread locks again
 * LEFT      with a skipped unlock for        released, unless        reports the loss
 *           each call of the hold            another hold uses them
 * </pre>
 *
 * <p>Other queries can guard an {@code unlock()} too. But the thread may also use them to finish
 * its work on the other parts of a multi-lock. So their answers are only {@link Sightings}, which
 * change no state.
 *
 * <pre>
 * event after the loss                                 counts as
 * getHoldCount() is 0, isHeldByCurrentThread() or      a skipped unlock
 * isLocked() is false
 * owner(); state(), isHeld(), ensureHeld(),            a sighting
 * validity() or release() of the lease
 * a forced release by this thread                      a sighting for each call of the hold
 * </pre>
 *
 * <p>The first attempt to lock again fails if a call has asked for a renewed lease, and the hold
 * has more calls than skipped unlocks and sightings together. An enclosing call may then still rely
 * on the lost lease.
 */
final class LossAwareness {

  enum State {
    UNAWARE,
    AWARE,
    LEFT
  }

  /**
   * How often the thread has seen the loss of one lease. All holds that share the lease share this
   * count.
   */
  static final class Sightings {

    private long count;

    /** Notes that a query has shown the loss. */
    void onQuery() {
      count++;
    }

    /**
     * Notes that the thread has force-released the lock, which replaces all unlock calls of a hold.
     */
    void onForcedRelease(long holdCount) {
      count += holdCount;
    }
  }

  private long skippedUnlocks;
  private boolean hasLockedAgain;

  /** Returns the state of a hold with this number of calls. */
  State state(long holdCount) {
    if (skippedUnlocks >= holdCount) {
      return State.LEFT;
    }
    return skippedUnlocks > 0 || hasLockedAgain ? State.AWARE : State.UNAWARE;
  }

  /** Returns whether a call of the hold may still be running without knowing of the loss. */
  boolean hasUnawareCall(long holdCount) {
    return !hasLockedAgain && skippedUnlocks < holdCount;
  }

  /** Notes that a query has reported the loss, so that a call may skip its {@code unlock()}. */
  void onSkippedUnlock() {
    skippedUnlocks++;
  }

  /**
   * Notes that the thread locks again after the loss. Returns whether that attempt has to fail.
   *
   * @param isRenewed whether a call of the hold has asked for a renewed lease
   * @param leases the sightings of each lease of the hold
   */
  boolean onLockAgain(long holdCount, boolean isRenewed, List<Sightings> leases) {
    long seen = leases.stream().mapToLong(sightings -> sightings.count).max().orElseThrow();
    boolean isReliedOn = isRenewed && !hasLockedAgain && skippedUnlocks + seen < holdCount;
    hasLockedAgain = true;
    return isReliedOn;
  }
}
