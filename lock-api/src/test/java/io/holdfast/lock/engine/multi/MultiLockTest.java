package io.holdfast.lock.engine.multi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The parts of a multi-lock while it waits for other parts. */
class MultiLockTest {

  private static final List<String> NAMES = List.of("a", "b");
  private static final LockOptions FOUR_SECONDS =
      LockOptions.builder().fixedLease(Duration.ofSeconds(4)).build();
  private static final LockOptions SHORT_WAIT =
      LockOptions.builder()
          .fixedLease(Duration.ofMinutes(1))
          .waitTime(Duration.ofMillis(3_100))
          .build();

  private final EngineFixture fixture = new EngineFixture();

  private Lease acquireByOther(String name) {
    return fixture.other.lock(name).acquireAsync().toCompletableFuture().join();
  }

  private CompletableFuture<Lease> acquire(LockOptions options) {
    return fixture.client.multiLock(NAMES, options).acquireAsync().toCompletableFuture();
  }

  private static void release(Lease lease) {
    assertThat(lease.releaseAsync().toCompletableFuture()).isCompleted();
  }

  /** Returns an acquisition that has just got its second part, after waiting for three seconds. */
  private CompletableFuture<Lease> acquireAfterWaiting(LockOptions options) {
    Lease held = acquireByOther("b");
    CompletableFuture<Lease> waiter = acquire(options);
    fixture.runtime.advance(Duration.ofSeconds(3));
    release(held);
    return waiter;
  }

  private Duration renewalLimit() {
    return fixture.backend.requestTimeout().multipliedBy(2).plusSeconds(1);
  }

