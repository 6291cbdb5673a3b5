package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.LEASE_TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.EngineFixture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class OwnerThreadTest {

  private final Thread holder = new Thread(() -> {}, "holder");

  @Test
  void of_withoutAThreadToInterrupt_isNull() {
    assertThat(OwnerThread.of(null, true)).isNull();
    assertThat(OwnerThread.of(holder, false)).isNull();
  }

  @Test
  void awaitInterrupt_byAnInterruptedThread_waits_andKeepsTheInterruptStatus() throws Exception {
    OwnerThread owner = OwnerThread.of(holder, true);
    AtomicBoolean interruptedAfterwards = new AtomicBoolean();
    Thread releasing =
        new Thread(
            () -> {
              Thread.currentThread().interrupt();
              owner.awaitInterrupt();
              interruptedAfterwards.set(Thread.interrupted());
            },
            "releasing");
    releasing.start();
    await().until(() -> releasing.getState() == Thread.State.WAITING);

    owner.interrupt();
    releasing.join();

    assertThat(interruptedAfterwards).isTrue();
  }

  @Test
  void release_ofALostLeaseWhoseInterruptIsUnderWay_returnsAfterIt() throws Exception {
    EngineFixture fixture = new EngineFixture();
    Lease lease =
        fixture.acquire(LockOptions.builder().fixedLease(LEASE_TIME).interruptOnLoss(true).build());
    AtomicBoolean interruptedAfterwards = new AtomicBoolean();
    Thread releasing =
        new Thread("releasing") {
          @Override
          public void run() {
            lease.release();
            interruptedAfterwards.set(Thread.interrupted());
          }

          /* Begins the release between the loss and the interrupt. */
          @Override
          public void interrupt() {
            if (getState() == State.NEW) {
              start();
              await().until(() -> getState() == State.WAITING || !isAlive());
            }
            super.interrupt();
          }
        };
    ((LeaseHandle) lease).managedLease().setHolderThread(releasing);

    fixture.runtime.advance(LEASE_TIME);
    releasing.join();

    assertThat(interruptedAfterwards).isTrue();
  }
}
