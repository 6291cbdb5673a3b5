package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.AcquireReply.Taken;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Locks that a client retains after their release, until another client requests them. */
class RetainedGrantTest {

  private static final LockOptions RETAINED =
      LockOptions.builder().retain(Duration.ofSeconds(60)).waitTime(Duration.ofMinutes(10)).build();

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final MemoryBackend backend = MemoryBackend.withTracking(store);
  private final DefaultLockClient client = client(backend);
  private final DefaultLockClient other = client(MemoryBackend.withTracking(store));

  private DefaultLockClient client(MemoryBackend connection) {
    return DefaultLockClient.create(connection, RETAINED, runtime);
  }

  private CompletableFuture<Lease> request(DefaultLockClient by) {
    CompletableFuture<Lease> lease = by.lock(NAME).acquireAsync().toCompletableFuture();
    runtime.advance(Duration.ofMillis(1));
    return lease;
  }

  private Lease acquire(DefaultLockClient by) {
    return runtime.granted(request(by));
  }

  private static CompletableFuture<Optional<Lease>> tryAcquire(DefaultLockClient by) {
    return by.lock(NAME).tryAcquireAsync(Duration.ZERO).toCompletableFuture();
  }

  private void release(Lease lease) {
    assertThat(lease.releaseAsync().toCompletableFuture())
        .isCompletedWithValue(ReleaseResult.RELEASED);
  }

