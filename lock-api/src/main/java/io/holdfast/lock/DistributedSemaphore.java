package io.holdfast.lock;

/**
 * A named semaphore that is shared between processes. Permits are held by a {@link Lease}, which
 * expires if the holder crashes.
 *
 * <p>Waiters are served in FIFO order, even if a later, smaller request would fit, so a request for
 * many permits does not starve. If the capacity was reduced below the number that a waiter
 * requests, that waiter does not block others.
 *
 * <p>A semaphore is independent of a mutex with the same name.
 *
 * <p>On a quorum, the capacity is at most 10,000, and the order of the waiters is approximate.
 * Permits that are granted at the same time can have equal fencing tokens.
 */
public interface DistributedSemaphore {

  /** Returns the name. */
  String name();

  /** Returns a lock that acquires one permit. */
  default DistributedLock permit() {
    return permits(1);
  }

  /**
   * Returns a lock that acquires several permits together, all or none, with one lease.
   *
   * @param count 1 to the capacity that was passed to {@link LockClient#semaphore}
   */
  DistributedLock permits(int count);

  /**
   * Returns the current number of permits. Sends a request and blocks for at most one request
   * timeout.
   *
   * @throws LockUnavailableException if the backend did not reply
   */
  int capacity();

  /**
   * Returns how many permits are free. The number may already be out of date. The number is
   * negative if the capacity was reduced below the number of held permits. Sends a request and
   * blocks for at most one request timeout.
   *
   * @throws LockUnavailableException if the backend did not reply
   */
  int available();

  /**
   * Changes the number of permits for all clients, until Redis loses its data. The new number
   * overrides the capacity that clients pass to {@link LockClient#semaphore}, which then only
   * limits how many permits one call may request. Waiters for which there are now enough permits
   * are served immediately; existing leases are not affected.
   *
   * @param capacity 1 or more
   * @throws LockUnavailableException if the backend did not reply; the change may have been made
   * @throws UnsupportedOperationException on a quorum
   */
  void changeCapacity(int capacity);
}
