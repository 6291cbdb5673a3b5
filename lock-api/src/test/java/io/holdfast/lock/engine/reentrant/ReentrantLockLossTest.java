package io.holdfast.lock.engine.reentrant;

import static io.holdfast.lock.engine.EngineFixture.LEASE_TIME;
import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.engine.EngineFixture;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** What the view of {@link io.holdfast.lock.DistributedLock#asReentrantLock()} tells. */
// The tests lock and unlock in orders that a finally block cannot express.
@SuppressWarnings("LockNotBeforeTry")
class ReentrantLockLossTest {

  private static final LockOptions FIXED = LockOptions.builder().fixedLease(LEASE_TIME).build();

  private final EngineFixture fixture = new EngineFixture();
  private final ReentrantDistributedLock lock = fixture.client.lock(NAME, FIXED).asReentrantLock();

  @Test
  void unlock_ofAnExpiredLease_throws_andTheLockCanBeAcquiredAgain() {
    lock.lock();
    fixture.runtime.advance(LEASE_TIME);

    assertThatThrownBy(lock::unlock)
        .isInstanceOfSatisfying(
            LeaseLostException.class,
            loss -> assertThat(loss.reason()).isEqualTo(LossReason.EXPIRED));

    assertThat(lock.getHoldCount()).isZero();
    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void unlock_ofADeletedLock_throws() {
    lock.lock();
    fixture.store.delete(NAME);

    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void unlock_ofALockThatAnotherClientTookOver_throws() {
    lock.lock();
    fixture.store.takeOver(NAME);

    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void unlock_nestedOnALostLease_throwsOnlyWithTheLastHold() {
    lock.lock();
    lock.lock();
    fixture.runtime.advance(LEASE_TIME);

    assertThatCode(lock::unlock).doesNotThrowAnyException();
    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void unlock_ofAMultiLockThatLostOnePart_throwsAndFreesTheOthers() {
    ReentrantDistributedLock both =
        fixture.client.multiLock(List.of("a", "b"), FIXED).asReentrantLock();
    both.lock();
    fixture.store.delete("b");

    assertThatThrownBy(both::unlock)
        .isInstanceOf(LeaseLostException.class)
        .hasMessageContaining("'b'");
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void unlock_withoutALoss_doesNotThrow() {
    lock.lock();

    lock.unlock();

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void holdCount_countsTheHoldsOfAllViews() {
    lock.lock();
    fixture.client.lock(NAME).asLock().lock();

    assertThat(lock.getHoldCount()).isEqualTo(2);
    assertThat(lock.isHeldByCurrentThread()).isTrue();
  }

  @Test
  void owner_isTheThreadThatHoldsTheLock_forEveryThread() throws Exception {
    assertThat(lock.owner()).isEmpty();
    lock.lock();
    AtomicReference<Thread> seen = new AtomicReference<>();

    Thread other =
        new Thread(
            () -> {
              seen.set(lock.owner().orElseThrow());
              assertThat(lock.isHeldByCurrentThread()).isFalse();
            },
            "other");
    other.start();
    other.join();

    assertThat(seen).hasValue(Thread.currentThread());
  }

  @Test
  void lease_isThatOfTheCurrentThread() {
    assertThatThrownBy(lock::lease).isInstanceOf(IllegalMonitorStateException.class);
    lock.lock();

    Lease lease = lock.lease();

    assertThat(lease.lockName()).isEqualTo(NAME);
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void lease_ofAMultiLock_hasAllParts() {
    ReentrantDistributedLock both = fixture.client.multiLock(List.of("a", "b")).asReentrantLock();
    both.lock();

    assertThat(both.lease().parts()).extracting(Lease::lockName).containsExactly("a", "b");
  }
}
