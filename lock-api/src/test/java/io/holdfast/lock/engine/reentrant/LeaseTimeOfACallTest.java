package io.holdfast.lock.engine.reentrant;

import static io.holdfast.lock.engine.EngineFixture.LEASE_TIME;
import static io.holdfast.lock.engine.EngineFixture.NAME;
import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.ReentrantDistributedReadWriteLock;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.LeaseTimeChange;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.MemoryBackend;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lock lasts as long as the longest of the calls that hold it has asked. */
// The tests lock and unlock in orders that a finally block cannot express.
@SuppressWarnings("LockNotBeforeTry")
class LeaseTimeOfACallTest {

  private final EngineFixture fixture = new EngineFixture();
  private final ReentrantDistributedLock lock = fixture.client.reentrantLock(NAME);

  /** Near zero, a sum of two times could pass for their difference. */
  @BeforeEach
  void advanceClock() {
    fixture.runtime.advance(Duration.ofHours(5));
  }

  /** Returns a client that is paused for two seconds after each grant. */
  private LockClient slowClient() {
    LockEvents pausing =
        new LockEvents() {
          @Override
          public Holding holding(String group, LockKind kind, String lockName, long fencingToken) {
            fixture.runtime.pause(Duration.ofSeconds(2));
            return Holding.UNHEARD;
          }
        };
    return DefaultLockClient.create(
        fixture.backend, LockOptions.defaults(), fixture.runtime, pausing);
  }

  /** Runs a call that waits for an extension, while another thread runs the timer that sends it. */
  private void extending(Runnable call) throws InterruptedException {
    fixture.backend.patient();
    Thread caller = Thread.currentThread();
    AtomicBoolean isDone = new AtomicBoolean();
    Thread timer =
        new Thread(
            () -> {
              while (!isDone.get() && caller.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
              }
              // The caller must not continue while this thread uses the virtual clock.
              fixture.backend.inject(MemoryBackend.Fault.DELAYS_REPLY);
              fixture.runtime.advance(Duration.ZERO);
              fixture.backend.inject(MemoryBackend.Fault.NONE);
              fixture.backend.sendDelayedReplies();
            },
            "timer");
    timer.start();
    try {
      call.run();
    } finally {
      isDone.set(true);
      timer.join();
    }
  }

  private void advanceSeconds(long seconds) {
    fixture.runtime.advance(Duration.ofSeconds(seconds));
  }

  /** The client ends a lease one percent early. */
  private void assertExpiresAfter(Duration time) {
    fixture.runtime.advance(time.multipliedBy(98).dividedBy(100));
    assertThat(fixture.store.isAnythingHeld()).isTrue();
    fixture.runtime.advance(time.multipliedBy(2).dividedBy(100));
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void tryLock_withALeaseTime_expiresAfterIt() throws Exception {
    assertThat(lock.tryLock(0, 100, SECONDS)).isTrue();

    assertExpiresAfter(Duration.ofSeconds(100));
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 0, Long.MIN_VALUE})
  void lock_withoutAPositiveLeaseTime_isRenewed_evenIfTheOptionsAreFixed(long leaseTime) {
    LockOptions fixed = LockOptions.builder().fixedLease(LEASE_TIME).build();

    fixture.client.lock(NAME, fixed).asReentrantLock().lock(leaseTime, SECONDS);

    advanceSeconds(600);
    assertThat(lock.isHeldByCurrentThread()).isTrue();
  }

  @Test
  void tryLock_withALeaseTime_whileAnotherClientHoldsTheLock_returnsFalse() throws Exception {
    fixture.acquireByOther();

    assertThat(lock.tryLock(0, 100, SECONDS)).isFalse();
  }

