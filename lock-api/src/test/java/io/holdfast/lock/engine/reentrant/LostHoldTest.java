package io.holdfast.lock.engine.reentrant;

import static io.holdfast.lock.engine.EngineFixture.LEASE_TIME;
import static io.holdfast.lock.engine.EngineFixture.NAME;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.lock.DistributedLock.LeaseAction;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.ReentrantDistributedReadWriteLock;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.Logback;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A thread that has lost a lock, or has left its fixed lease to expire. */
// The tests lock and unlock in orders that a finally block cannot express.
@SuppressWarnings("LockNotBeforeTry")
class LostHoldTest {

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final EngineFixture fixture = new EngineFixture();
  private final ReentrantDistributedLock lock = fixture.client.reentrantLock(NAME);
  private final ReentrantDistributedLock both =
      fixture.client.multiLock(List.of("a", "b")).asReentrantLock();

  private void lockAndLose(ReentrantDistributedLock view) {
    view.lock(1, SECONDS);
    fixture.runtime.advance(SECOND);
  }

  /** Deletes a lock, and lets the next renewal find that. */
  private void lose(String name) {
    fixture.store.delete(name);
    fixture.runtime.advance(LEASE_TIME);
  }

  @Test
  void queries_afterAFixedLease_sayThatTheThreadDoesNotHoldTheLock() {
    lock.lock(1, SECONDS);
    fixture.runtime.pause(SECOND);

    assertThat(lock.isHeldByCurrentThread()).isFalse();
    assertThat(lock.getHoldCount()).isZero();
    assertThat(lock.owner()).isEmpty();
    assertThat(lock.isLocked()).isFalse();
  }

  @Test
  void lease_afterItsLoss_saysWhy() {
    lockAndLose(lock);

    assertThatThrownBy(lock.lease()::ensureHeld).hasMessageContaining("its fixed time");
  }

  @Test
  void tryLock_afterEachExpiry_acquiresTheLock() throws Exception {
    for (int i = 0; i < 3 * ThreadHolds.MAX_ENDED; i++) {
      assertThat(lock.tryLock(0, 1, SECONDS)).isTrue();
      assertThat(lock.getHoldCount()).isEqualTo(1);
      assertThat(fixture.store.isHeld(NAME)).isTrue();
      fixture.runtime.advance(SECOND);
    }
  }

