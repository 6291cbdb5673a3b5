package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/**
 * A waiting acquisition is granted or fails with the reason, and leaves no request in the queue.
 */
public abstract class WaitingContract extends ContractKit {

  @Test
  void acquire_holderReleases_isGrantedBeforeTheLeaseExpires() throws Exception {
    DistributedLock theirs = lockOfAnotherClient();
    Lease first = lockOfAnotherClient().acquire();
    Future<Lease> waiter = threads.submit(() -> theirs.acquire());
    assertThat(waiter.isDone()).isFalse();

    first.release();

    try (Lease second = waiter.get(20, SECONDS)) {
      assertThat(second.isHeld()).isTrue();
      assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
    }
  }

  /** The lease is held for longer than the delay after which a handover by message is verified. */
  @Test
  void fixedLease_grantedToAWaiter_excludesOthersUntilItEnds() throws Exception {
    LockOptions fixed = options().fixedLease(LONG).build();
    DistributedLock waiting = lock(client(), name, fixed);
    Lease first = lockOfAnotherClient().acquire();
    CompletableFuture<Lease> waiter = waiting.acquireAsync().toCompletableFuture();
    // By now, the waiter is queued.
    assertThat(lockOfAnotherClient().tryAcquire(SHORT_WAIT)).isEmpty();

    first.release();

    try (Lease second = waiter.get(20, SECONDS)) {
      assertThat(lockOfAnotherClient().tryAcquire(SHORT_WAIT.multipliedBy(2))).isEmpty();
      second.ensureHeld();
    }
  }

  @Test
  void acquire_afterTheHolderDied_isGrantedWhenItsLeaseExpires() throws Exception {
    LockOptions fixed = options().fixedLease(SHORT).build();
    Lease dead = lock(clientForShortLeases(), name, fixed).acquire();

    try (Lease next = lockOfAnotherClient().tryAcquire(EXPIRY_WAIT).orElseThrow()) {
      assertThat(next.isHeld()).isTrue();
      assertThat(dead.state()).isEqualTo(LeaseState.LOST);
    }
  }

  @Test
  void acquire_timesOut_throwsAnExceptionWithTheLockName() throws Exception {
    LockOptions shortWait = LockOptions.builder().waitTime(SHORT_WAIT).build();
    DistributedLock lock = lock(client(), name, shortWait);

    try (Lease lease = lockOfAnotherClient().acquire()) {
      assertThat(lease.isHeld()).isTrue();
      assertThatThrownBy(lock::acquire)
          .isInstanceOf(LockTimeoutException.class)
          .hasMessageContaining(name)
          .hasMessageContaining("is held by ");
    }
  }

  @Test
  void tryAcquire_timesOut_leavesNoRequestInTheQueue() throws Exception {
    DistributedLock lock = lockOfAnotherClient();
    Lease lease = lockOfAnotherClient().acquire();
    assertThat(lock.tryAcquire(SHORT_WAIT)).isEmpty();

    lease.release();

    assertLockIsFree();
  }

  @Test
  void acquire_interruptedWhileWaiting_throwsAndLeavesNoRequestInTheQueue() throws Exception {
    DistributedLock lock = lockOfAnotherClient();
    Lease lease = lockOfAnotherClient().acquire();
    AtomicReference<Thread> waiting = new AtomicReference<>();
    Future<Lease> waiter =
        threads.submit(() -> {
          waiting.set(Thread.currentThread());
          return lock.acquire();
        });
    await().until(() -> isParked(waiting.get()));

    waiting.get().interrupt();

    assertThatThrownBy(() -> waiter.get(20, SECONDS))
        .hasCauseInstanceOf(InterruptedException.class);
    lease.release();
    assertLockIsFree();
  }

  @Test
  void acquireAsync_cancelledWhileWaiting_leavesNoRequestInTheQueue() throws Exception {
    Lease lease = lockOfAnotherClient().acquire();
    CompletableFuture<Lease> waiter = lockOfAnotherClient().acquireAsync().toCompletableFuture();

    assertThat(waiter.cancel(true)).isTrue();
    lease.release();

    assertLockIsFree();
  }
}
