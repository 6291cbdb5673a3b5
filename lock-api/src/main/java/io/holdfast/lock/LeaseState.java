package io.holdfast.lock;

/**
 * The state of a {@link Lease}. States change in the order of this list, except that AT_RISK can
 * return to HELD.
 */
public enum LeaseState {
  /** The lease is valid, and the last renewal was confirmed. */
  HELD(true),
  /**
   * The lease is valid, but a renewal has failed or is overdue. The state returns to HELD with the
   * next confirmed renewal.
   */
  AT_RISK(true),
  /**
   * The lease has expired, or the backend reported that the lease no longer holds the lock. This
   * state is final.
   */
  LOST(false),
  /**
   * The lease was released by the holder, or because the holder's thread closed the client. This
   * state is final.
   */
  RELEASED(false);

  private final boolean live;

  LeaseState(boolean live) {
    this.live = live;
  }

  /** Returns whether a lease in this state is valid. */
  public boolean isLive() {
    return live;
  }
}
