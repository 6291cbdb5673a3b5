package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** No more permits are held than exist, and they expire, in whatever order waiters are served. */
public abstract class UnorderedSemaphoreContract extends SemaphoreKit {

  @Test
  void permit_allPermitsHeld_isNotGranted() throws Exception {
    DistributedSemaphore mine = semaphoreOfAnotherClient(2);
    DistributedSemaphore theirs = semaphoreOfAnotherClient(2);

    Lease one = mine.permit().acquire();
    Lease two = theirs.permit().acquire();

    assertThat(mine.permit().tryAcquire()).isEmpty();
    one.release();
    assertThat(mine.permit().tryAcquire()).isPresent();
    assertThat(two.isHeld()).isTrue();
  }

  @Test
  void permits_requestedTogether_areGrantedAllOrNone() throws Exception {
    DistributedSemaphore semaphore = semaphoreOfAnotherClient(4);

    try (Lease three = semaphore.permits(3).acquire()) {
      assertThat(semaphore.permits(2).tryAcquire()).isEmpty();
      assertThat(semaphore.available()).isEqualTo(1);
      assertThat(semaphore.permit().tryAcquire()).isPresent();
      three.ensureHeld();
    }
  }

  @Test
  void heldPermits_underContention_neverExceedTheCapacity() throws Exception {
    AtomicInteger held = new AtomicInteger();
    AtomicInteger maxHeld = new AtomicInteger();
    List<Future<?>> workers = new ArrayList<>();
    for (int c = 0; c < 3; c++) {
      DistributedSemaphore semaphore = client().semaphore(name, 3, LONG_WAIT);
      for (int t = 0; t < 3; t++) {
        int permits = 1 + t;
        workers.add(
            threads.submit(() -> {
              for (int i = 0; i < 15; i++) {
                semaphore
                    .permits(permits)
                    .withLease(lease -> {
                      maxHeld.accumulateAndGet(held.addAndGet(permits), Math::max);
                      held.addAndGet(-permits);
                    });
              }
              return null;
            }));
      }
    }

    for (Future<?> worker : workers) {
      worker.get();
    }

    assertThat(maxHeld.get()).isBetween(1, 3);
    assertThat(semaphoreOfAnotherClient(3).available()).isEqualTo(3);
  }

  @Test
  void permits_ofADeadHolder_areFreedWhenItsLeaseExpires() throws Exception {
    LockOptions fixed = options().fixedLease(SHORT).build();
    Lease dead = clientForShortLeases().semaphore(name, 2, fixed).permits(2).acquire();

    try (Lease next =
        semaphoreOfAnotherClient(2).permits(2).tryAcquire(EXPIRY_WAIT).orElseThrow()) {
      assertThat(next.isHeld()).isTrue();
      assertThat(dead.state()).isEqualTo(LeaseState.LOST);
    }
  }

  @Test
  @UndoneByFailover
  void smallRequest_behindACancelledLargeOne_isGranted() throws Exception {
    Lease held = semaphoreOfAnotherClient(4).permits(2).acquire();
    CompletableFuture<Lease> many = queued(semaphoreOfAnotherClient(4), 4);
    CompletableFuture<Lease> few = queued(semaphoreOfAnotherClient(4), 1);

    many.cancel(true);

    assertThat(few.get(20, SECONDS).isHeld()).isTrue();
    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void waiters_ofOneClient_doNotWaitForEachOther() throws Exception {
    Lease all = semaphoreOfAnotherClient(4).permits(4).acquire();
    DistributedSemaphore theirs = semaphoreOfAnotherClient(4);
    List<CompletableFuture<Lease>> waiters = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      waiters.add(queued(theirs, 1));
    }

    all.release();

    for (CompletableFuture<Lease> waiter : waiters) {
      assertThat(waiter.get(20, SECONDS).isHeld()).isTrue();
    }
  }

  @Test
  void invalidNumber_throws() {
    DistributedSemaphore semaphore = semaphoreOfAnotherClient(2);

    assertThatThrownBy(() -> semaphoreOfAnotherClient(0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("capacity must be 1 or more, was 0");
    assertThatThrownBy(() -> semaphore.permits(3))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("permits must be 1..2, was 3");
    assertThatThrownBy(() -> semaphore.changeCapacity(-1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("capacity must be 1 or more, was -1");
  }

  @Test
  void fencingToken_ofPermitsHeldAtTheSameTime_increasesWithEveryGrant() throws Exception {
    DistributedLock permit = semaphoreOfAnotherClient(3).permit();
    List<Long> tokens = new ArrayList<>();

    for (int i = 0; i < 3; i++) {
      tokens.add(permit.acquire().fencingToken());
    }

    assertThat(tokens).isSorted().doesNotHaveDuplicates();
  }
}
