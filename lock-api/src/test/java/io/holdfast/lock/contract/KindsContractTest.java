package io.holdfast.lock.contract;

import io.holdfast.lock.LockType;
import org.junit.jupiter.api.Nested;

/** The contracts of every kind of lock, for a backend that supports them all. */
public abstract class KindsContractTest extends SharedKindsContractTest {

  @Override
  protected LockType typeOfElections() {
    return LockType.ELECTION;
  }

  /** Returns false if a grant can stay unconfirmed, so that its request is repeated. */
  protected boolean confirmsEveryGrant() {
    return true;
  }

  @Nested
  class CapacityChange extends CapacityChangeContract {
    @Override
    protected Deployment deployment() {
      return KindsContractTest.this;
    }
  }

  @Nested
  class Latch extends LatchContract {
    @Override
    protected Deployment deployment() {
      return KindsContractTest.this;
    }
  }

  @Nested
  class ReservedMutex extends ReservationContract {
    @Override
    protected Deployment deployment() {
      return KindsContractTest.this;
    }
  }

  @Nested
  class ReservedMultiLock extends MultiReservationContract {
    @Override
    protected Deployment deployment() {
      return KindsContractTest.this;
    }
  }

  @Nested
  class Observation extends ObservationContract {
    @Override
    protected boolean hasOneNumberPerTerm() {
      return confirmsEveryGrant();
    }

    @Override
    protected Deployment deployment() {
      return KindsContractTest.this;
    }
  }
}
