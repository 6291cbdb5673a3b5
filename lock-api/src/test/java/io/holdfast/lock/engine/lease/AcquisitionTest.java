package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.LEASE_TIME;
import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class AcquisitionTest {

  private static final LockOptions TEN_SECONDS = LockOptions.defaults();

  private final EngineFixture fixture = new EngineFixture();

  @Test
  void waiter_afterARelease_isGrantedWithoutARequest() {
    Lease first = fixture.acquireByOther();
    CompletableFuture<Lease> waiter = fixture.acquireAsync(TEN_SECONDS);
    long requestsBefore = fixture.backend.requests();

    first.release();

    assertThat(waiter).isCompleted();
    assertThat(fixture.backend.requests()).isEqualTo(requestsBefore);
  }

  @Test
  void waiter_whoseNotificationIsLost_findsTheLockByPolling() {
    Lease first = fixture.acquire(TEN_SECONDS);
    CompletableFuture<Lease> waiter = fixture.other.lock(NAME).acquireAsync().toCompletableFuture();
    fixture.backend.notifies(false);
    first.release();
    assertThat(waiter).isNotDone();

    fixture.runtime.advance(Duration.ofMillis(1_300));

    assertThat(waiter).isCompleted();
  }

  @Test
  void waiter_whenTheHoldersGrantExpires_sendsARequest() {
    fixture.acquire(LockOptions.builder().fixedLease(Duration.ofMillis(100)).build());
    fixture.backend.inject(Fault.FAILS); // The holder cannot release the lock.
    CompletableFuture<Lease> waiter = fixture.other.lock(NAME).acquireAsync().toCompletableFuture();

    fixture.runtime.advance(Duration.ofMillis(102));

    assertThat(waiter).isCompleted();
  }

  @Test
  void waiters_ofOneClient_sendRequestsOneAtATimeAndInOrder() {
    Lease first = fixture.acquireByOther();
    CompletableFuture<Lease> second = fixture.acquireAsync(TEN_SECONDS);
    long requestsBefore = fixture.backend.requests();
    CompletableFuture<Lease> third = fixture.acquireAsync(TEN_SECONDS);
    CompletableFuture<Lease> fourth = fixture.acquireAsync(TEN_SECONDS);
    assertThat(fixture.backend.requests()).isEqualTo(requestsBefore);

    first.release();
    assertThat(second).isCompleted();
    assertThat(third).isNotDone();
    second.join().release();
    assertThat(third).isCompleted();
    assertThat(fourth).isNotDone();
    third.join().release();

    assertThat(fourth).isCompleted();
  }

  @Test
  void deadline_ofAWaiterBehindOthers_countsFromItsCall() {
    fixture.acquireByOther();
    CompletableFuture<Lease> first =
        fixture.acquireAsync(LockOptions.builder().waitTime(Duration.ofHours(1)).build());
    CompletableFuture<Lease> second = fixture.acquireAsync(TEN_SECONDS);

    fixture.runtime.advance(Duration.ofSeconds(10));

    assertThat(first).isNotDone();
    assertThatThrownBy(second::join)
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(LockTimeoutException.class)
        .hasMessageContaining("no lock after 10 s");
  }

  @Test
  void waiter_thatTimedOut_leavesTheBackendsQueue() {
    fixture.acquireByOther();
    CompletableFuture<Lease> waiter = fixture.acquireAsync(TEN_SECONDS);
    assertThat(fixture.store.waiting()).isEqualTo(1);

    fixture.runtime.advance(Duration.ofSeconds(10));

    assertThat(waiter).isCompletedExceptionally();
    assertThat(fixture.store.waiting()).isZero();
  }

  @Test
  void tryAcquire_ofAHeldLock_sendsOneRequest() throws Exception {
    fixture.acquireByOther();

    Optional<Lease> lease = fixture.client.lock(NAME).tryAcquire();

    assertThat(lease).isEmpty();
    assertThat(fixture.backend.requests()).isEqualTo(1);
  }

  @Test
  void transientFailure_isRetriedUntilARequestSucceeds() {
    fixture.backend.inject(Fault.FAILS);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(TEN_SECONDS);
    fixture.runtime.advance(Duration.ofSeconds(5));
    assertThat(waiter).isNotDone();

    fixture.backend.inject(Fault.NONE);
    fixture.runtime.advance(Duration.ofSeconds(1));

    assertThat(waiter).isCompleted();
  }

  @Test
  void transientFailure_untilTheWaitTimeEnds_isUnavailable() {
    fixture.backend.inject(Fault.FAILS);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(TEN_SECONDS);

    fixture.runtime.advance(Duration.ofSeconds(10));

    assertUnavailable(waiter, "refused");
  }

  @Test
  void missingReply_untilTheWaitTimeEnds_isUnavailable() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(TEN_SECONDS);

    fixture.runtime.advance(Duration.ofSeconds(10));

    assertUnavailable(waiter, "no reply within 10 s");
  }

  /** For example, the first request of a JVM can take longer than the wait time. */
  @Test
  void grantAfterAShortWaitTime_withoutAnEarlierReply_isUsed() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> shortWait =
        fixture.acquireAsync(LockOptions.builder().waitTime(Duration.ofMillis(5)).build());
    fixture.runtime.advance(Duration.ofMillis(100));
    assertThat(shortWait).isNotDone();

    fixture.backend.sendDelayedReplies();

    assertThat(shortWait.join().isHeld()).isTrue();
  }

  @Test
  void missingReply_withAShortWaitTime_isUnavailableAfterOneRequestTimeout() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> shortWait =
        fixture.acquireAsync(LockOptions.builder().waitTime(Duration.ofMillis(5)).build());

    fixture.runtime.advance(fixture.backend.requestTimeout());

    assertUnavailable(shortWait, "no reply within 200 ms");
  }

  @Test
  void permanentFailure_endsTheWaitImmediately() {
    fixture.backend.inject(Fault.FAILS_PERMANENTLY);

    assertUnavailable(fixture.acquireAsync(TEN_SECONDS), "rejected permanently");
  }

  @Test
  void failure_withoutAWaitTime_isUnavailableImmediately() {
    fixture.backend.inject(Fault.FAILS);

    assertThatThrownBy(() -> fixture.client.lock(NAME).tryAcquire())
        .isInstanceOf(LockUnavailableException.class)
        .hasMessageContaining(NAME)
        .hasMessageContaining("memory")
        .hasMessageContaining("refused");
  }

  @Test
  void backendThatThrows_isUnavailable() {
    fixture.backend.inject(Fault.THROWS);

    assertUnavailable(fixture.acquireAsync(TEN_SECONDS), "thrown by the backend");
  }

  private static void assertUnavailable(CompletableFuture<Lease> acquisition, String reason) {
    assertThatThrownBy(acquisition::join)
        .hasCauseInstanceOf(LockUnavailableException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void lostReply_ofAGrant_isRecoveredByRepeatingTheRequest() {
    fixture.backend.inject(Fault.LOSES_REPLY);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(TEN_SECONDS);
    assertThat(fixture.store.isHeld(NAME)).isTrue();

    fixture.backend.inject(Fault.NONE);
    fixture.runtime.advance(Duration.ofSeconds(1));

    assertThat(waiter.join().isHeld()).isTrue();
  }

  @Test
  void grant_afterTheDeadline_isReleased() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(TEN_SECONDS);
    fixture.runtime.advance(Duration.ofSeconds(10));
    assertThat(waiter).isCompletedExceptionally();
    fixture.backend.inject(Fault.NONE);

    fixture.backend.sendDelayedReplies();

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void grant_afterACancel_isReleased() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(TEN_SECONDS);

    waiter.cancel(false);
    fixture.backend.inject(Fault.NONE);
    fixture.backend.sendDelayedReplies();

    assertThat(waiter).isCancelled();
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void cancel_ofTheQueueHead_letsTheNextSendRequests() {
    Lease held = fixture.acquireByOther();
    CompletableFuture<Lease> first = fixture.acquireAsync(TEN_SECONDS);
    CompletableFuture<Lease> second = fixture.acquireAsync(TEN_SECONDS);

    first.cancel(false);
    held.release();

    assertThatThrownBy(first::join).isInstanceOf(CancellationException.class);
    assertThat(second.join().isHeld()).isTrue();
  }

  @Test
  void grant_thatArrivesAfterItsLeaseTime_isNotUsed() {
    LockOptions longWait = LockOptions.builder().waitTime(Duration.ofHours(1)).build();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> waiter = fixture.acquireAsync(longWait);
    fixture.runtime.advance(LEASE_TIME);
    fixture.backend.inject(Fault.NONE);

    fixture.backend.sendDelayedReplies();
    assertThat(waiter).isNotDone();
    fixture.runtime.advance(Duration.ofSeconds(1));

    assertThat(waiter.join().validity()).isGreaterThan(Duration.ofSeconds(19));
  }

  @Test
  void close_whileWaiting_endsTheWaitAndTheClient() {
    fixture.acquireByOther();
    CompletableFuture<Lease> waiter = fixture.acquireAsync(TEN_SECONDS);

    fixture.client.close();
    fixture.client.close();

    assertThatThrownBy(waiter::join).hasCauseInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> fixture.client.lock(NAME).tryAcquire())
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void acquire_byAnInterruptedThread_throwsWithoutALease() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> fixture.client.lock(NAME).acquire())
        .isInstanceOf(InterruptedException.class);

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }
}
