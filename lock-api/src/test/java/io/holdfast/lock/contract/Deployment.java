package io.holdfast.lock.contract;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;

/** The locks, clients and backend that a contract runs on. */
public interface Deployment {

  /** Opens a client with default options. The caller closes it. */
  LockClient newClient();

  /** Returns a client that no other test uses until it is {@linkplain #takeBack taken back}. */
  default LockClient client() {
    return newClient();
  }

  /**
   * Like {@link #client}, for lease times of two seconds. A backend may accept them only with a
   * timeout so short that a pause fails a request.
   */
  default LockClient clientForShortLeases() {
    return client();
  }

  /** Takes back a client after a test. */
  default void takeBack(LockClient client) {
    client.close();
  }

  /** Returns the type of the locks that {@link #lock} returns. */
  default LockType type() {
    return LockType.MUTEX;
  }

  /** Returns an exclusive lock: at most one of its leases is valid at a time. */
  default DistributedLock lock(LockClient client, String lockName, LockOptions options) {
    return client.lock(lockName, options);
  }

  /**
   * Deletes a lock on the server while it may be held, as an operator would.
   *
   * @param type the type of the lock
   * @param lockName the name of the lock
   */
  void delete(LockType type, String lockName);
}