  private void assertLastsFourSeconds(CompletableFuture<Lease> waiter) {
    fixture.runtime.advance(Duration.ofMillis(3_900));
    assertThat(fixture.runtime.granted(waiter).isHeld()).isTrue();
    assertThat(NAMES).allMatch(fixture.store::isHeld);
    fixture.runtime.advance(Duration.ofMillis(100));
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void fixedLease_countsFromTheGrantOfTheLastPart() {
    assertLastsFourSeconds(acquireAfterWaiting(FOUR_SECONDS));
  }

  @Test
  void maxHold_countsFromTheGrantOfTheLastPart() {
    assertLastsFourSeconds(
        acquireAfterWaiting(LockOptions.builder().maxHold(Duration.ofSeconds(4)).build()));
  }

  @Test
  void maxHold_countsFromTheLastGrant_alsoIfThatIsNotOfTheLastName() {
    ScriptedBackend script = new ScriptedBackend();
    LockOptions options = LockOptions.builder().maxHold(Duration.ofSeconds(4)).build();
    CompletableFuture<Lease> call =
        DefaultLockClient.create(script, options, fixture.runtime)
            .multiLock(List.of("a", "b", "c"))
            .acquireAsync()
            .toCompletableFuture();
    long start = fixture.runtime.nanoTime();
    script.requests.get(2).reply().complete(new Granted(1, start));
    script.requests.get(1).reply().complete(new Granted(1, start));
    fixture.runtime.advance(Duration.ofMillis(100));

    script.requests.get(0).reply().complete(new Granted(1, fixture.runtime.nanoTime()));

    assertThat(fixture.runtime.granted(call).validity()).isEqualTo(Duration.ofSeconds(4));
  }

  @Test
  void maxHold_thatStartsAgainWithTheLastPart_causesNoRenewal() {
    fixture.runtime.granted(
        acquireAfterWaiting(LockOptions.builder().maxHold(Duration.ofSeconds(4)).build()));

    fixture.runtime.advance(Duration.ofSeconds(4));

    assertThat(fixture.backend.renewalBatches()).isZero();
  }

  @Test
  void fixedLease_withoutWaiting_takesOneRequestForEachPart() {
    assertThat(acquire(FOUR_SECONDS)).isCompleted();
    assertThat(fixture.backend.requests()).isEqualTo(2);
  }

  @Test
  void fixedLease_whoseFirstPartWasDeletedWhileWaiting_acquiresItAgain() {
    CompletableFuture<Lease> waiter = acquireAfterWaiting(FOUR_SECONDS);

    fixture.store.delete("a");

    assertLastsFourSeconds(waiter);
  }

  /** The call fails although some of the default wait time is left. */
  @Test
  void fixedLease_whoseFirstPartCannotBeRenewed_failsAndReleasesAllParts() {
    CompletableFuture<Lease> waiter =
        acquireAfterWaiting(LockOptions.builder().fixedLease(Duration.ofMinutes(1)).build());

    fixture.backend.inject(Fault.DELAYS_REPLY);
    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThatThrownBy(() -> waiter.getNow(null))
        .hasCauseInstanceOf(LockUnavailableException.class);
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  /** A healthy renewal can take that long: it waits for a verification and for other renewals. */
  @Test
  void fixedLease_whoseRenewalIsConfirmedJustWithinItsLimit_isGrantedAfterTheWaitTime() {
    CompletableFuture<Lease> waiter = acquireAfterWaiting(SHORT_WAIT);
    fixture.backend.inject(Fault.DELAYS_REPLY);
    fixture.runtime.advance(renewalLimit().minusMillis(1));

    fixture.backend.inject(Fault.NONE);
    fixture.backend.sendDelayedReplies();

    assertThat(fixture.runtime.granted(waiter).isHeld()).isTrue();
  }

  @Test
  void fixedLease_whoseRenewalHasNoReply_failsAtItsLimitAndReleasesAllParts() {
    CompletableFuture<Lease> waiter = acquireAfterWaiting(SHORT_WAIT);
    fixture.backend.inject(Fault.DELAYS_REPLY);

    fixture.runtime.advance(renewalLimit());

    assertThatThrownBy(() -> waiter.getNow(null))
        .hasCauseInstanceOf(LockUnavailableException.class);
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void cancel_whileTheFirstPartIsRenewed_releasesAllParts() {
    acquireAfterWaiting(FOUR_SECONDS).cancel(false);

    fixture.runtime.advance(Duration.ZERO);

    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void partThatExpiredWhileWaitingForOthers_isAcquiredAgain() {
    Lease held = acquireByOther("b");
    LockOptions fixed = LockOptions.builder().fixedLease(Duration.ofSeconds(1)).build();
    CompletableFuture<Lease> waiter = acquire(fixed);
    fixture.runtime.advance(Duration.ofSeconds(3));
    assertThat(fixture.store.isHeld("a")).isFalse();

    release(held);

    assertThat(waiter.join().isHeld()).isTrue();
    assertThat(fixture.store.isHeld("a")).isTrue();
  }

  @Test
  void partThatExpiredWhileWaitingForOthers_doesNotInterruptTheThread() {
    Lease held = acquireByOther("b");
    LockOptions interrupting =
        LockOptions.builder().fixedLease(Duration.ofSeconds(1)).interruptOnLoss(true).build();
    MultiAcquisition acquisition =
        new MultiAcquisition(
                new NamedLocks(new Engine(fixture.backend, fixture.runtime, LockEvents.NONE)),
                NAMES,
                interrupting,
                Duration.ofMinutes(1),
                Thread.currentThread())
            .start();

    fixture.runtime.advance(Duration.ofSeconds(3));
    assertThat(Thread.interrupted()).isFalse();

    release(held);
    assertThat(acquisition.isDone()).isTrue();
    fixture.runtime.advance(Duration.ofSeconds(3));
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void partThatExpiredBeforeItsTimerFired_doesNotInterruptTheThread() {
    Lease held = acquireByOther("b");
    LockOptions interrupting =
        LockOptions.builder().fixedLease(Duration.ofSeconds(1)).interruptOnLoss(true).build();
    NamedLocks locks =
        new NamedLocks(new Engine(fixture.backend, fixture.runtime, LockEvents.NONE));
    MultiAcquisition acquisition =
        new MultiAcquisition(
                locks, NAMES, interrupting, Duration.ofMinutes(1), Thread.currentThread())
            .start();
    fixture.runtime.pause(Duration.ofSeconds(3));

    release(held);

    assertThat(Thread.interrupted()).isFalse();
    assertThat(acquisition.isDone()).isTrue();
    assertThat(fixture.store.isHeld("a")).isTrue();
  }

  @Test
  void partThatIsRenewed_isKeptWhileWaitingForOthers() {
    Lease held = acquireByOther("b");
    LockOptions longWait = LockOptions.builder().waitTime(Duration.ofHours(1)).build();
    CompletableFuture<Lease> waiter = acquire(longWait);

    fixture.runtime.advance(Duration.ofMinutes(30));

    assertThat(fixture.store.isHeld("a")).isTrue();
    release(held);
    assertThat(waiter.join().isHeld()).isTrue();
  }

  @Test
  void cancel_whileARequestIsInFlight_releasesItsGrant() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> waiter = acquire(LockOptions.defaults());

    waiter.cancel(false);
    fixture.backend.inject(Fault.NONE);
    fixture.backend.sendDelayedReplies();
    fixture.runtime.advance(Duration.ofSeconds(1));

    assertThat(fixture.store.isHeld("a")).isFalse();
    assertThat(fixture.store.isHeld("b")).isFalse();
  }

  @Test
  void future_completedByItsCaller_releasesAllParts() {
    Lease held = acquireByOther("b");
    CompletableFuture<Lease> waiter = acquire(LockOptions.defaults());
    fixture.runtime.beforeCallbacks(() -> waiter.complete(held));

    release(held);

    assertThat(fixture.store.isHeld("a")).isFalse();
    assertThat(fixture.store.isHeld("b")).isFalse();
  }

  @Test
  void acquire_ofAClosedClient_throws() {
    fixture.client.close();

    assertThatThrownBy(acquire(LockOptions.defaults())::join)
        .hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void leaseOfAnEndedThread_expires() throws Exception {
    try (ExpectedErrors errors = ExpectedErrors.with("Thread 'forgetful' terminated")) {
      Thread forgetful =
          new Thread(() -> fixture.client.multiLock(NAMES).asLock().lock(), "forgetful");
      forgetful.start();
      forgetful.join();

      fixture.runtime.advance(Duration.ofMinutes(2));
      assertThat(errors.messages()).hasSize(1);
    }

    assertThat(fixture.store.isHeld("a")).isFalse();
    assertThat(fixture.store.isHeld("b")).isFalse();
  }

  /** The reply to the last request arrives after the wait time, when the first lease has ended. */
  @Test
  void partThatExpired_whenTheWaitTimeIsOver_endsTheAcquisition() {
    ScriptedBackend script = new ScriptedBackend();
    LockOptions fixed = LockOptions.builder().fixedLease(Duration.ofMillis(20)).build();
    CompletableFuture<Optional<Lease>> waiter =
        DefaultLockClient.create(script, fixed, fixture.runtime)
            .multiLock(NAMES)
            .tryAcquireAsync(Duration.ofMillis(50))
            .toCompletableFuture();
    script.requests.get(0).reply().complete(new Granted(1, fixture.runtime.nanoTime()));

    fixture.runtime.advance(Duration.ofMillis(80));
    script.lastRequest().reply().complete(new Granted(2, fixture.runtime.nanoTime()));

    assertThat(waiter).isCompletedWithValue(Optional.empty());
    assertThat(script.requests).hasSize(2);
    assertThat(script.lastRelease().key()).isEqualTo(script.lastRequest().key());
  }

  @Test
  void cancel_betweenTwoParts_releasesBoth() {
    List<CompletableFuture<Lease>> pending = new ArrayList<>();
    LockEvents events =
        new LockEvents() {
          @Override
          public Acquiring acquiring(String group, LockKind kind, String lockName) {
            pending.forEach(waiter -> waiter.cancel(false));
            return Acquiring.UNHEARD;
          }
        };
    DefaultLockClient client =
        DefaultLockClient.create(
            new MemoryBackend(fixture.store), LockOptions.defaults(), fixture.runtime, events);
    Lease held = acquireByOther("a");
    pending.add(client.multiLock(NAMES).acquireAsync().toCompletableFuture());

    release(held);

    assertThat(pending).allMatch(CompletableFuture::isCancelled);
    assertThat(fixture.store.isAnythingHeld()).isFalse();
    assertThat(fixture.store.waiting()).isZero();
  }

  /** Starts an acquisition as a blocking call does, which cancels it only once. */
  private MultiAcquisition start() {
    NamedLocks locks =
        new NamedLocks(new Engine(fixture.backend, fixture.runtime, LockEvents.NONE));
    return new MultiAcquisition(locks, NAMES, FOUR_SECONDS, Duration.ofMinutes(1), null).start();
  }

  @Test
  void cancel_whileWaitingForAPart_leavesItsQueue_andReleasesTheOthers() {
    acquireByOther("b");
    MultiAcquisition acquisition = start();
    assertThat(acquisition.lastAttempt().key().lockName()).isEqualTo("b");

    acquisition.cancel();

    assertThat(fixture.store.waiting()).isZero();
    assertThat(fixture.store.isHeld("a")).isFalse();
  }

  @Test
  void cancel_afterTheGrant_releasesAllParts() {
    start().cancel();

    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cancel_justBeforeANewStart_endsThatToo(boolean isContended) {
    Lease held = acquireByOther("b");
    MultiAcquisition acquisition = start();
    fixture.runtime.advance(Duration.ofSeconds(3));
    release(held);
    acquisition.cancel();
    if (isContended) {
      acquireByOther("b");
    }

    fixture.runtime.advance(Duration.ZERO);

    assertThat(acquisition.isDone()).isTrue();
    assertThat(fixture.store.isHeld("a")).isFalse();
  }

  private Lease granted() {
    return fixture.runtime.granted(acquire(LockOptions.defaults()));
  }

  /** Deletes one part, and waits for the renewal that detects it. */
  private void lose(String name) {
    fixture.store.delete(name);
    fixture.runtime.advance(EngineFixture.LEASE_TIME.dividedBy(3));
  }

  /** Returns a lease whose state has been read, so that the next check need not read its parts. */
  private Lease checked(LockOptions options) {
    Lease lease = fixture.runtime.granted(acquire(options));
    assertThat(lease.state()).isEqualTo(LeaseState.HELD);
    return lease;
  }

  @Test
  void state_afterTheDeadline_isLost_alsoIfNoTimerHasFired() {
    Lease lease = checked(FOUR_SECONDS);

    fixture.runtime.pause(lease.validity());

    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
  }

  @Test
  void state_showsTheLossOrReleaseOfOnePart() {
    Lease lease = checked(LockOptions.defaults());
    release(lease.parts().get(1));
    assertThat(lease.state()).isEqualTo(LeaseState.RELEASED);
    release(lease);

    Lease next = checked(LockOptions.defaults());
    ((LeaseHandle) next.parts().get(1)).managedLease().grant().onLost(LossReason.GONE);
    assertThat(next.state()).isEqualTo(LeaseState.LOST);
  }

  @Test
  void state_followsAFailedRenewalAndTheNextOne() {
    Lease lease = checked(LockOptions.defaults());

    fixture.backend.inject(Fault.FAILS);
    fixture.runtime.advance(EngineFixture.LEASE_TIME.dividedBy(3));
    assertThat(lease.state()).isEqualTo(LeaseState.AT_RISK);

    fixture.backend.inject(Fault.NONE);
    fixture.runtime.advance(EngineFixture.LEASE_TIME.dividedBy(3));
    assertThat(lease.state()).isEqualTo(LeaseState.HELD);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 60})
  void validity_followsANewLeaseTimeOfOnePart(int seconds) {
    Lease lease = checked(FOUR_SECONDS);
    Lease part = lease.parts().get(1);

    part.renewAsync(Duration.ofSeconds(seconds));
    fixture.runtime.advance(Duration.ofMillis(1));

    assertThat(lease.validity()).isEqualTo(lease.parts().get(seconds == 1 ? 1 : 0).validity());
  }

  @Test
  void state_ofTwoLeasesWithTheSameParts_showsTheirEndToBoth() {
    ReentrantDistributedLock lock = fixture.client.multiLock(NAMES).asReentrantLock();
    assertThat(lock.tryLock()).isTrue();
    List<Lease> leases = List.of(lock.lease(), lock.lease());
    assertThat(leases).allMatch(Lease::isHeld);

    lock.unlock();

    assertThat(leases).noneMatch(Lease::isHeld);
  }

  @Test
  void toString_hasAllNamesAndTheGreatestFencingToken() {
    Lease lease = granted();

    long greatest = Math.max(lease.fencingToken("a"), lease.fencingToken("b"));
    assertThat(lease).hasToString("Lease[a + b, HELD, fencing token %s]", greatest);
  }

  @Test
  void ensureHeld_afterTheRelease_throws() {
    Lease lease = granted();
    release(lease);

    assertThatThrownBy(lease::ensureHeld).hasMessageContaining("was released");
  }

  @Test
  void ensureHeld_afterTheReleaseOfALeaseWithALostPart_throwsTheLoss() {
    Lease lease = granted();
    lose("b");
    release(lease);

    assertThatThrownBy(lease::ensureHeld).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void onLost_whenAllPartsAreLost_runsOnceForTheFirstLoss() {
    List<String> lost = new ArrayList<>();
    granted().onLost(loss -> lost.add(loss.lockName()));

    lose("b");
    lose("a");

    assertThat(lost).containsExactly("b");
  }

  @Test
  void ended_whenOnePartIsLost_completesWithoutWaitingForTheOthers() {
    CompletableFuture<LeaseEnd> ended = granted().ended().toCompletableFuture();

    lose("a");

    assertThat(ended).isCompletedWithValue(new LeaseEnd.Lost(LossReason.GONE));
  }

  @Test
  void renew_afterTheRelease_throws() {
    Lease lease = granted();
    release(lease);

    assertThatThrownBy(() -> lease.renew(Duration.ofMinutes(1)))
        .hasMessageContaining("was released");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void release_withAPartThatWasTakenOver_returnsTheResultOfThatPart(String name) {
    Lease lease = granted();
    fixture.store.takeOver(name);

    assertThat(lease.release()).isEqualTo(ReleaseResult.NOT_OWNER);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void ended_whenTheLastPartToEndIsLost_reportsTheLoss(int released) {
    Lease lease = fixture.runtime.granted(acquire(FOUR_SECONDS));
    CompletableFuture<LeaseEnd> ended = lease.ended().toCompletableFuture();
    release(lease.parts().get(released));

    fixture.runtime.advance(Duration.ofSeconds(4));

    assertThat(ended).isCompletedWithValue(new LeaseEnd.Lost(LossReason.EXPIRED));
  }

  @Test
  void multiLocks_ofTheSameNamesInAnyOrder_areEqual() {
    assertThat(fixture.client.multiLock(List.of("a", "b")))
        .isEqualTo(fixture.client.multiLock(List.of("b", "a")))
        .hasSameHashCodeAs(fixture.client.multiLock(List.of("b", "a")))
        .isNotEqualTo(fixture.client.multiLock(List.of("a", "c")));
  }
}
