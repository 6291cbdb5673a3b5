package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.LEASE_TIME;
import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A new lease time for a lease that is held. */
class LeaseTimeChangeTest {

  private static final LockOptions FIXED = LockOptions.builder().fixedLease(LEASE_TIME).build();
  private static final Duration LONGER = Duration.ofMinutes(10);
  private static final Duration SHORTER = Duration.ofSeconds(5);
  private static final Duration ROUND_TRIP = Duration.ofMillis(1);

  private final EngineFixture fixture = new EngineFixture();

  private CompletionStage<Void> renew(Lease lease, Duration leaseTime) {
    CompletableFuture<Void> renewal = lease.renewAsync(leaseTime).toCompletableFuture();
    fixture.runtime.advance(ROUND_TRIP);
    return renewal;
  }

  @Test
  void renew_fixedLease_isHeldForExactlyTheNewTime() {
    Lease lease = fixture.acquire(FIXED);

    assertThat(renew(lease, LONGER)).isCompleted();

    fixture.runtime.advance(LONGER.multipliedBy(98).dividedBy(100));
    assertThat(lease.isHeld()).isTrue();
    assertThat(fixture.store.isHeld(NAME)).isTrue();
    fixture.runtime.advance(LONGER.dividedBy(50));
    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void renew_fixedLease_sendsOneRequest() {
    Lease lease = fixture.acquire(FIXED);

    renew(lease, LONGER);
    fixture.runtime.advance(LONGER.dividedBy(2));

    assertThat(fixture.backend.renewalBatches()).isEqualTo(1);
  }

  @Test
  void renew_forAShorterTime_endsTheLeaseEarlier() {
    Lease lease = fixture.acquire(FIXED);

    assertThat(renew(lease, SHORTER)).isCompleted();

    assertThat(lease.validity()).isLessThan(SHORTER);
    fixture.runtime.advance(SHORTER);
    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
  }

  @Test
  void renew_renewedLease_usesTheNewTimeForAllLaterRenewals() {
    Lease lease = fixture.acquire();
    renew(lease, LONGER);
    long renewals = fixture.backend.renewalBatches();

    fixture.runtime.advance(Duration.ofHours(1));

    assertThat(lease.validity()).isGreaterThan(LONGER.dividedBy(2));
    assertThat(fixture.backend.renewalBatches() - renewals).isBetween(17L, 24L);
  }

  @Test
  void renew_withMaxHold_doesNotExtendIt() {
    Duration maxHold = Duration.ofMinutes(2);
    Lease lease = fixture.acquire(LockOptions.builder().maxHold(maxHold).build());

    renew(lease, LONGER);

    assertThat(lease.validity()).isLessThanOrEqualTo(maxHold);
  }

  @Test
  void renew_multiLock_renewsAllPartsInOneRequest() {
    Lease lease =
        fixture.runtime.granted(
            fixture
                .client
                .multiLock(List.of("a", "b", "c"), FIXED)
                .acquireAsync()
                .toCompletableFuture());

    assertThat(renew(lease, LONGER)).isCompleted();

    assertThat(lease.parts())
        .allSatisfy(part -> assertThat(part.validity()).isGreaterThan(LEASE_TIME));
    assertThat(fixture.backend.renewalBatches()).isEqualTo(1);
  }

  @Test
  void renew_multiLockWithALostPart_fails() {
    Lease lease =
        fixture.runtime.granted(
            fixture
                .client
                .multiLock(List.of("a", "b"), FIXED)
                .acquireAsync()
                .toCompletableFuture());
    fixture.store.delete("b");

    assertThat(renew(lease, LONGER))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LeaseLostException.class)
        .withMessageContaining("'b'");
  }

  // ---- failures

