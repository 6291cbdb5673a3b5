package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Mutexes that a client retains between two leases, for a backend that allows it. */
public abstract class RetentionContract extends ContractKit {

  private static final LockOptions RETAINED =
      HELD_FOR_AN_HOUR.toBuilder().retain(Duration.ofHours(1)).build();

  private DistributedLock retainedLockOfAnotherClient() {
    return lock(client(), name, RETAINED);
  }

  @Test
  void retainedLock_acquiredAgain_hasAGreaterToken() throws Exception {
    DistributedLock lock = retainedLockOfAnotherClient();
    Lease first = lock.acquire();
    assertThat(first.release()).isEqualTo(ReleaseResult.RELEASED);

    try (Lease second = lock.acquire()) {
      assertThat(second.isHeld()).isTrue();
      assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
    }
  }

  @Test
  void retainedLock_acquiredByAnotherClient_hasAGreaterToken() throws Exception {
    DistributedLock lock = retainedLockOfAnotherClient();
    lock.acquire().release();
    Lease last = lock.acquire();
    last.release();

    try (Lease others = lockOfAnotherClient().acquire()) {
      assertThat(others.fencingToken()).isGreaterThan(last.fencingToken());
    }
  }

  @Test
  void tryAcquire_whileTheRetainedLockIsHeld_returnsEmpty() throws Exception {
    DistributedLock lock = retainedLockOfAnotherClient();
    lock.acquire().release();

    try (Lease again = lock.acquire()) {
      assertThat(lockOfAnotherClient().tryAcquire(Duration.ZERO)).isEmpty();
      assertThat(lock.tryAcquire(Duration.ZERO)).isEmpty();
      again.ensureHeld();
    }
    assertLockIsFree();
  }

  @Test
  void tryReserve_ofALockThatAnyClientRetains_succeeds() throws Exception {
    DistributedLock retaining = retainedLockOfAnotherClient();

    for (DistributedLock lock : List.of(retaining, lockOfAnotherClient())) {
      retaining.acquire().release();

      assertThat(lock.tryReserve("ann", Duration.ofHours(1))).isTrue();

      assertThat(retaining.tryAcquire()).isEmpty();
      lock.tryResume("ann").orElseThrow().close();
    }
  }

  @Test
  void tryReserve_whileTheRetainedLockIsHeld_returnsFalse() throws Exception {
    try (Lease lease = retainedLockOfAnotherClient().acquire()) {
      assertThat(lockOfAnotherClient().tryReserve("ann", Duration.ofHours(1))).isFalse();
      lease.ensureHeld();
    }
  }

  @Test
  void reserve_ofALeaseOfARetainedLock_endsTheRetention() throws Exception {
    DistributedLock lock = retainedLockOfAnotherClient();
    lock.acquire().release();
    Lease last = lock.acquire();

    last.reserve("ann", Duration.ofHours(1));

    assertThat(lock.tryAcquire()).isEmpty();
    try (Lease resumed = lockOfAnotherClient().tryResume("ann").orElseThrow()) {
      assertThat(resumed.fencingToken()).isGreaterThan(last.fencingToken());
    }
  }

  @Test
  void close_freesRetainedLocks() throws Exception {
    LockClient client = clientToClose();
    lock(client, name, RETAINED).acquire().release();

    client.close();

    assertLockIsFree();
  }
}
