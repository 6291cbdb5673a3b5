package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Lease;
import java.util.concurrent.CompletableFuture;

/** The base of the contracts of semaphores. */
public abstract class SemaphoreKit extends ContractKit {

  final DistributedSemaphore semaphoreOfAnotherClient(int capacity) {
    return client().semaphore(name, capacity, HELD_FOR_AN_HOUR);
  }

  /** Queues an acquisition, and waits until it is in the backend's queue. */
  final CompletableFuture<Lease> queued(DistributedSemaphore semaphore, int permits)
      throws Exception {
    CompletableFuture<Lease> waiter =
        semaphore.permits(permits).acquireAsync().toCompletableFuture();
    DistributedLock probe = semaphoreOfAnotherClient(4).permit();
    await().until(() -> probe.tryAcquire().map(Lease::release).isEmpty());
    assertThat(waiter).isNotDone();
    return waiter;
  }
}