  @Test
  void lock_whoseThreadHasEnded_isNotRetained() {
    LeaseHandle abandoned = (LeaseHandle) acquire(client);
    abandoned.abandon();

    release(abandoned);

    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void reacquiredLock_needsNoRequest_andHasAGreaterToken() {
    Lease first = acquire(client);
    long requests = backend.requests();

    release(first);
    Lease second = acquire(client);

    assertThat(backend.requests()).isEqualTo(requests);
    assertThat(second.isHeld()).isTrue();
    assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
  }

  @Test
  void retainedLock_requestedByAnotherClient_isGrantedWithAGreaterToken() {
    release(acquire(client));
    Lease last = acquire(client);
    release(last);

    Lease others = acquire(other);

    assertThat(others.fencingToken()).isGreaterThan(last.fencingToken());
  }

  @Test
  void waiterOfAnotherClient_whileTheLockIsHeld_isGrantedAtTheRelease() {
    release(acquire(client));
    Lease again = acquire(client);
    CompletableFuture<Lease> others = request(other);
    assertThat(others).isNotDone();

    release(again);

    assertThat(others).isCompleted();
    assertThat(request(client)).isNotDone();
  }

  @Test
  void retainedLock_isRenewed_andReleasedAfterItsRetentionTime() {
    release(acquire(client));

    runtime.advance(Duration.ofSeconds(59));
    assertThat(store.isHeld(NAME)).isTrue();
    runtime.advance(Duration.ofSeconds(1));

    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void retainedLock_isReportedAsRetainedAndNotAsHeld() {
    Lease lease = acquire(client);
    assertThat(client.admin().retainedLocks()).isEmpty();

    release(lease);

    assertThat(client.admin().localLeases()).isEmpty();
    assertThat(client.admin().retainedLocks()).containsExactly(NAME);
  }

  @Test
  void releaseAfter_rejectsOthersImmediately_andFreesTheLockAfterTheDelay() {
    acquire(client).releaseAfter(Duration.ofSeconds(5));

    assertThat(tryAcquire(other)).isCompletedWithValue(Optional.empty());
    runtime.advance(Duration.ofMillis(5_001));

    assertThat(tryAcquire(other)).isCompletedWithValueMatching(Optional::isPresent);
  }

  @Test
  void reentrantView_locksAgainWithoutARequest() {
    Lock lock = client.lock(NAME).asLock();
    use(lock, () -> {});
    runtime.advance(Duration.ofMillis(1));
    long requests = backend.requests();

    use(lock, () -> use(lock, () -> {}));

    assertThat(backend.requests()).isEqualTo(requests);
    assertThat(tryAcquire(other)).isCompletedWithValueMatching(Optional::isPresent);
  }

  private static void use(Lock lock, Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  @Test
  void close_releasesRetainedLocks() {
    release(acquire(client));

    client.close();

    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void retainedLock_thatWasDeleted_isAcquiredByANewRequest() {
    release(acquire(client));
    store.delete(NAME);
    runtime.advance(Duration.ofSeconds(1));

    Lease again = acquire(client);

    assertThat(again.isHeld()).isTrue();
    assertThat(store.isHeld(NAME)).isTrue();
  }

  @Test
  void retainedLock_whoseRenewalIsOverdue_isAcquiredForAWholeLeaseTime() {
    release(acquire(client));
    runtime.pause(Duration.ofSeconds(28));

    Lease lease = runtime.granted(client.lock(NAME).acquireAsync().toCompletableFuture());

    assertThat(lease.validity()).isGreaterThan(Duration.ofSeconds(29));
  }

  @Test
  void retainedLock_whoseRenewalFails_isReleased() {
    release(acquire(client));
    backend.inject(Fault.FAILS);
    runtime.advance(Duration.ofSeconds(11));
    backend.inject(Fault.NONE);

    runtime.advance(Duration.ofSeconds(1));

    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void acquisitionWithAnotherLeaseTime_releasesAndAcquiresInOneRequest() {
    release(acquire(client));
    long requests = backend.requests();

    LockOptions longer = RETAINED.toBuilder().leaseTime(Duration.ofMinutes(5)).build();
    CompletableFuture<Lease> lease = client.lock(NAME, longer).acquireAsync().toCompletableFuture();

    assertThat(runtime.granted(lease).validity()).isGreaterThan(Duration.ofMinutes(4));
    assertThat(backend.requests()).isEqualTo(requests + 1);
  }

  @Test
  void tryAcquire_ofALockRetainedByTheSameClient_succeeds() {
    release(acquire(client));

    assertThat(tryAcquire(client)).isCompletedWithValueMatching(Optional::isPresent);
  }

  @Test
  void tryAcquire_ofALockRetainedByAnotherClient_succeeds() {
    release(acquire(client));

    assertThat(tryAcquire(other)).isCompletedWithValueMatching(Optional::isPresent);
  }

  @Test
  void tryAcquire_whileAnotherClientHoldsARetainedLock_returnsEmptyImmediately() {
    release(acquire(client));
    Lease again = acquire(client);

    assertThat(tryAcquire(other)).isCompletedWithValue(Optional.empty());
    assertThat(tryAcquire(other)).isCompletedWithValue(Optional.empty());

    assertThat(again.isHeld()).isTrue();
    assertThat(store.waiting()).isZero();
    release(again);
    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void tryAcquire_holderDoesNotReply_returnsEmptyAfterOneRequestTimeout() {
    Lease held = acquire(client);
    backend.inject(Fault.FAILS);

    CompletableFuture<Optional<Lease>> others = tryAcquire(other);
    assertThat(others).isNotDone();
    runtime.advance(backend.requestTimeout());

    assertThat(others).isCompletedWithValue(Optional.empty());
    assertThat(held.isHeld()).isTrue();
    assertThat(store.waiting()).isZero();
  }

  /** The handover message can arrive before the reply that the request is queued. */
  @Test
  void tryAcquire_handoverMessageBeforeTheReply_repeatsTheRequest() {
    ScriptedBackend script = new ScriptedBackend();
    CompletableFuture<Optional<Lease>> lease =
        tryAcquire(DefaultLockClient.create(script, LockOptions.defaults(), runtime));
    script.lastRequest().listener().askAgain();

    script.lastRequest().reply().complete(new Taken(Duration.ofSeconds(30)).queued());
    script.lastRequest().reply().complete(new Granted(7, runtime.nanoTime()));

    assertThat(lease).isCompletedWithValueMatching(Optional::isPresent);
  }

  @Test
  void tryAcquire_ofALockHeldByTheSameClient_returnsEmptyWithoutARequest() {
    Lease held = acquire(client);
    long requests = backend.requests();

    assertThat(tryAcquire(client)).isCompletedWithValue(Optional.empty());

    assertThat(backend.requests()).isEqualTo(requests);
    release(held);
    assertThat(store.isHeld(NAME)).isTrue();
  }

  @Test
  void waitersOfOneClient_withoutOtherWaiters_areGrantedWithoutARequest() {
    Lease first = acquire(client);
    long requests = backend.requests();
    CompletableFuture<Lease> second = request(client);

    release(first);

    assertThat(runtime.granted(second).isHeld()).isTrue();
    assertThat(backend.requests()).isEqualTo(requests);
  }

  @Test
  void otherKindsOfLocks_acceptACopyOfTheDefaults() {
    LockOptions copy = RETAINED.toBuilder().fair(false).build();

    assertThat(client.semaphore(NAME, 2, copy).permit().name()).isEqualTo(NAME);
  }

  @Test
  void otherKindsOfLocks_rejectTheOption_butIgnoreItAsADefault() {
    LockOptions explicit = LockOptions.builder().retain(RETAINED.retain().plusMillis(1)).build();
    List<ThrowingCallable> rejected =
        List.of(
            () -> client.readWriteLock(NAME, explicit),
            () -> client.semaphore(NAME, 2, explicit),
            () -> client.election(NAME, explicit));

    for (ThrowingCallable kind : rejected) {
      assertThatThrownBy(kind)
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("only mutexes. Remove retain from the options");
    }
    CompletableFuture<Lease> writer =
        client.readWriteLock(NAME).writeLock().acquireAsync().toCompletableFuture();
    release(runtime.granted(writer));
    assertThat(store.isAnythingHeld()).isFalse();
  }

  @Test
  void fencingTokens_increaseAcrossClientsAndReacquisitions() {
    long last = 0;
    for (int turn = 0; turn < 1_000; turn++) {
      Lease lease = acquire(turn % 100 == 99 ? other : client);
      assertThat(lease.fencingToken()).isGreaterThan(last);
      last = lease.fencingToken();
      release(lease);
    }
  }

  @Test
  void reacquiredLock_afterTheTokensWereRaised_hasARaisedToken() {
    Lease first = acquire(client);
    long stored = first.fencingToken() + 1_000_000_000;
    assertThat(first.raiseFencingTokensAbove(stored)).isTrue();
    release(first);

    assertThat(acquire(client).fencingToken()).isGreaterThan(stored);
  }

  @Test
  void fixedLease_ofARetainedLock_isNotRenewed() {
    release(acquire(client));
    LockOptions fixed = RETAINED.toBuilder().fixedLease(RETAINED.leaseTime()).build();
    runtime.granted(client.lock(NAME, fixed).acquireAsync().toCompletableFuture());

    runtime.advance(RETAINED.leaseTime().plusSeconds(1));

    assertThat(store.isHeld(NAME)).isFalse();
  }
}
