package io.holdfast.lock.contract;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import org.junit.jupiter.api.Nested;

/** Adds the contract of a mutex for a write lock, and for the only permit of a semaphore. */
public abstract class ExclusiveKindsContractTest extends MutexKindsContractTest {

  @Nested
  class AsWriteLock extends ExclusiveLockContract {
    @Override
    Deployment outer() {
      return ExclusiveKindsContractTest.this;
    }

    @Override
    public LockType type() {
      return LockType.READ_WRITE;
    }

    @Override
    public DistributedLock lock(LockClient client, String lockName, LockOptions options) {
      return client.readWriteLock(lockName, options).writeLock();
    }
  }

  @Nested
  class AsTheOnlyPermit extends ExclusiveLockContract {
    @Override
    Deployment outer() {
      return ExclusiveKindsContractTest.this;
    }

    @Override
    public LockType type() {
      return LockType.SEMAPHORE;
    }

    @Override
    public DistributedLock lock(LockClient client, String lockName, LockOptions options) {
      return client.semaphore(lockName, 1, options).permit();
    }
  }
}