  @Test
  void tryLock_withALeaseTime_byAnInterruptedHolder_throws() {
    lock.lock();
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> lock.tryLock(0, 100, SECONDS))
        .isInstanceOf(InterruptedException.class);
  }

  @Test
  void lock_withALeaseTimeOutOfRange_throwsWithoutCountingAHold() {
    lock.lock();

    assertThatThrownBy(() -> lock.lock(9, MILLISECONDS)).hasMessageContaining("leaseTime must be");
    assertThatThrownBy(() -> lock.tryLock(0, Long.MAX_VALUE, DAYS))
        .isInstanceOf(IllegalArgumentException.class);

    assertThat(lock.getHoldCount()).isEqualTo(1);
  }

  @Test
  void nestedLongerLease_extendsTheLock_alsoBeyondItsUnlock() throws Exception {
    lock.lock(800, MILLISECONDS);

    extending(() -> lock.lock(20, SECONDS));
    lock.unlock();

    assertExpiresAfter(Duration.ofSeconds(20));
  }

  @Test
  void nestedEqualLease_countsFromItsCall() throws Exception {
    lock.lock(20, SECONDS);
    advanceSeconds(15);

    extending(() -> lock.lock(20, SECONDS));

    assertExpiresAfter(Duration.ofSeconds(20));
  }

  @Test
  void nestedShorterLease_changesNothing() {
    lock.lock(20, SECONDS);

    lock.lock(1, SECONDS);

    assertThat(fixture.backend.requests()).isEqualTo(1);
    assertExpiresAfter(Duration.ofSeconds(20));
  }

  @Test
  void nestedShorterLease_lateInTheOuterOne_sendsNoRequest() {
    lock.lock(20, SECONDS);
    advanceSeconds(10);

    lock.lock(1, SECONDS);

    advanceSeconds(0);
    assertThat(fixture.backend.renewalBatches()).isZero();
  }

  @Test
  void lock_whoseGrantArrivesLate_doesNotExtendItsOwnLease() {
    slowClient().reentrantLock(NAME).lock(20, SECONDS);

    assertExpiresAfter(Duration.ofSeconds(18));
  }

  @Test
  void multiLock_whoseSharedPartExpiresDuringTheAcquisition_isNotHeld() {
    LockClient client = slowClient();
    client.reentrantLock(NAME).lock(3, SECONDS);

    assertThat(client.multiLock(List.of(NAME, "b")).asLock().tryLock()).isFalse();

    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void multiLock_whoseSharedPartIsGoneAtItsExtension_isNotHeld() throws Exception {
    lock.lock(1, SECONDS);
    fixture.store.delete(NAME);
    ReentrantDistributedLock both = fixture.client.multiLock(List.of(NAME, "b")).asReentrantLock();

    extending(() -> assertThat(both.tryLock()).isFalse());

    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void multiLock_extendsItsSharedPart() throws Exception {
    lock.lock(1, SECONDS);
    ReentrantDistributedLock both = fixture.client.multiLock(List.of(NAME, "b")).asReentrantLock();

    extending(() -> assertThat(both.tryLock()).isTrue());

    advanceSeconds(600);
    assertThat(both.isHeldByCurrentThread()).isTrue();
  }

  @Test
  void sharedPart_lastsAsLongAsItsLongestHold_notItsLatest() {
    ReentrantDistributedLock both = fixture.client.multiLock(List.of(NAME, "b")).asReentrantLock();
    both.lock();
    lock.lock(1, HOURS);
    fixture.client.multiLock(List.of(NAME, "c")).asReentrantLock().lock(1, SECONDS);

    both.unlock();

    assertExpiresAfter(Duration.ofHours(1));
  }

  @Test
  void extension_ofALeaseThatHasJustExpired_fails() {
    lock.lock(1, SECONDS);
    fixture.runtime.pause(Duration.ofSeconds(1));

    assertThat(
            LeaseTimeChange.awaitExtension((LeaseHandle) lock.lease(), LockOptions.defaults(), 0))
        .isFalse();
  }

  @Test
  void extension_onAnIoThread_isRefused() {
    lock.lock(1, SECONDS);
    fixture.backend.treatAsIoThread(Thread.currentThread());

    assertThatThrownBy(() -> lock.lock(1, HOURS)).hasMessageContaining("an I/O thread");
  }

  @Test
  void nestedFixedLease_withinARenewedOne_leavesItRenewed() {
    lock.lock();

    lock.lock(1, SECONDS);
    advanceSeconds(600);
    lock.unlock();
    advanceSeconds(600);

    assertThat(lock.getHoldCount()).isEqualTo(1);
  }

  @Test
  void nestedRenewedLease_isRenewedUntilItsUnlock() throws Exception {
    lock.lock(800, MILLISECONDS);

    extending(lock::lock);
    lock.lock();
    lock.unlock();
    advanceSeconds(600);
    lock.unlock();

    assertThat(lock.isHeldByCurrentThread()).isTrue();
    fixture.runtime.advance(LEASE_TIME);
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void nestedRenewedLease_doesNotShortenALongFixedOne() {
    lock.lock(1, HOURS);

    lock.lock();
    advanceSeconds(0);
    lock.unlock();

    assertExpiresAfter(Duration.ofHours(1));
  }

  @Test
  void nestedRenewedLease_doesNotShortenAFixedLeaseThatItsHolderHasExtended() {
    lock.lock(1, SECONDS);
    lock.lease().renewAsync(Duration.ofHours(1));
    advanceSeconds(0);

    lock.lock();
    advanceSeconds(0);
    lock.unlock();

    fixture.runtime.advance(Duration.ofMinutes(58));
    assertThat(lock.isHeldByCurrentThread()).isTrue();
  }

  @Test
  void nestedCall_whoseExtensionIsNotConfirmed_throwsAndAsksForNoRenewal() {
    lock.lock(1, SECONDS);

    assertThatThrownBy(lock::lock).isInstanceOf(LockUnavailableException.class);

    assertThat(lock.getHoldCount()).isEqualTo(1);
    fixture.runtime.advance(LEASE_TIME);
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void nestedCall_whoseExtensionFindsTheLockGone_acquiresItAgain() throws Exception {
    lock.lock(1, SECONDS);
    fixture.store.delete(NAME);

    extending(() -> lock.lock(20, SECONDS));

    assertThat(fixture.store.isHeld(NAME)).isTrue();
    lock.unlock();
    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void lock_inAnActionWithAFixedLease_extendsThat() throws Exception {
    LockOptions fixed = LockOptions.builder().fixedLease(Duration.ofSeconds(1)).build();

    fixture
        .client
        .lock(NAME, fixed)
        .withLease(lease -> {
          extending(lock::lock);
          advanceSeconds(600);
          lock.unlock();
          assertThat(lease.isHeld()).isTrue();
        });
  }

  @Test
  void multiLock_whoseSharedPartIsNotExtended_releasesTheOtherParts() {
    lock.lock(1, SECONDS);
    ReentrantDistributedLock both = fixture.client.multiLock(List.of(NAME, "b")).asReentrantLock();

    assertThatThrownBy(both::lock).isInstanceOf(LockUnavailableException.class);

    assertThat(both.getHoldCount()).isZero();
    assertThat(fixture.store.isHeld("b")).isFalse();
  }

  @Test
  void fixedPart_ofARenewedMultiLockThatIsUnlockedFirst_expiresAfterItsOwnTime() {
    ReentrantDistributedLock both = fixture.client.multiLock(List.of(NAME, "b")).asReentrantLock();
    both.lock();
    lock.lock(1, HOURS);

    both.unlock();

    assertExpiresAfter(Duration.ofHours(1));
  }

  @Test
  void readLock_afterADowngrade_lastsAsLongAsItsLongestCallHasAsked() {
    ReentrantDistributedReadWriteLock views = fixture.client.readWriteLock(NAME).asReadWriteLock();
    views.writeLock().lock();
    views.readLock().lock(1, SECONDS);
    views.readLock().lock(1, HOURS);

    views.writeLock().unlock();

    assertExpiresAfter(Duration.ofHours(1));
  }

  @Test
  void readLock_afterADowngrade_isRenewedIfANestedCallHasAsked() {
    ReentrantDistributedReadWriteLock views = fixture.client.readWriteLock(NAME).asReadWriteLock();
    views.writeLock().lock();
    views.readLock().lock(1, SECONDS);
    views.readLock().lock();

    views.writeLock().unlock();

    advanceSeconds(600);
    assertThat(views.readLock().getHoldCount()).isEqualTo(2);
  }

  @Test
  void isLocked_forTheHolder_sendsNoRequest() {
    lock.lock();

    assertThat(lock.isLocked()).isTrue();
    assertThat(fixture.backend.requests()).isEqualTo(1);
  }

  @Test
  void isLocked_forALockThatIsOnlyRetained_isFalse() throws Exception {
    LockOptions retained = LockOptions.builder().retain(Duration.ofMinutes(1)).build();
    LockClient retaining =
        DefaultLockClient.create(
            MemoryBackend.withTracking(fixture.store), retained, fixture.runtime);
    retaining.lock(NAME).withLease(lease -> assertThat(lock.isLocked()).isTrue());

    assertThat(fixture.store.isHeld(NAME)).isTrue();
    assertThat(lock.isLocked()).isFalse();
  }
}
