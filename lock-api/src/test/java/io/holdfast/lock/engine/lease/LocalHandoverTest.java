package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Handover from a lease to the next waiter of the same client, without a request. */
class LocalHandoverTest {

  private static final Duration FOR_A_MINUTE = Duration.ofMinutes(1);

  private final EngineFixture fixture = new EngineFixture();

  private static LockOptions withLocalHandover(int count, Duration time) {
    return LockOptions.builder()
        .waitTime(Duration.ofMinutes(10))
        .localHandover(count, time)
        .build();
  }

  private List<CompletableFuture<Lease>> waiters(int count, LockOptions options) {
    List<CompletableFuture<Lease>> waiters = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      waiters.add(fixture.acquireAsync(options));
    }
    return waiters;
  }

  /** Returns a lease that was handed over: its grant has a block of fencing tokens. */
  private Lease handedOver(LockOptions options) {
    Lease first = fixture.acquire(options);
    CompletableFuture<Lease> next = fixture.acquireAsync(options);
    first.releaseAsync();
    assertThat(next).isCompleted();
    return next.join();
  }

  @Test
  void release_afterTheThreadOfTheLeaseHasEnded_givesTheNextWaiterALeaseThatIsRenewed() {
    LockOptions options = withLocalHandover(10, FOR_A_MINUTE);
    LeaseHandle abandoned = (LeaseHandle) handedOver(options);
    CompletableFuture<Lease> next = fixture.acquireAsync(options);
    abandoned.abandon();

    abandoned.releaseAsync();
    fixture.runtime.advance(Duration.ofMinutes(2));

    assertThat(next.join().isHeld()).isTrue();
  }

  @Test
  void release_handsTheGrantOverWithoutARequest_upToTheLimit() {
    LockOptions options = withLocalHandover(10, FOR_A_MINUTE);
    Lease held = handedOver(options);
    List<CompletableFuture<Lease>> waiters = waiters(11, options);
    long before = fixture.backend.requests();

    held.releaseAsync();
    for (int i = 0; i < 10; i++) {
      assertThat(waiters.get(i)).isCompleted();
      assertThat(fixture.backend.requests()).isEqualTo(before);
      waiters.get(i).join().releaseAsync();
    }

    assertThat(waiters.get(10)).isCompleted();
    assertThat(fixture.backend.requests()).isEqualTo(before + 1);
  }

  @Test
  void fencingTokens_increaseWithEachHandover_andWithTheNextGrant() {
    LockOptions options = withLocalHandover(3, FOR_A_MINUTE);
    Lease lease = handedOver(options);
    long last = lease.fencingToken();
    for (CompletableFuture<Lease> waiter : waiters(9, options)) {
      lease.releaseAsync();
      lease = waiter.join();
      assertThat(lease.fencingToken()).isGreaterThan(last);
      last = lease.fencingToken();
    }
    lease.releaseAsync();
    assertThat(fixture.acquireByOther().fencingToken()).isGreaterThan(last);
  }

  @Test
  void release_afterTheLocalHandoverWindow_sendsARequest() {
    LockOptions options = withLocalHandover(10, Duration.ofSeconds(1));
    Lease held = handedOver(options);
    waiters(1, options);
    fixture.runtime.advance(Duration.ofMillis(500));
    CompletableFuture<Lease> waiter = fixture.acquireAsync(options);
    fixture.runtime.advance(Duration.ofMillis(500));
    long before = fixture.backend.requests();

    held.releaseAsync();

    assertThat(fixture.backend.requests()).isGreaterThan(before);
    assertThat(waiter).isNotDone();
  }

  @Test
  void release_ifTheNextLeaseTimeDiffers_sendsARequest() {
    Lease held = handedOver(withLocalHandover(10, FOR_A_MINUTE));
    LockOptions longer = LockOptions.builder().leaseTime(Duration.ofMinutes(5)).build();
    CompletableFuture<Lease> waiter = fixture.acquireAsync(longer);
    long before = fixture.backend.requests();

    held.releaseAsync();

    assertThat(waiter).isCompleted();
    assertThat(fixture.backend.requests()).isEqualTo(before + 1);
    assertThat(waiter.join().validity()).isGreaterThan(Duration.ofMinutes(4));
  }

  @Test
  void release_ofALeaseAtRisk_sendsARequest() {
    LockOptions options = withLocalHandover(10, FOR_A_MINUTE);
    Lease held = handedOver(options);
    fixture.backend.inject(Fault.FAILS);
    fixture.runtime.advance(Duration.ofSeconds(12));
    assertThat(held.state()).isEqualTo(LeaseState.AT_RISK);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(options);
    fixture.backend.inject(Fault.NONE);
    long before = fixture.backend.requests();

    held.releaseAsync();

    assertThat(waiter).isCompleted();
    assertThat(fixture.backend.requests()).isEqualTo(before + 1);
  }

  @Test
  void leaseHandedOver_hasTheValidityOfItsGrant_andIsRenewed() {
    LockOptions options = withLocalHandover(10, FOR_A_MINUTE);
    Lease held = handedOver(options);
    fixture.runtime.advance(Duration.ofSeconds(5));
    CompletableFuture<Lease> waiter = fixture.acquireAsync(options);
    Duration before = held.validity();

    held.releaseAsync();

    assertThat(waiter.join().validity()).isEqualTo(before);
    fixture.runtime.advance(Duration.ofMinutes(10));
    assertThat(waiter.join().state()).isEqualTo(LeaseState.HELD);
    assertThat(fixture.store.isHeld(NAME)).isTrue();
  }

  @Test
  void leaseHandedOver_canBeLost_andThePreviousOneStaysReleased() {
    LockOptions options = withLocalHandover(10, FOR_A_MINUTE);
    Lease held = handedOver(options);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(options);
    held.releaseAsync();
    fixture.store.takeOver(NAME);

    fixture.runtime.advance(Duration.ofSeconds(11));

    assertThat(waiter.join().state()).isEqualTo(LeaseState.LOST);
    assertThat(held.state()).isEqualTo(LeaseState.RELEASED);
  }

  @Test
  void maxHold_startsWithTheHandover() {
    LockOptions options =
        withLocalHandover(10, FOR_A_MINUTE).toBuilder().maxHold(Duration.ofSeconds(20)).build();
    Lease held = handedOver(options);
    fixture.runtime.advance(Duration.ofSeconds(15));
    CompletableFuture<Lease> waiter = fixture.acquireAsync(options);
    held.releaseAsync();

    fixture.runtime.advance(Duration.ofMillis(19_999));

    assertThat(waiter.join().isHeld()).isTrue();
  }

  @Test
  void secondRelease_afterAHandover_doesNotAffectTheNextLease() {
    LockOptions options = withLocalHandover(10, FOR_A_MINUTE);
    Lease held = handedOver(options);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(options);
    held.releaseAsync();

    assertThat(held.releaseAsync()).isCompletedWithValue(ReleaseResult.ALREADY_RELEASED);

    assertThat(waiter.join().isHeld()).isTrue();
    assertThat(fixture.store.isHeld(NAME)).isTrue();
  }

  @Test
  void release_skipsWaitersThatTimedOut_andFreesTheLockAfterTheLast() {
    LockOptions options = withLocalHandover(10, FOR_A_MINUTE);
    Lease held = handedOver(options);
    List<CompletableFuture<Lease>> waiters = waiters(3, options);
    waiters.get(0).cancel(false);

    held.releaseAsync();
    waiters.get(1).join().releaseAsync();
    waiters.get(2).join().releaseAsync();

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void waiterInTheBackendsQueue_isServedByARequest_thatRemovesItFromTheQueue() {
    LockOptions options = withLocalHandover(10, FOR_A_MINUTE);
    Lease held = handedOver(options);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(options);
    fixture.runtime.advance(Duration.ofMillis(1_250)); // Its safety poll has queued it.
    assertThat(fixture.store.waiting()).isEqualTo(1);

    held.releaseAsync();

    assertThat(waiter).isCompleted();
    assertThat(fixture.store.waiting()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1_001})
  void count_outOfRange_throws(int count) {
    assertThatThrownBy(() -> LockOptions.builder().localHandover(count, FOR_A_MINUTE))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("count must be 0..1000, was " + count);
  }
}
