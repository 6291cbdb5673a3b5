package io.holdfast.lock;

/** The result of {@link Lease#release()}. */
public enum ReleaseResult {
  /** The lock was released, or handed over to the next waiter. */
  RELEASED,
  /** The lease had already been released. */
  ALREADY_RELEASED,
  /**
   * The key was deleted, or the lease had expired before the release. No other client was affected.
   */
  EXPIRED,
  /** Another client holds the lock, and was not affected by the release. */
  NOT_OWNER,
  /**
   * The backend did not confirm the release in time. The release is retried in the background. At
   * the latest the lock becomes free when the lease time has passed.
   */
  UNCONFIRMED
}
