package io.holdfast.lock.contract;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.LockKind.Family;
import org.junit.jupiter.api.Nested;

/** Adds the contracts of read-write locks and of semaphores with a fixed capacity. */
public abstract class SharedKindsContractTest extends MutexKindsContractTest {

  @Nested
  class AsWriteLock extends ExclusiveLockContract {
    @Override
    Deployment outer() {
      return SharedKindsContractTest.this;
    }

    @Override
    public Family family() {
      return Family.READ_WRITE;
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
      return SharedKindsContractTest.this;
    }

    @Override
    public Family family() {
      return Family.SEMAPHORE;
    }

    @Override
    public DistributedLock lock(LockClient client, String lockName, LockOptions options) {
      return client.semaphore(lockName, 1, options).permit();
    }
  }

  @Nested
  class ReadWrite extends ReadWriteContract {
    @Override
    protected Deployment deployment() {
      return SharedKindsContractTest.this;
    }
  }

  @Nested
  class Semaphore extends SemaphoreContract {
    @Override
    protected Deployment deployment() {
      return SharedKindsContractTest.this;
    }
  }
}
