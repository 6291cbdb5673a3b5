package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.testkit.BusyMachine;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BusyMachine.class)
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
}
