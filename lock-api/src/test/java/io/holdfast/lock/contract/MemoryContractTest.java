package io.holdfast.lock.contract;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.SystemRuntime;
import io.holdfast.lock.testkit.MemoryBackend;
import org.junit.jupiter.api.Nested;

/** The contracts on the in-memory backend, in real time and with real threads. */
class MemoryContractTest extends KindsContractTest {

  private final SystemRuntime clock = closedAfterAll(SystemRuntime.start("store"));
  private final MemoryBackend.Store store = new MemoryBackend.Store(clock.time());

  @Nested
  class ReservationFaults extends ReservationFaultsContract {
    @Override
    protected Deployment deployment() {
      return MemoryContractTest.this;
    }
  }

  @Nested
  class Retention extends RetentionContract {
    @Override
    protected Deployment deployment() {
      return MemoryContractTest.this;
    }
  }

  @Override
  public LockClient newClient() {
    return DefaultLockClient.create(
        MemoryBackend.withTracking(store).patient(),
        LockOptions.defaults(),
        SystemRuntime.start("contract"));
  }

  @Override
  public void delete(LockType type, String lockName) {
    store.delete(type, lockName);
  }
}