  @Test
  void release_afterALongerTimeInAnOutage_isRetriedForTheNewTime() {
    Lease lease = fixture.acquire(FIXED);
    renew(lease, LONGER);
    fixture.backend.inject(Fault.FAILS);
    lease.releaseAsync();
    fixture.runtime.advance(LONGER.dividedBy(2));
    assertThat(fixture.store.isHeld(NAME)).isTrue();

    fixture.backend.inject(Fault.NONE);
    fixture.runtime.advance(Duration.ofSeconds(2));

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  /** The server has the longer time, but the client does not know that. */
  @Test
  void release_afterALongerTimeWhoseReplyWasLost_isRetriedForTheNewTime() {
    Lease lease = fixture.acquire(FIXED);
    fixture.backend.inject(Fault.LOSES_REPLY);
    renew(lease, LONGER);
    fixture.backend.inject(Fault.FAILS);
    lease.releaseAsync();
    fixture.runtime.advance(LONGER.dividedBy(2));
    assertThat(fixture.store.isHeld(NAME)).isTrue();

    fixture.backend.inject(Fault.NONE);
    fixture.runtime.advance(Duration.ofSeconds(2));

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void renew_forAShorterTimeWhoseReplyIsLost_isValidForTheShorterTime() {
    Lease lease = fixture.acquire(FIXED);
    fixture.backend.inject(Fault.DELAYS_REPLY);

    assertThat(renew(lease, SHORTER)).isNotDone();

    assertThat(lease.validity()).isLessThan(SHORTER);
    fixture.runtime.advance(SHORTER);
    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
  }

  /** The reply to the renewal for the longer time arrives after the shorter one was sent. */
  @Test
  void lateReplyToAnEarlierRenewal_doesNotExtendAShorterTime() {
    Lease lease = fixture.acquire();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    fixture.runtime.advance(LEASE_TIME.dividedBy(3));
    renew(lease, SHORTER);
    fixture.runtime.advance(LEASE_TIME.dividedBy(6)); // The renewal is repeated, with the new time.

    fixture.backend.sendDelayedReplies();

    assertThat(lease.validity()).isLessThan(SHORTER);
  }

  @Test
  void renew_forALongerTimeThatFails_isRepeated() {
    Lease lease = fixture.acquire(FIXED);
    fixture.backend.inject(Fault.FAILS);
    CompletionStage<Void> renewal = renew(lease, LONGER);
    assertThat(renewal).isNotDone();
    assertThat(lease.validity()).isLessThan(LEASE_TIME);

    fixture.backend.inject(Fault.NONE);
    fixture.runtime.advance(LEASE_TIME.dividedBy(2));

    assertThat(renewal).isCompleted();
    assertThat(lease.validity()).isGreaterThan(LONGER.dividedBy(2));
  }

  /**
   * A renewal whose connection was lost runs after the one that has set the longer time, and
   * replaces it. The lease must not be valid for longer than the server holds the lock.
   */
  @Test
  void renewalThatRunsAfterALongerOne_neverLeavesALeaseWithoutItsLock() {
    List<Renewal> sent = new ArrayList<>();
    LockBackend recording = recordingRenewals(sent);
    DefaultLockClient client =
        DefaultLockClient.create(recording, LockOptions.defaults(), fixture.runtime);
    Lease lease = fixture.runtime.granted(client.lock(NAME).acquireAsync().toCompletableFuture());
    fixture.backend.inject(Fault.FAILS);
    fixture.runtime.advance(LEASE_TIME.dividedBy(3));
    Renewal lost = sent.get(0);
    fixture.backend.inject(Fault.NONE);

    CompletableFuture<Void> renewal = lease.renewAsync(LONGER).toCompletableFuture();
    fixture.runtime.advance(ROUND_TRIP);
    new MemoryBackend(fixture.store).renew(List.of(lost));

    assertThat(renewal).isNotDone();
    assertThat(lease.validity()).isLessThan(LEASE_TIME);
    fixture.runtime.advance(Duration.ofSeconds(2));
    assertThat(renewal).isCompleted();
    assertThat(lease.validity()).isGreaterThan(LONGER.dividedBy(2));
    fixture.runtime.advance(LEASE_TIME.multipliedBy(2));
    assertThat(fixture.store.isHeld(NAME)).isTrue();
  }

  /** Any other renewal may have been overtaken by one for a longer time, which has to stay. */
  @ParameterizedTest
  @CsvSource({"PT5S, true", "PT30S, false", "PT10M, false"})
  void renewal_mayShortenTheLock_onlyIfItIsForAShorterTime(Duration time, boolean mayShorten) {
    List<Renewal> sent = new ArrayList<>();
    DefaultLockClient client =
        DefaultLockClient.create(recordingRenewals(sent), FIXED, fixture.runtime);
    Lease lease = fixture.runtime.granted(client.lock(NAME).acquireAsync().toCompletableFuture());

    renew(lease, time);

    assertThat(sent).extracting(Renewal::mayShorten).containsExactly(mayShorten);
  }

  private LockBackend recordingRenewals(List<Renewal> sent) {
    return (LockBackend)
        Proxy.newProxyInstance(
            LockBackend.class.getClassLoader(),
            new Class<?>[] {LockBackend.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("renew")) {
                ((List<?>) arguments[0]).forEach(one -> sent.add((Renewal) one));
              }
              return method.invoke(fixture.backend, arguments);
            });
  }

  // ---- a lease that has ended

  @Test
  void renew_ofALostLease_throwsTheLoss() {
    Lease lease = fixture.acquire(FIXED);
    fixture.runtime.advance(LEASE_TIME);

    assertThatThrownBy(() -> lease.renew(LONGER)).isInstanceOf(LeaseLostException.class);
  }

  @Test
  void renew_ofAReleasedLease_throws() {
    Lease lease = fixture.acquire(FIXED);
    lease.releaseAsync();

    assertThatThrownBy(() -> lease.renew(LONGER))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("was released");
  }

  @Test
  void renew_ofALockThatAnotherClientTookOver_failsWithTheLoss() {
    Lease lease = fixture.acquire(FIXED);
    fixture.store.takeOver(NAME);

    assertThat(renew(lease, LONGER))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LeaseLostException.class);
  }

