package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The capacity of a semaphore can be changed for all clients. */
@UndoneByFailover
public abstract class CapacityChangeContract extends SemaphoreKit {

  private static final Duration SOON = Duration.ofSeconds(20);

  @Test
  void changeCapacity_appliesToAllClients() throws Exception {
    DistributedSemaphore mine = semaphoreOfAnotherClient(2);
    DistributedSemaphore theirs = semaphoreOfAnotherClient(2);
    assertThat(mine.capacity()).isEqualTo(2);

    theirs.changeCapacity(3);

    assertThat(mine.capacity()).isEqualTo(3);
    for (int i = 0; i < 3; i++) {
      assertThat(mine.permit().tryAcquire()).isPresent();
    }
    assertThat(theirs.permit().tryAcquire()).isEmpty();
  }

  @Test
  void changeCapacity_increased_grantsWaitingRequests() throws Exception {
    DistributedSemaphore semaphore = semaphoreOfAnotherClient(2);
    Lease held = semaphore.permits(2).acquire();
    CompletableFuture<Lease> waiter = queued(semaphoreOfAnotherClient(2), 1);

    semaphore.changeCapacity(3);

    assertThat(waiter.get(20, SECONDS).isHeld()).isTrue();
    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void changeCapacity_belowTheHeldPermits_keepsLeasesAndDelaysNewOnes() throws Exception {
    DistributedSemaphore semaphore = semaphoreOfAnotherClient(3);
    List<Lease> held = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      held.add(semaphore.permit().acquire());
    }

    semaphore.changeCapacity(1);

    assertThat(held).allMatch(Lease::isHeld);
    assertThat(semaphore.available()).isEqualTo(-2);
    held.get(0).release();
    held.get(1).release();
    assertThat(semaphore.permit().tryAcquire()).isEmpty();
    held.get(2).release();
    assertThat(semaphore.permit().tryAcquire()).isPresent();
  }

  @Test
  void requestAboveTheCapacity_blocksNoOtherAndIsGrantedOnceItFits() throws Exception {
    DistributedSemaphore semaphore = semaphoreOfAnotherClient(3);
    do { // A failover can undo the change, until replicas have acknowledged a later grant.
      semaphore.changeCapacity(1);
      semaphore.permit().acquire().release();
    } while (semaphore.capacity() != 1);
    CompletableFuture<Lease> tooMany = semaphore.permits(3).acquireAsync().toCompletableFuture();

    try (Lease one = semaphoreOfAnotherClient(3).permit().tryAcquire(SOON).orElseThrow()) {
      assertThat(one.isHeld()).isTrue();
      assertThat(tooMany).isNotDone();
    }
    semaphore.changeCapacity(3);

    assertThat(tooMany.get(20, SECONDS).isHeld()).isTrue();
  }
}
