package io.holdfast.lock.engine.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Guarantee;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class MovingAcquisitionsTest extends MoveFixture {

  private static final long FAR_AHEAD = 1L << 50;
  private static final Duration POLL = Duration.ofSeconds(2);

  private static void changeGrants(Place place, UnaryOperator<Granted> change) {
    place.replace(
        "acquire",
        args ->
            place
                .connection
                .acquire((LeaseKey) args[0], (GrantListener) args[1])
                .thenApply(reply -> reply instanceof Granted grant ? change.apply(grant) : reply));
  }

  private void raiseCounter(Place place) {
    try (Lease lease = acquire(place.client().lock("another"))) {
      assertThat(lease.raiseFencingTokensAbove(FAR_AHEAD)).isTrue();
    }
  }

  // ---- exclusion

  @Test
  void lease_excludesOldAndNewClients() {
    acquire(moving().lock(NAME));

    assertThat(tryOnce(previous.client().lock(NAME))).isCompletedWithValue(Optional.empty());
    assertThat(tryOnce(current.client().lock(NAME))).isCompletedWithValue(Optional.empty());
  }

  @Test
  void acquire_oldClientHoldsTheLock_leavesTheCurrentSideAlone() {
    acquire(previous.client().lock(NAME));

    assertThat(waitFor(moving())).isNotDone();
    assertThat(current.calls).doesNotContain("acquire");
  }

  @Test
  void acquire_previousSideHandsOver_stillWaitsForTheCurrentSide() {
    Lease old = acquire(previous.client().lock(NAME));
    Lease stale = acquire(current.client().lock(NAME));
    CompletableFuture<Lease> waiter = waitFor(moving());

    old.release();
    assertThat(waiter).isNotDone();

    stale.release();
    assertThat(waiter).isCompleted();
  }

  @Test
  void lease_countsFromTheOlderHalf() {
    changeGrants(
        previous, grant -> new Granted(1, grant.validFromNanos() - LEASE_TIME.toNanos() / 2));

    assertThat(acquire(moving().lock(NAME)).validity()).isLessThan(LEASE_TIME.dividedBy(2));
  }

  @Test
  void lease_currentHalfIsTheOlderOne_countsFromThatHalf() {
    changeGrants(
        current, grant -> new Granted(1, grant.validFromNanos() - LEASE_TIME.toNanos() / 2));

    assertThat(acquire(moving().lock(NAME)).validity()).isLessThan(LEASE_TIME.dividedBy(2));
  }

  // ---- the previous half while the call waits

  @Test
  void acquire_pausedIntoTheMarginForDrift_doesNotRenewThePreviousHalf() {
    previous.replace("drift", args -> LEASE_TIME.dividedBy(2));
    acquire(current.client().lock(NAME));
    var _ = waitFor(moving());

    runtime.pause(LEASE_TIME.dividedBy(2));
    runtime.advance(Duration.ZERO);

    assertThat(previous.calls).doesNotContain("renew");
  }

  @Test
  void acquire_waitsLongerThanTheLeaseTime_keepsThePreviousHalf() {
    acquire(current.client().lock(NAME));
    LockOptions brief = PATIENT.toBuilder().leaseTime(Duration.ofMillis(600)).build();
    var _ = moving().lock(NAME, brief).acquireAsync();

    runtime.advance(Duration.ofSeconds(10));

    assertThat(previous.store.isHeld(NAME)).isTrue();
    assertThat(previous.calls).containsOnlyOnce("acquire");
  }

  @Test
  void acquire_previousHalfWasTakenOver_isNotGranted() {
    Lease holder = acquire(current.client().lock(NAME));
    CompletableFuture<Lease> waiter = waitFor(moving());

    previous.store.takeOver(NAME);
    holder.release();

    assertThat(waiter).isNotDone();
  }

  @Test
  void acquire_previousHalfWasDeleted_acquiresItAgain() {
    Lease holder = acquire(current.client().lock(NAME));
    CompletableFuture<Lease> waiter = waitFor(moving());

    previous.store.delete(NAME);
    holder.release();

    assertThat(waiter).isCompleted();
    assertThat(previous.store.isHeld(NAME)).isTrue();
  }

  @Test
  void acquire_previousQuorumLostItsHalf_failsWithoutVotingAgain() {
    changeGrants(previous, grant -> grant.withGuarantee(new Guarantee.Quorum(2, 3)));
    Lease holder = acquire(current.client().lock(NAME));
    CompletableFuture<Lease> waiter = waitFor(moving());

    previous.store.delete(NAME);
    holder.release();

    assertThat(waiter).isCompletedExceptionally();
    assertThat(previous.calls).containsOnlyOnce("acquire");
    assertThat(current.store.isHeld(NAME)).isFalse();
  }

  @Test
  void acquire_pausedBeyondTheValidity_doesNotRenewThePreviousHalf() {
    acquire(
        current.client().lock(NAME, LockOptions.builder().leaseTime(Duration.ofHours(1)).build()));
    var _ = waitFor(moving());

    runtime.pause(LEASE_TIME);
    runtime.advance(Duration.ZERO);

    assertThat(previous.calls).doesNotContain("renew");
    assertThat(Collections.frequency(previous.calls, "acquire")).isEqualTo(2);
  }

  @Test
  void acquire_renewalIsConfirmedAfterTheValidity_acquiresThePreviousHalfAgain() {
    acquire(current.client().lock(NAME));
    var _ = waitFor(moving());
    CompletableFuture<List<RenewalReply>> late = new CompletableFuture<>();
    previous.replace("renew", args -> late);

    runtime.advance(LEASE_TIME);
    late.complete(List.of(RenewalReply.RENEWED));

    assertThat(Collections.frequency(previous.calls, "acquire")).isEqualTo(2);
  }

  @Test
  void acquire_renewalOfThePreviousHalfFails_acquiresThatHalfAgainWithANewToken() {
    List<String> tokens = new ArrayList<>();
    previous.replace(
        "acquire",
        args -> {
          tokens.add(((LeaseKey) args[0]).token());
          return previous.connection.acquire((LeaseKey) args[0], (GrantListener) args[1]);
        });
    Lease holder = acquire(current.client().lock(NAME));
    CompletableFuture<Lease> waiter = waitFor(moving());
    previous.reply("renew", List.of(RenewalReply.FAILED));
    holder.release();
    assertThat(waiter).isNotDone();

    previous.restore("renew");
    runtime.advance(POLL);

    assertThat(waiter).isCompleted();
    assertThat(tokens).hasSize(2).doesNotHaveDuplicates();
  }

  // ---- nothing stays behind

  @Test
  void forget_afterTheGrant_releasesNothing() {
    LockBackend backend = movingBackend();
    LeaseKey key = new LeaseKey(NAME, "token", LEASE_TIME, Duration.ZERO);
    backend.acquire(key, null);

    backend.forget(key);

    assertThat(previous.store.isHeld(NAME)).isTrue();
  }

  @Test
  void tryAcquire_replyOfThePreviousSideIsLost_releasesThePreviousHalf() {
    previous.fail("acquire", BackendException.permanentFailure("no reply", null));

    assertThat(tryOnce(moving().lock(NAME))).isCompletedExceptionally();
    assertThat(previous.calls).contains("release");
  }

  @Test
  void acquire_retainerRefusesTheRequest_notifiesTheListener() {
    CompletableFuture<Boolean> isRefused = new CompletableFuture<>();
    previous.replace(
        "acquire",
        args -> {
          ((GrantListener) args[1]).refused();
          return CompletableFuture.completedStage(new AcquireReply.Taken(Duration.ZERO));
        });

    movingBackend()
        .acquire(
            new LeaseKey(NAME, "token", LEASE_TIME, Duration.ZERO),
            new GrantListener() {
              @Override
              public void granted(Granted grant) {}

              @Override
              public void askAgain() {}

              @Override
              public void refused() {
                isRefused.complete(true);
              }
            });

    assertThat(isRefused).isCompleted();
  }

  @Test
  void tryAcquire_refusedByTheCurrentSide_releasesThePreviousHalf() {
    acquire(current.client().lock(NAME));

    assertThat(tryOnce(moving().lock(NAME))).isCompletedWithValue(Optional.empty());
    assertThat(previous.store.isHeld(NAME)).isFalse();
  }

  @Test
  void tryAcquire_refusedAndTheReleaseFails_repeatsTheRelease() {
    acquire(current.client().lock(NAME));
    previous.fail("release", BackendException.transientFailure("down", null));
    var _ = tryOnce(moving().lock(NAME));

    previous.restore("release");
    runtime.advance(POLL);

    assertThat(previous.store.isHeld(NAME)).isFalse();
  }

  @Test
  void tryAcquire_currentSideIsNotConnected_failsAndReleasesThePreviousHalf() {
    current.fail("acquire", BackendException.transientFailure("down", null).withoutEffect());

    assertThat(tryOnce(moving().lock(NAME)))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("the current side (new) failed: down");
    assertThat(previous.store.isHeld(NAME)).isFalse();
  }

  @Test
  void tryAcquire_previousSideIsDown_doesNotFallBackToTheCurrentSide() {
    previous.connection.inject(Fault.FAILS_PERMANENTLY);

    assertThat(waitFor(moving()))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("the previous side (old) failed: rejected permanently");
    assertThat(current.calls).doesNotContain("acquire");
  }

  @Test
  void acquire_cancelledBeforeThePreviousSideReplies_leavesTheCurrentSideAlone() {
    previous.connection.inject(Fault.DELAYS_REPLY);
    waitFor(moving()).cancel(false);

    previous.connection.sendDelayedReplies();

    assertThat(current.calls).doesNotContain("acquire");
    assertThat(previous.store.isHeld(NAME)).isFalse();
  }

  @Test
  void tryHoldFor_keepsBothHalves() throws InterruptedException {
    assertThat(moving().lock(NAME).tryHoldFor(Duration.ofMinutes(5))).isTrue();

    runtime.advance(Duration.ofMinutes(4));

    assertThat(previous.store.isHeld(NAME)).isTrue();
    assertThat(current.store.isHeld(NAME)).isTrue();
  }

  // ---- fencing

  @Test
  void fencingToken_previousCounterIsAhead_risesForTheNextNewClient() {
    raiseCounter(previous);
    Lease lease = acquire(moving().lock(NAME));
    lease.release();

    assertThat(lease.fencingToken()).isGreaterThan(FAR_AHEAD);
    assertThat(acquire(current.client().lock(NAME)).fencingToken())
        .isGreaterThan(lease.fencingToken());
  }

  @Test
  void fencingToken_currentCounterIsAhead_risesForTheNextOldClient() {
    raiseCounter(current);
    Lease lease = acquire(moving().lock(NAME));
    lease.release();

    assertThat(lease.fencingToken()).isGreaterThan(FAR_AHEAD);
    assertThat(acquire(previous.client().lock(NAME)).fencingToken())
        .isGreaterThan(lease.fencingToken());
  }

  @Test
  void acquire_counterIsNotRaised_failsAndReleasesBothHalves() {
    raiseCounter(current);
    previous.reply("raiseFencingTokens", false);

    assertThat(tryOnce(moving().lock(NAME))).isCompletedExceptionally();
    assertThat(previous.store.isHeld(NAME)).isFalse();
    assertThat(current.store.isHeld(NAME)).isFalse();
  }

  @Test
  void acquire_raiseIsNotSent_releasesBothHalves() {
    raiseCounter(previous);
    current.fail(
        "raiseFencingTokens", BackendException.transientFailure("down", null).withoutEffect());

    assertThat(tryOnce(moving().lock(NAME))).isCompletedExceptionally();
    assertThat(current.store.isHeld(NAME)).isFalse();
  }

  @Test
  void acquire_oneSideHasNoFencing_raisesNoCounter() {
    changeGrants(current, grant -> new Granted(0, grant.validFromNanos()));

    assertThat(acquire(moving().lock(NAME)).fencingToken()).isPositive();
    assertThat(current.calls).doesNotContain("raiseFencingTokens");
  }

  @Test
  void acquire_withRetainAndLocalHandovers_asksNeitherSideForThem() {
    LockOptions reused =
        LockOptions.builder().retain(Duration.ofMinutes(1)).localHandover(5, LEASE_TIME).build();
    CompletableFuture<LeaseKey> sent = new CompletableFuture<>();
    previous.replace(
        "acquire",
        args -> {
          sent.complete((LeaseKey) args[0]);
          return CompletableFuture.completedStage(new AcquireReply.Taken(Duration.ZERO));
        });

    var _ = moving().lock(NAME, reused).acquireAsync();

    assertThat(sent.join().turn().retained()).isFalse();
    assertThat(sent.join().turn().reservedTokens()).isZero();
  }

  // ---- guarantees

  @Test
  void guarantee_isThatOfTheWeakerSide() {
    changeGrants(current, grant -> grant.withGuarantee(new Guarantee.Replicas(1)));

    assertThat(acquire(moving().lock(NAME)).guarantee()).isEqualTo(Guarantee.ONE_SERVER);
  }

  @Test
  void guarantee_oneSideIsAQuorum_isThatOfTheQuorum() {
    Guarantee quorum = new Guarantee.Quorum(2, 3);
    LockClient client = moving();

    changeGrants(current, grant -> grant.withGuarantee(quorum));
    assertThat(acquire(client.lock("one")).guarantee()).isEqualTo(quorum);

    current.restore("acquire");
    changeGrants(previous, grant -> grant.withGuarantee(quorum));
    assertThat(acquire(client.lock("other")).guarantee()).isEqualTo(quorum);
  }
}
