package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Handover from a lease to the next waiter of the same client, in the release request. */
class ReleaseToNextWaiterTest {

  private static final LockOptions LONG_WAIT =
      LockOptions.builder().waitTime(Duration.ofMinutes(10)).build();

  private final EngineFixture fixture = new EngineFixture();

  private List<CompletableFuture<Lease>> waiters(int count) {
    List<CompletableFuture<Lease>> waiters = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      waiters.add(fixture.acquireAsync(LONG_WAIT));
    }
    return waiters;
  }

  @Test
  void waiters_behindALeaseOfTheirClient_sendNoRequests() {
    fixture.acquire();
    long before = fixture.backend.requests();

    assertThat(waiters(8)).noneMatch(CompletableFuture::isDone);

    assertThat(fixture.backend.requests()).isEqualTo(before);
  }

  @Test
  void releases_withWaitersOfTheSameClient_sendOneRequestPerAcquisition() {
    Lease first = fixture.acquire();
    List<CompletableFuture<Lease>> waiters = waiters(100);
    long before = fixture.backend.requests();

    first.releaseAsync();
    for (CompletableFuture<Lease> waiter : waiters) {
      assertThat(waiter).isCompleted();
      waiter.join().releaseAsync();
    }

    assertThat(fixture.backend.requests() - before).isEqualTo(101);
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void release_whenAnotherClientHasWaitedLonger_servesThatClientFirst() {
    Lease held = fixture.acquire();
    CompletableFuture<Lease> remoteWaiter =
        fixture.other.lock(NAME, LONG_WAIT).acquireAsync().toCompletableFuture();
    fixture.runtime.advance(Duration.ofMillis(10));
    CompletableFuture<Lease> localWaiter = waiters(1).get(0);

    held.releaseAsync();

    assertThat(remoteWaiter).isCompleted();
    assertThat(localWaiter).isNotDone();
    remoteWaiter.join().releaseAsync();
    assertThat(localWaiter).isCompleted();
  }

  @Test
  void release_whenTheLocalWaiterHasWaitedLonger_servesItFirst() {
    Lease held = fixture.acquire();
    CompletableFuture<Lease> localWaiter = waiters(1).get(0);
    fixture.runtime.advance(Duration.ofMillis(10));
    CompletableFuture<Lease> remoteWaiter =
        fixture.other.lock(NAME, LONG_WAIT).acquireAsync().toCompletableFuture();

    held.releaseAsync();

    assertThat(localWaiter).isCompleted();
    assertThat(remoteWaiter).isNotDone();
  }

  @Test
  void localWaiter_whenTheLeaseIsLost_sendsARequestImmediately() {
    Lease held = fixture.acquire();
    CompletableFuture<Lease> waiter = waiters(1).get(0);
    fixture.store.delete(NAME);

    fixture.runtime.advance(Duration.ofSeconds(10)); // To the next renewal.

    assertThat(held.state()).isEqualTo(LeaseState.LOST);
    assertThat(waiter).isCompleted();
  }

  @Test
  void localWaiter_isQueuedInTheBackendByItsNextPoll() {
    fixture.acquire();
    waiters(1);

    fixture.runtime.advance(Duration.ofMillis(1_250));

    assertThat(fixture.store.waiting()).isEqualTo(1);
  }

  @Test
  void release_skipsWaitersThatTimedOut() {
    Lease held = fixture.acquire();
    List<CompletableFuture<Lease>> waiters = waiters(3);
    waiters.get(0).cancel(false);
    waiters.get(1).cancel(false);

    held.releaseAsync();

    assertThat(waiters.get(2)).isCompleted();
  }

  @Test
  void releaseAndAcquire_whoseReplyIsLost_isRepeatedAndGranted() {
    Lease held = fixture.acquire();
    List<CompletableFuture<Lease>> waiters = waiters(2);
    fixture.backend.inject(Fault.LOSES_REPLY);
    held.releaseAsync();
    assertThat(waiters).noneMatch(CompletableFuture::isDone);
    fixture.backend.inject(Fault.NONE);

    fixture.runtime.advance(Duration.ofSeconds(1));

    assertThat(waiters.get(0)).isCompleted();
    waiters.get(0).join().releaseAsync();
    assertThat(waiters.get(1)).isCompleted();
  }

  @Test
  void releaseAndAcquire_thatThrows_failsTheWaiterAndFreesTheLock() {
    Lease held = fixture.acquire();
    CompletableFuture<Lease> waiter = waiters(1).get(0);
    fixture.backend.inject(Fault.THROWS);
    held.releaseAsync();
    fixture.backend.inject(Fault.NONE);

    fixture.runtime.advance(Duration.ofSeconds(1));

    assertThat(waiter).isCompletedExceptionally(); // An exception is not a transient failure.
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void waiter_cancelledDuringItsHandOver_leavesTheLockFree() {
    Lease held = fixture.acquire();
    CompletableFuture<Lease> waiter = waiters(1).get(0);
    fixture.backend.inject(Fault.DELAYS_REPLY);
    held.releaseAsync();
    waiter.cancel(false);
    fixture.backend.inject(Fault.NONE);

    fixture.backend.sendDelayedReplies();
    fixture.runtime.advance(Duration.ofSeconds(1));

    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void waiterBehindACancelledOne_isServed() {
    Lease held = fixture.acquire();
    List<CompletableFuture<Lease>> waiters = waiters(2);
    fixture.backend.inject(Fault.DELAYS_REPLY);
    held.releaseAsync();
    waiters.get(0).cancel(false);
    fixture.backend.inject(Fault.NONE);

    fixture.backend.sendDelayedReplies();
    fixture.runtime.advance(Duration.ofSeconds(2));

    assertThat(waiters.get(1)).isCompleted();
  }

  @Test
  void close_withALeaseAndWaiters_grantsNoneOfThem() {
    EngineFixture.acquiredBy(Thread.currentThread(), fixture.acquire());
    List<CompletableFuture<Lease>> waiters = waiters(3);

    fixture.client.close();

    assertThat(waiters).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void unfairAcquisition_sendsNoRequest_whileOthersOfItsClientWait() {
    fixture.acquireByOther();
    waiters(2);
    long before = fixture.backend.requests();

    LockOptions unfair = LONG_WAIT.toBuilder().fair(false).build();
    assertThat(fixture.acquireAsync(unfair)).isNotDone();

    assertThat(fixture.backend.requests()).isEqualTo(before);
  }
}
