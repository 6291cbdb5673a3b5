package io.holdfast.lock.contract;

import org.junit.jupiter.api.Nested;

/** Adds the contracts of read-write locks and of semaphores with a fixed capacity. */
public abstract class SharedKindsContractTest extends ExclusiveKindsContractTest {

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
