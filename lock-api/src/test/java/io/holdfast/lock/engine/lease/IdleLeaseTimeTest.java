package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lease time of 30 s, which is shortened while no lease uses a retained lock. */
class IdleLeaseTimeTest {

  private static final LockOptions RETAINED =
      LockOptions.builder().retain(Duration.ofHours(1)).build();
  private static final Duration FIRST_RENEWAL = Duration.ofSeconds(10);
  private static final Duration ROUND_TRIP = Duration.ofMillis(1);

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final MemoryBackend backend = MemoryBackend.withTracking(store);
  private final DefaultLockClient client = DefaultLockClient.create(backend, RETAINED, runtime);

  private CompletableFuture<Lease> request() {
    return client.lock(NAME).acquireAsync().toCompletableFuture();
  }

  private void acquireAndRelease() {
    runtime.granted(request()).releaseAsync();
  }

  @BeforeEach
  void retain() {
    acquireAndRelease();
  }

  @Test
  void deadClient_withAnIdleLock_blocksOthersForOnlyAFewSeconds() {
    runtime.advance(FIRST_RENEWAL);
    backend.inject(Fault.FAILS);

    runtime.advance(Duration.ofSeconds(3));
    assertThat(store.isHeld(NAME)).isTrue();
    runtime.advance(Duration.ofSeconds(2));

    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void idleLock_staysHeld() {
    for (int i = 0; i < 100; i++) {
      runtime.advance(Duration.ofSeconds(1));
      assertThat(store.isHeld(NAME)).isTrue();
    }
  }

  @Test
  void reacquiredLock_isRenewedOnce_forTheWholeLeaseTime() {
    runtime.advance(FIRST_RENEWAL);
    long requests = backend.requests();

    Lease lease = runtime.granted(request());
    assertThat(backend.requests()).isEqualTo(requests);
    runtime.advance(ROUND_TRIP);

    assertThat(backend.requests()).isEqualTo(requests + 1);
    assertThat(lease.validity()).isGreaterThan(Duration.ofSeconds(29));
  }

  @Test
  void reacquiredLock_isValidForTheShortTime_untilItsRenewalIsConfirmed() {
    runtime.advance(FIRST_RENEWAL);
    backend.inject(Fault.DELAYS_REPLY);

    Lease lease = runtime.granted(request());
    runtime.advance(ROUND_TRIP);

    assertThat(lease.validity()).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(5));
  }

  @Test
  void reacquiredLock_isRenewedInTime_afterAFailure() {
    runtime.advance(FIRST_RENEWAL);
    backend.inject(Fault.FAILS);
    Lease lease = runtime.granted(request());
    runtime.advance(Duration.ofSeconds(3));
    assertThat(lease.state()).isEqualTo(LeaseState.AT_RISK);

    backend.inject(Fault.NONE);
    runtime.advance(Duration.ofSeconds(3));

    assertThat(lease.state()).isEqualTo(LeaseState.HELD);
  }

  @Test
  void frequentShortLeases_causeFewRenewals() {
    runtime.advance(FIRST_RENEWAL);
    long requests = backend.requests();

    for (int i = 0; i < 100; i++) {
      acquireAndRelease();
      runtime.advance(Duration.ofMillis(100));
    }

    assertThat(backend.requests()).isLessThan(requests + 4);
  }

  @Test
  void thousandIdleLocks_causeAboutSixRequestsPerSecond() {
    for (int i = 1; i < 1_000; i++) {
      runtime.granted(client.lock(NAME + i).acquireAsync().toCompletableFuture()).releaseAsync();
    }
    runtime.advance(FIRST_RENEWAL);
    long requests = backend.requests();

    runtime.advance(Duration.ofMinutes(1));

    assertThat(backend.requests() - requests).isBetween(300L, 400L);
  }

  /**
   * A delayed renewal could otherwise run after a later one, and shorten the new lease unnoticed.
   */
  @Test
  void lockWhoseLeaseTimeIsBeingShortened_isAcquiredByANewRequest() {
    backend.inject(Fault.DELAYS_REPLY);
    runtime.advance(FIRST_RENEWAL);
    backend.inject(Fault.NONE);
    long requests = backend.requests();

    Lease lease = runtime.granted(request());

    assertThat(backend.requests()).isEqualTo(requests + 1);
    assertThat(lease.validity()).isGreaterThan(Duration.ofSeconds(29));
    backend.sendDelayedReplies();
    assertThat(lease.validity()).isGreaterThan(Duration.ofSeconds(29));
  }

  @Test
  void idleLock_whoseRenewalHasNoReply_isGivenUpWhenItExpires() {
    runtime.advance(FIRST_RENEWAL);
    backend.inject(Fault.DELAYS_REPLY);

    runtime.advance(Duration.ofSeconds(6));

    assertThat(client.admin().retainedLocks()).isEmpty();
  }
}
