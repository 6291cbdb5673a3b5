package io.holdfast.lock.engine.locks;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Futures that the caller cancels or completes do not leave a lease held. */
class AsyncAcquisitionTest {

  private final EngineFixture fixture = new EngineFixture();

  @Test
  void future_thatTimedOut_cancelsTheAcquisition() {
    Lease held = fixture.acquireByOther();
    CompletableFuture<Lease> waiter = fixture.acquireAsync(LockOptions.defaults());

    waiter.completeExceptionally(new TimeoutException("timed out by the caller"));
    held.release();

    assertThat(fixture.store.isHeld(NAME)).isFalse();
    assertThat(fixture.store.waiting()).isZero();
  }

  @Test
  void future_completedByItsCaller_cancelsTheAcquisition() {
    Lease held = fixture.acquireByOther();
    CompletableFuture<Optional<Lease>> waiter =
        fixture.client.lock(NAME).tryAcquireAsync(Duration.ofSeconds(10)).toCompletableFuture();

    waiter.complete(Optional.empty());
    held.release();

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void future_thatIsCompletedDuringTheGrant_releasesTheLease() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(LockOptions.defaults());
    fixture.backend.inject(Fault.NONE);
    // Cancels the future on the callback thread, after the grant and before the future completes.
    fixture.runtime.beforeCallbacks(() -> waiter.cancel(false));

    fixture.backend.sendDelayedReplies();

    assertThat(waiter).isCancelled();
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void acquireAsync_ofAClosedClient_failsTheStageAndDoesNotThrow() {
    fixture.client.close();

    CompletableFuture<Lease> acquisition = fixture.acquireAsync(LockOptions.defaults());

    assertThatThrownBy(acquisition::join)
        .hasCauseInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
    assertThat(fixture.backend.requests()).isZero();
  }

  @Test
  void tryAcquireAsync_withAnInvalidWaitTime_throws() {
    assertThatThrownBy(() -> fixture.client.lock(NAME).tryAcquireAsync(Duration.ofDays(366)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("waitTime must be 0 ms to 365 d, was 366 d");
  }

  @Test
  void tryAcquireAsync_ofAFreeLock_completesWithALease() {
    Optional<Lease> lease =
        fixture.client.lock(NAME).tryAcquireAsync(Duration.ZERO).toCompletableFuture().join();

    assertThat(lease).hasValueSatisfying(held -> assertThat(held.isHeld()).isTrue());
  }
}
