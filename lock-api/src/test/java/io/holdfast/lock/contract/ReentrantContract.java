package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReentrantDistributedLock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;

/** The view of a lock as a reentrant {@link Lock}. */
public abstract class ReentrantContract extends ContractKit {

  @Test
  void asLock_nestedOnOneThread_isReleasedByTheOutermostUnlock() throws Exception {
    LockClient client = client();
    DistributedLock theirs = lockOfAnotherClient();
    Lock lock = lock(client, name).asLock();

    lock.lock();
    try {
      assertThat(lock(client, name).asLock().tryLock()).isTrue();
      lock.unlock();
      assertThat(theirs.tryAcquire()).isEmpty();
    } finally {
      lock.unlock();
    }

    assertLockIsFree();
  }

  @Test
  void asLock_excludesOtherThreadsAndLosesNoUpdate() throws Exception {
    Lock lock = lockOfAnotherClient().asLock();
    AtomicInteger inside = new AtomicInteger();
    ConcurrentLinkedQueue<Integer> seen = new ConcurrentLinkedQueue<>();
    List<Future<?>> workers = new ArrayList<>();

    for (int t = 0; t < 4; t++) {
      workers.add(
          threads.submit(() -> {
            for (int i = 0; i < 20; i++) {
              lock.lock();
              try {
                seen.add(inside.incrementAndGet());
                inside.decrementAndGet();
              } finally {
                lock.unlock();
              }
            }
          }));
    }
    for (Future<?> worker : workers) {
      worker.get();
    }

    assertThat(seen).hasSize(80).containsOnly(1);
  }

  @Test
  void tryLock_whileAnotherThreadHoldsTheLock_returnsFalse() throws Exception {
    Lock lock = lockOfAnotherClient().asLock();
    lock.lock();
    try {
      assertThat(threads.submit(() -> lock.tryLock()).get(20, SECONDS)).isFalse();
      assertThat(threads.submit(() -> lock.tryLock(300, MILLISECONDS)).get(20, SECONDS)).isFalse();
      assertThat(lock.tryLock()).isTrue();
      lock.unlock();
    } finally {
      lock.unlock();
    }
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // The unlock is what the test checks.
  void asReentrantLock_lockDeletedMeanwhile_unlockThrows() throws Exception {
    ReentrantDistributedLock lock = lockOfAnotherClient().asReentrantLock();
    lock.lock();
    Lease lease = lock.lease();

    deleteLock(name);
    lease.renewAsync(LONG); // A quorum notices the loss only with a renewal.
    lease.ended().toCompletableFuture().get(20, SECONDS);

    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // The test checks the lease between the calls.
  void tryLock_nestedWithALongerLeaseTime_extendsTheLease() throws Exception {
    ReentrantDistributedLock lock = lockOfAnotherClient().asReentrantLock();
    lock.lock(LONG.toMillis() / 2, MILLISECONDS);

    assertThat(lock.tryLock(0, LONG.toMillis(), MILLISECONDS)).isTrue();

    assertThat(lock.lease().validity()).isGreaterThan(LONG.dividedBy(2));
    lock.unlock();
    lock.unlock();
    assertLockIsFree();
  }

  @Test
  void isLocked_isTrueWhileAnotherClientHoldsTheLock() throws Exception {
    ReentrantDistributedLock lock = lockOfAnotherClient().asReentrantLock();
    assertThat(lock.isLocked()).isFalse();

    Lease theirs = lockOfAnotherClient().tryAcquire().orElseThrow();
    assertThat(lock.isLocked()).isTrue();

    theirs.release();
    await().until(() -> !lock.isLocked()); // A release may return before all nodes have replied.
  }

  @Test
  void unlock_byAThreadWithoutTheLock_throws() {
    Lock lock = lockOfAnotherClient().asLock();

    assertThatThrownBy(lock::unlock)
        .isInstanceOf(IllegalMonitorStateException.class)
        .hasMessageContaining(name);
  }
}
