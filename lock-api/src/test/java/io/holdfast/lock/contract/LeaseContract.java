package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Guarantee;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.testkit.RealTime;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** How a lease is renewed, lost and released, and what it reports. */
public abstract class LeaseContract extends ContractKit {

  @Test
  void watchdog_keepsALeaseBeyondItsLeaseTime() throws Exception {
    LockOptions renewed = options().leaseTime(RENEWED).build();
    DistributedLock theirs = lockOfAnotherClient();

    try (Lease lease = lock(client(), name, renewed).acquire()) {
      assertThat(theirs.tryAcquire(RENEWED.plus(SHORT_WAIT))).isEmpty();
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void fixedLease_afterItsLeaseTime_isLostAndNotifiesItsListener() throws Exception {
    LockOptions fixed = options().fixedLease(SHORT).build();
    CountDownLatch notified = new CountDownLatch(1);
    Lease lease =
        lock(clientForShortLeases(), name, fixed).acquire().onLost(loss -> notified.countDown());

    assertThat(notified.await(20, SECONDS)).isTrue();

    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
    assertThat(lease.validity()).isZero();
    assertThatThrownBy(lease::ensureHeld)
        .isInstanceOfSatisfying(
            LeaseLostException.class,
            lost -> assertThat(lost.reason()).isEqualTo(LossReason.EXPIRED));
    assertThat(lease.release()).isEqualTo(ReleaseResult.EXPIRED);
  }

  @Test
  void renew_fixedLease_excludesOthersForTheNewTime() throws Exception {
    Duration firstLeaseTime = Duration.ofSeconds(4);
    LockOptions fixed = options().fixedLease(firstLeaseTime).build();
    DistributedLock theirs = lockOfAnotherClient();

    try (Lease lease = lock(clientForShortLeases(), name, fixed).acquire()) {
      lease.renewAsync(LONG).toCompletableFuture().get(20, SECONDS);

      assertThat(theirs.tryAcquire(firstLeaseTime.plus(SHORT_WAIT))).isEmpty();
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void renew_forAShorterTime_freesTheLockEarlier() throws Exception {
    LockOptions fixed = options().fixedLease(RealTime.OUTLASTS_WAITS).build();
    Lease lease = lock(clientForShortLeases(), name, fixed).acquire();

    lease.renewAsync(SHORT); // After a pause, the lease ends before this is confirmed.

    await().until(() -> lease.validity().compareTo(SHORT) < 0);
    assertThat(lease.ended().toCompletableFuture().get(15, SECONDS))
        .isEqualTo(new LeaseEnd.Lost(LossReason.EXPIRED));
    assertThat(lease.isHeld()).isFalse(); // Also keeps the lease from being garbage-collected.
    assertLockIsFree();
  }

  @Test
  void deletedLock_isReportedAsLostByTheNextRenewal() throws Exception {
    LockOptions renewed = options().leaseTime(RENEWED).build();
    Lease lease = lock(client(), name, renewed).acquire();

    deleteLock(name);

    LeaseEnd end = lease.ended().toCompletableFuture().get(20, SECONDS);
    assertThat(end).isEqualTo(new LeaseEnd.Lost(LossReason.GONE));
  }

  @Test
  void release_afterAnotherClientAcquired_keepsItsLock() throws Exception {
    Lease mine = lockOfAnotherClient().acquire();
    deleteLock(name);
    Lease theirs = lockOfAnotherClient().acquire();

    // With early detection the lease is lost before the other client acquires the lock.
    assertThat(mine.release()).isIn(ReleaseResult.NOT_OWNER, ReleaseResult.EXPIRED);

    assertThat(lockOfAnotherClient().tryAcquire()).isEmpty();
    assertThat(theirs.release()).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void release_repeated_returnsAlreadyReleasedAndKeepsTheNextLease() throws Exception {
    DistributedLock lock = lockOfAnotherClient();
    Lease lease = lock.acquire();

    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
    try (Lease next = lock.acquire()) {
      assertThat(lease.release()).isEqualTo(ReleaseResult.ALREADY_RELEASED);
      assertThat(lockOfAnotherClient().tryAcquire()).isEmpty();
      next.ensureHeld();
    }
  }

  @Test
  void release_ofADeletedLock_returnsExpired() throws Exception {
    Lease lease = lockOfAnotherClient().acquire();
    deleteLock(name);

    assertThat(lease.release()).isEqualTo(ReleaseResult.EXPIRED);
  }

  @Test
  void release_byAnotherThread_succeeds() throws Exception {
    Lease lease = lockOfAnotherClient().acquire();

    assertThat(threads.submit(lease::release).get(20, SECONDS)).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void releaseAsync_completesWithTheResult() throws Exception {
    Lease lease = lockOfAnotherClient().acquire();

    assertThat(lease.releaseAsync().toCompletableFuture().get(20, SECONDS))
        .isEqualTo(ReleaseResult.RELEASED);
    assertThat(lease.state()).isEqualTo(LeaseState.RELEASED);
  }

  @Test
  void releaseAfter_clientClosed_excludesOthersUntilTheDelayEnds() throws Exception {
    LockClient client = clientToClose();
    Lease lease = lock(client, name).acquire();

    assertThat(lease.releaseAfter(LONG).toCompletableFuture().get(20, SECONDS))
        .isEqualTo(ReleaseResult.RELEASED);
    client.close();

    assertThat(lease.state()).isEqualTo(LeaseState.RELEASED);
    assertThat(lockOfAnotherClient().tryAcquire(SHORT_WAIT)).isEmpty();
  }

  @Test
  void releaseAfter_delayElapsed_freesTheLock() throws Exception {
    lockOfAnotherClient().acquire().releaseAfter(SHORT_WAIT);

    assertLockIsFree();
  }

  @Test
  void fencingToken_increasesWithEveryGrant() throws Exception {
    DistributedLock one = lockOfAnotherClient();
    DistributedLock other = lockOfAnotherClient();
    long highest = 0;

    for (int i = 0; i < 20; i++) {
      try (Lease lease = (i % 2 == 0 ? one : other).acquire()) {
        assertThat(lease.fencingToken()).isGreaterThan(highest);
        highest = lease.fencingToken();
      }
    }
  }

  @Test
  void withLease_actionThrows_releasesAndRethrows() throws Exception {
    DistributedLock lock = lockOfAnotherClient();

    assertThatThrownBy(() ->
            lock.withLease(lease -> {
              deleteLock(name);
              throw new IllegalStateException("the body's own");
            }))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the body's own")
        .hasNoSuppressedExceptions();
    assertLockIsFree();
  }

  @Test
  void withLease_leaseLostDuringTheAction_throwsAfterTheActionEnds() throws Exception {
    LockOptions options = options().leaseTime(RENEWED).build();
    DistributedLock lock = lock(client(), name, options);
    AtomicBoolean ended = new AtomicBoolean();

    assertThatThrownBy(() ->
            lock.withLease(lease -> {
              loseLock(lease);
              ended.set(true);
            }))
        .isInstanceOfSatisfying(
            LeaseLostException.class, lost -> assertThat(lost.reason()).isEqualTo(LossReason.GONE));
    assertThat(ended).isTrue();
    assertThatThrownBy(() ->
            lock.callWithLease(lease -> {
              loseLock(lease);
              return "result";
            }))
        .isInstanceOf(LeaseLostException.class);
  }

  /**
   * Deletes the lock. On a quorum, a release does not detect this, so the client must do so first.
   */
  private void loseLock(Lease lease) throws Exception {
    deleteLock(name);
    if (lease.guarantee() instanceof Guarantee.Quorum) {
      lease.ended().toCompletableFuture().get(20, SECONDS);
    }
  }

  @Test
  void callWithLease_returnsTheResult() throws Exception {
    long token = lockOfAnotherClient().callWithLease(Lease::fencingToken);

    assertThat(token).isPositive();
    assertLockIsFree();
  }

  @Test
  void interruptOnLoss_interruptsTheThreadThatAcquired() throws Exception {
    LockOptions options = options().leaseTime(RENEWED).interruptOnLoss(true).build();
    DistributedLock lock = lock(client(), name, options);
    CountDownLatch acquired = new CountDownLatch(1);
    Future<Boolean> holder =
        threads.submit(() -> {
          try (Lease lease = lock.acquire()) {
            acquired.countDown();
            new CountDownLatch(1).await();
            return lease.isHeld();
          } catch (InterruptedException e) {
            return true;
          }
        });
    assertThat(acquired.await(20, SECONDS)).isTrue();

    deleteLock(name);

    assertThat(holder.get(20, SECONDS)).isTrue();
  }
}