  @Test
  void tryLock_afterAnotherClientHasTakenTheLock_returnsFalse() {
    lockAndLose(lock);
    fixture.acquireByOther();

    assertThat(lock.tryLock()).isFalse();
    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void nestedLock_afterARenewedLeaseWasLost_throwsOnce() {
    Lock plain = fixture.client.lock(NAME).asLock();
    plain.lock();
    lose(NAME);

    assertThatThrownBy(plain::lock).isInstanceOf(LeaseLostException.class);

    assertThat(fixture.store.isHeld(NAME)).isFalse();
    assertThat(plain.tryLock()).isTrue();
  }

  @Test
  void nestedLockWithALeaseTime_afterARenewedLeaseHasExpiredInAPause_throws() {
    lock.lock();
    fixture.runtime.pause(LEASE_TIME);

    assertThatThrownBy(() -> lock.tryLock(0, 1, SECONDS)).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void nestedLock_afterOnlyAnInnerCallHasSeenTheLoss_throws() {
    lock.lock();
    lock.lock();
    lose(NAME);
    assertThat(lock.isHeldByCurrentThread()).isFalse();

    assertThatThrownBy(lock::lock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void lock_inAnActionWhoseLeaseWasLost_throws_andTheActionKeepsItsOtherParts() {
    LeaseAction<RuntimeException> action =
        lease -> {
          lose("a");
          assertThatThrownBy(both::lock).isInstanceOf(LeaseLostException.class);
          fixture.runtime.advance(LEASE_TIME.multipliedBy(2));
          assertThat(fixture.store.isHeld("b")).isTrue();
        };

    assertThatThrownBy(() -> fixture.client.multiLock(List.of("a", "b")).withLease(action))
        .isInstanceOf(LeaseLostException.class);
  }

  @Test
  void lock_withinAMultiLock_throwsOnlyForTheLostPart() {
    both.lock();
    lose("a");

    assertThat(fixture.client.reentrantLock("b").tryLock()).isTrue();
    assertThatThrownBy(fixture.client.reentrantLock("a")::lock)
        .isInstanceOf(LeaseLostException.class);
  }

  @Test
  void lock_withinALostWriteLock_throwsForItsReadLock_butNotForAMutexOfItsName() {
    ReadWriteLock views = fixture.client.readWriteLock(NAME).asReadWriteLock();
    views.writeLock().lock();
    fixture.runtime.pause(LEASE_TIME);

    assertThat(lock.tryLock()).isTrue();
    assertThatThrownBy(views.readLock()::lock).isInstanceOf(LeaseLostException.class);
  }

  /** The next task of a pooled thread has nothing to do with the loss. */
  @Test
  void lock_afterIsHeldByCurrentThreadHasSkippedTheUnlock_acquiresTheLock() {
    lock.lock();
    lose(NAME);
    assertThat(lock.isHeldByCurrentThread()).isFalse();

    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void lock_afterIsLockedHasSkippedTheUnlock_acquiresTheLock() {
    lock.lock();
    lose(NAME);
    assertThat(lock.isLocked()).isFalse();

    assertThat(lock.tryLock()).isTrue();
  }

  static Stream<Named<Consumer<ReentrantDistributedLock>>> otherGuards() {
    return Stream.of(
        named("isHeld", view -> assertThat(view.lease().isHeld()).isFalse()),
        named("state", view -> assertThat(view.lease().state()).isEqualTo(LeaseState.LOST)),
        named("validity", view -> assertThat(view.lease().validity()).isZero()),
        named("ensureHeld", view -> assertThatThrownBy(view.lease()::ensureHeld).isNotNull()),
        named("release", view -> view.lease().release()),
        named("owner", view -> assertThat(view.owner()).isEmpty()));
  }

  @ParameterizedTest
  @MethodSource("otherGuards")
  void lock_afterAnotherGuardHasSkippedTheUnlock_acquiresTheLock(
      Consumer<ReentrantDistributedLock> guard) {
    lock.lock();
    lose(NAME);
    guard.accept(lock);

    assertThat(lock.tryLock()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("otherGuards")
  void multiLock_afterAnotherGuardHasSkippedTheUnlock_isAcquired(
      Consumer<ReentrantDistributedLock> guard) {
    both.lock();
    lose("b");
    guard.accept(both);

    assertThat(both.tryLock()).isTrue();
  }

  @Test
  void lock_afterALeaseFromBeforeTheLossHasReportedIt_acquiresTheLock() {
    lock.lock();
    Lease lease = lock.lease();
    lose(NAME);
    assertThat(lease.isHeld()).isFalse();

    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void nestedLock_afterTheLeaseHasReportedTheLossOnlyToAnInnerCall_throws() {
    both.lock();
    both.lock();
    fixture.runtime.pause(LEASE_TIME);
    assertThat(both.lease().isHeld()).isFalse();

    assertThatThrownBy(both::lock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void nestedLock_afterQueriesThatHaveNotReportedTheLoss_throws() {
    lock.lock();
    assertThat(lock.lease().isHeld()).isTrue();
    assertThat(lock.lease().validity()).isPositive();
    assertThat(lock.owner()).isPresent();
    lose(NAME);
    assertThat(lock.lease().toString()).contains(" " + lock.lease().fencingToken());

    assertThatThrownBy(lock::lock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void nestedLock_afterTheLeaseHasReportedTheLossToAnotherThread_throws() {
    lock.lock();
    Lease lease = lock.lease();
    lose(NAME);
    assertThat(CompletableFuture.supplyAsync(lease::isHeld).join()).isFalse();

    assertThatThrownBy(lock::lock).isInstanceOf(LeaseLostException.class);
  }

  /** The holder may ask in order to finish its work on the resources of the other parts. */
  @Test
  void multiLock_whoseLeaseHasReportedTheLoss_keepsItsOtherParts() {
    both.lock();
    lose("a");

    assertThat(both.lease().isHeld()).isFalse();

    fixture.runtime.advance(LEASE_TIME.multipliedBy(2));
    assertThat(fixture.store.isHeld("b")).isTrue();
  }

  @Test
  void lock_afterTheThreadHasReleasedItsLease_acquiresTheLock() {
    lock.lock();
    lock.lease().release();

    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void lock_afterTheReleaseOfItsLeaseHasFoundALoss_acquiresTheLock() {
    lock.lock();
    fixture.store.delete(NAME);
    assertThat(lock.lease().release()).isEqualTo(ReleaseResult.EXPIRED);

    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void outerUnlock_afterAnInnerCallHasLockedAgain_reportsTheLoss() {
    lockAndLose(lock);

    lock.lock();
    lock.unlock();

    assertThat(fixture.store.isHeld(NAME)).isFalse();
    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void outerUnlock_afterAnInnerCallHasSkippedItsUnlock_reportsTheLoss() {
    lock.lock(1, SECONDS);
    lockAndLose(lock);

    assertThat(lock.isHeldByCurrentThread()).isFalse();

    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void outerUnlock_afterTooManyOtherLosses_stillThrows() {
    lockAndLose(lock);
    for (int i = 0; i < ThreadHolds.MAX_ENDED; i++) {
      lockAndLose(fixture.client.reentrantLock("other:" + i));
    }

    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    assertThatThrownBy(fixture.client.reentrantLock("other:0")::unlock)
        .isInstanceOf(LeaseLostException.class);
  }

  @Test
  void validHolds_outlastAnyNumberOfLosses() {
    ReentrantDistributedLock read = fixture.client.readWriteLock(NAME).asReadWriteLock().readLock();
    ReentrantDistributedLock write =
        fixture.client.readWriteLock(NAME).asReadWriteLock().writeLock();
    lock.lock();
    write.lock();
    read.lock();
    write.unlock();

    for (int i = 0; i < 2 * ThreadHolds.MAX_ENDED; i++) {
      lockAndLose(fixture.client.reentrantLock("other:" + i));
    }

    lock.unlock();
    read.unlock();
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void expiredLeases_ofAnIdleThread_areForgottenExceptForTheLatest() {
    assertForgotten(lease -> {});
  }

  @Test
  void leasesThatWereReleasedWithoutAnUnlock_areForgottenExceptForTheLatest() {
    assertForgotten(Lease::release);
  }

  private void assertForgotten(Consumer<Lease> end) {
    List<WeakReference<Lease>> leases = new ArrayList<>();
    for (int i = 0; i < 10 * ThreadHolds.MAX_ENDED; i++) {
      ReentrantDistributedLock guard = fixture.client.reentrantLock("guard:" + i);
      guard.lock(1, SECONDS);
      leases.add(new WeakReference<>(guard.lease()));
      end.accept(guard.lease());
    }

    fixture.runtime.advance(SECOND);

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          System.gc();
          assertThat(leases.stream().filter(lease -> lease.get() != null).count())
              .isEqualTo(ThreadHolds.MAX_ENDED);
        });
  }

  @Test
  void multiLock_whoseLossTheThreadKnows_freesItsOtherParts() {
    both.lock();
    lose("a");
    assertThat(fixture.store.isHeld("b")).isTrue();

    assertThat(both.isHeldByCurrentThread()).isFalse();

    assertThat(fixture.store.isHeld("b")).isFalse();
    assertThatThrownBy(both::unlock).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void multiLock_whoseLossTheThreadKnows_keepsAPartUntilItsOwnUnlock() {
    ReentrantDistributedLock part = fixture.client.reentrantLock("b");
    part.lock();
    both.lock();
    lose("a");

    assertThat(both.isHeldByCurrentThread()).isFalse();

    fixture.runtime.advance(LEASE_TIME.multipliedBy(2));
    assertThat(part.isHeldByCurrentThread()).isTrue();
    part.unlock();
    assertThat(fixture.store.isHeld("b")).isFalse();
  }

  @Test
  void multiLock_whoseInnerCallHasSkippedItsUnlock_isFreedByTheOuterUnlock() {
    both.lock();
    both.lock();
    lose("a");
    assertThat(both.isHeldByCurrentThread()).isFalse();

    assertThatThrownBy(both::unlock).isInstanceOf(LeaseLostException.class);

    assertThat(fixture.store.isHeld("b")).isFalse();
  }

  @Test
  void multiLock_whoseLossOnlyAnInnerCallKnows_letsItsOtherPartsExpire() {
    both.lock();
    both.lock();
    fixture.store.delete("a");
    fixture.runtime.advance(LEASE_TIME);

    assertThat(both.isHeldByCurrentThread()).isFalse();

    assertThat(fixture.store.isHeld("b")).isTrue();
    fixture.runtime.advance(LEASE_TIME);
    assertThat(fixture.store.isHeld("b")).isFalse();
  }

  @Test
  void multiLock_thatHasLostAPart_canBeLockedAgain() {
    both.lock();
    fixture.store.delete("a");
    fixture.runtime.advance(LEASE_TIME);

    assertThatThrownBy(both::tryLock).isInstanceOf(LeaseLostException.class);
    assertThat(both.tryLock()).isTrue();

    fixture.runtime.advance(LEASE_TIME.multipliedBy(3));
    assertThat(both.isHeldByCurrentThread()).isTrue();
    both.unlock();
    assertThatThrownBy(both::unlock).isInstanceOf(LeaseLostException.class);
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void multiLock_whoseNestedLockHasThrown_letsItsOtherPartsExpire() {
    both.lock();
    lose("a");
    assertThatThrownBy(both::lock).isInstanceOf(LeaseLostException.class);

    fixture.runtime.advance(LEASE_TIME);

    assertThat(fixture.store.isHeld("b")).isFalse();
  }

  @Test
  void lostWriteLock_isNotDowngraded() {
    ReadWriteLock views = fixture.client.readWriteLock(NAME).asReadWriteLock();
    views.writeLock().lock();
    views.readLock().lock();
    fixture.store.delete(LockType.READ_WRITE, NAME);
    fixture.runtime.advance(LEASE_TIME);
    long requests = fixture.backend.requests();

    try (ExpectedErrors errors = ExpectedErrors.with("could not be downgraded")) {
      assertThatThrownBy(views.writeLock()::unlock).isInstanceOf(LeaseLostException.class);
      assertThat(errors.messages()).hasSize(1);
    }

    assertThat(fixture.backend.requests()).isEqualTo(requests);
  }

  @Test
  void downgradedLease_thatExpires_isForgottenLikeAnyOther() {
    ReentrantDistributedReadWriteLock views =
        fixture.client.readWriteLock("prices").asReadWriteLock();
    views.writeLock().lock();
    views.readLock().lock(1, SECONDS);
    views.writeLock().unlock();

    for (int i = 0; i <= ThreadHolds.MAX_ENDED; i++) {
      lockAndLose(lock);
    }

    assertThatThrownBy(views.readLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void threadThatEndsWithAFixedLease_isNotLogged() throws Exception {
    try (ExpectedErrors errors = ExpectedErrors.with("Thread 'request' terminated")) {
      Thread request = new Thread(() -> lock.lock(10, SECONDS), "request");
      request.start();
      request.join();
      fixture.client.reentrantLock("earlier timer").lock(1, SECONDS);

      fixture.runtime.advance(SECOND.multipliedBy(9));

      assertThat(errors.messages()).isEmpty();
      assertThat(fixture.store.isHeld(NAME)).isTrue();
    }
  }

  @Test
  void plainUnlock_warnsOnlyAfterALoss() {
    Lock plain = fixture.client.lock("warned").asLock();
    Logger logger = Logback.logger(ReentrantView.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
    try {
      plain.lock();
      plain.unlock();
      plain.lock();
      lose("warned");
      plain.unlock();
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }

    assertThat(log.list.stream().map(ILoggingEvent::getFormattedMessage))
        .filteredOn(message -> message.contains("'warned'"))
        .containsExactly("unlock() did not cleanly release lock 'warned': EXPIRED");
  }

  @Test
  void expiredFixedLeases_logOneWarningAMinute_forEachGroup() {
    Logger logger = Logback.logger("io.holdfast.lock.engine.runtime.LossLog");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
    try {
      for (int i = 0; i < 90; i++) {
        lockAndLose(fixture.client.reentrantLock("logged:" + i));
      }
      LockOptions job = LockOptions.builder().group("job").build();
      lockAndLose(fixture.client.lock("logged:job", job).asReentrantLock());
    } finally {
      logger.detachAppender(log);
      logger.setLevel(null);
    }

    assertThat(log.list.stream().map(ILoggingEvent::getFormattedMessage))
        .filteredOn(message -> message.contains("'logged:"))
        .satisfiesExactly(
            first -> assertThat(first).contains("logged:0", "use tryHoldFor(Duration)"),
            second -> assertThat(second).contains("58 more fixed leases expired"),
            other -> assertThat(other).contains("logged:job"));
  }
}
