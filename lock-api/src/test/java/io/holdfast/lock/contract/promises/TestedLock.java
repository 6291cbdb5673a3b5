package io.holdfast.lock.contract.promises;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import java.util.List;

/**
 * The locks under test, each with a conflicting request that cannot be granted at the same time.
 */
enum TestedLock {
  MUTEX(LockType.MUTEX, true) {
    @Override
    LockRequest request(LockClient client, String name, LockOptions options) {
      return LockRequest.of(client.lock(name, options));
    }
  },
  MULTI_LOCK(LockType.MUTEX, true) {
    @Override
    LockRequest request(LockClient client, String name, LockOptions options) {
      return LockRequest.of(client.multiLock(List.of(name, name + ":other"), options));
    }

    @Override
    LockRequest conflictingRequest(LockClient client, String name, LockOptions options) {
      return MUTEX.request(client, name, options);
    }
  },
  READER(LockType.READ_WRITE, false) {
    @Override
    LockRequest request(LockClient client, String name, LockOptions options) {
      return LockRequest.of(client.readWriteLock(name, options).readLock());
    }

    @Override
    LockRequest conflictingRequest(LockClient client, String name, LockOptions options) {
      return WRITER.request(client, name, options);
    }
  },
  WRITER(LockType.READ_WRITE, true) {
    @Override
    LockRequest request(LockClient client, String name, LockOptions options) {
      return LockRequest.of(client.readWriteLock(name, options).writeLock());
    }

    @Override
    LockRequest conflictingRequest(LockClient client, String name, LockOptions options) {
      return READER.request(client, name, options);
    }
  },
  ONE_PERMIT(LockType.SEMAPHORE, false) {
    @Override
    LockRequest request(LockClient client, String name, LockOptions options) {
      return LockRequest.of(client.semaphore(name, PERMITS, options).permit());
    }

    @Override
    LockRequest conflictingRequest(LockClient client, String name, LockOptions options) {
      return ALL_PERMITS.request(client, name, options);
    }
  },
  ALL_PERMITS(LockType.SEMAPHORE, true) {
    @Override
    LockRequest request(LockClient client, String name, LockOptions options) {
      return LockRequest.of(client.semaphore(name, PERMITS, options).permits(PERMITS));
    }

    @Override
    LockRequest conflictingRequest(LockClient client, String name, LockOptions options) {
      return ONE_PERMIT.request(client, name, options);
    }
  },
  LEADER(LockType.ELECTION, true) {
    @Override
    LockRequest request(LockClient client, String name, LockOptions options) {
      return LockRequest.of(client.election(name, options));
    }
  };

  private static final int PERMITS = 3;

  private final LockType type;
  private final boolean excludesItself;

  TestedLock(LockType type, boolean excludesItself) {
    this.type = type;
    this.excludesItself = excludesItself;
  }

  /** Requests the lock. */
  abstract LockRequest request(LockClient client, String name, LockOptions options);

  /** Sends a conflicting request. */
  LockRequest conflictingRequest(LockClient client, String name, LockOptions options) {
    return request(client, name, options);
  }

  /** Returns the type of the lock. */
  LockType type() {
    return type;
  }

  /** Returns whether only one lease can be held at a time. */
  boolean excludesItself() {
    return excludesItself;
  }

  /**
   * Returns whether a loss is detected before the next renewal. For permits and readers it is not,
   * because every change by another holder would require a verification.
   */
  boolean isLossDetectedEarly() {
    return excludesItself && type != LockType.SEMAPHORE;
  }
}