  @Test
  void release_whileARenewalIsPending_failsTheRenewalAndFreesTheLock() {
    Lease lease = fixture.acquire(FIXED);
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletionStage<Void> renewal = renew(lease, LONGER);
    fixture.backend.inject(Fault.NONE);

    assertThat(lease.releaseAsync().toCompletableFuture())
        .isCompletedWithValue(ReleaseResult.RELEASED);

    assertThat(renewal).isCompletedExceptionally();
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void renew_thatAnotherOneReplaces_completesOnlyAfterAReply() {
    Lease lease = fixture.acquire(FIXED);
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Void> first = lease.renewAsync(SHORTER).toCompletableFuture();

    renew(lease, LONGER);

    assertThat(first).isNotDone();
  }

  @Test
  void renew_repeatedBeforeTheReply_completesBothWithTheLastTime() {
    Lease lease = fixture.acquire(FIXED);

    CompletableFuture<Void> first = lease.renewAsync(SHORTER).toCompletableFuture();
    CompletionStage<Void> second = renew(lease, LONGER);

    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
    assertThat(lease.validity()).isGreaterThan(LEASE_TIME);
  }

  @Test
  void renew_withoutAReply_throwsAfterTheRequestTimeout_andKeepsTheLease() {
    Lease lease = fixture.acquire(FIXED);

    // Virtual time does not pass, so the request is never sent.
    assertThatThrownBy(() -> lease.renew(LONGER))
        .isInstanceOf(LockUnavailableException.class)
        .hasMessageContaining("the new lease time was not confirmed in time");
    assertThat(lease.isHeld()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0S", "PT-1S", "PT0.009S", "PT25H"})
  void renew_withAnInvalidTime_throwsAndKeepsTheLease(Duration leaseTime) {
    Lease lease = fixture.acquire();

    assertThatThrownBy(() -> lease.renewAsync(leaseTime))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("leaseTime must be 10 ms to 24 h, was " + Durations.exact(leaseTime));
    assertThat(lease.isHeld()).isTrue();
  }

  private Lease acquireRetainable() {
    DefaultLockClient retaining =
        DefaultLockClient.create(
            MemoryBackend.withTracking(fixture.store),
            LockOptions.builder().retain(Duration.ofHours(1)).build(),
            fixture.runtime);
    return fixture.runtime.granted(retaining.lock(NAME).acquireAsync().toCompletableFuture());
  }

  /** Its next lease would otherwise expect the time of its own options. */
  @Test
  void lockWithAChangedLeaseTime_isNotRetained() {
    Lease lease = acquireRetainable();
    renew(lease, LONGER);

    lease.releaseAsync();

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  /** The backend still has the longer time. */
  @Test
  void lockWhoseReturnToItsUsualLeaseTimeIsPending_isNotRetained() {
    Lease lease = acquireRetainable();
    renew(lease, LONGER);
    assertThat(lease.renewAsync(LEASE_TIME)).isNotDone();

    lease.releaseAsync();

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void extensionForANestedCall_ofALostLease_isNotConfirmed() {
    LeaseHandle lease = (LeaseHandle) fixture.acquire();
    fixture.runtime.pause(LEASE_TIME);

    assertThat(LeaseTimeChange.extend(lease, LockOptions.defaults(), fixture.runtime.nanoTime()))
        .isCompletedWithValue(false);
  }
}
