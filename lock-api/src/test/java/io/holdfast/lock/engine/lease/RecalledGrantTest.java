package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.Retention;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Retained locks whose retention ends while a request is in flight or the process is paused. */
class RecalledGrantTest {

  private static final LockOptions RETAINED =
      LockOptions.builder().retain(Duration.ofSeconds(60)).build();

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final MemoryBackend backend = MemoryBackend.withTracking(store);
  private final DefaultLockClient client = DefaultLockClient.create(backend, RETAINED, runtime);
  private final DefaultLockClient other =
      DefaultLockClient.create(MemoryBackend.withTracking(store), LockOptions.defaults(), runtime);

  private static CompletableFuture<Optional<Lease>> tryAcquire(
      DefaultLockClient by, LockOptions options) {
    return by.lock(NAME, options).tryAcquireAsync(Duration.ZERO).toCompletableFuture();
  }

  private Lease acquire(DefaultLockClient by) {
    runtime.advance(Duration.ofMillis(1)); // Fencing tokens become available with time.
    return runtime.granted(by.lock(NAME).acquireAsync().toCompletableFuture());
  }

  private void retain() {
    assertThat(acquire(client).releaseAsync().toCompletableFuture())
        .isCompletedWithValue(ReleaseResult.RELEASED);
    assertThat(client.admin().retainedLocks()).containsExactly(NAME);
  }

  @Test
  void close_withALeaseOfARetainableLock_releasesIt() {
    Lease lease = EngineFixture.acquiredBy(Thread.currentThread(), acquire(client));

    client.close();

    assertThat(lease.isHeld()).isFalse();
    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void renewalOfARetainedLock_confirmedAfterItsRecall_hasNoEffect() {
    retain();
    backend.inject(Fault.DELAYS_REPLY);
    runtime.advance(Duration.ofSeconds(11));
    backend.inject(Fault.NONE);
    Lease others = acquire(other);

    backend.sendDelayedReplies();
    runtime.advance(Duration.ofMinutes(1));

    assertThat(client.admin().retainedLocks()).isEmpty();
    assertThat(others.isHeld()).isTrue();
  }

  @Test
  void renewalsOfARetainedLock_thatWasDeleted_endItsRetentionOnce() {
    retain();
    backend.inject(Fault.DELAYS_REPLY);
    store.delete(NAME);
    runtime.advance(Duration.ofSeconds(11));
    backend.inject(Fault.NONE);

    backend.sendDelayedReplies();

    assertThat(client.admin().retainedLocks()).isEmpty();
    assertThat(acquire(client).isHeld()).isTrue();
  }

  @Test
  void retainedLock_thatExpiredWhileTheProcessWasPaused_isNotUsedAgain() {
    retain();
    runtime.pause(Duration.ofSeconds(31));
    Lease others = runtime.granted(other.lock(NAME).acquireAsync().toCompletableFuture());

    assertThat(tryAcquire(client, RETAINED)).isCompletedWithValue(Optional.empty());

    assertThat(others.isHeld()).isTrue();
  }

  @Test
  void lockRetainedForItsWholeTime_whileTheProcessWasPaused_isAcquiredByARequest() {
    LockOptions brief = LockOptions.builder().retain(Duration.ofSeconds(5)).build();
    Lease first = runtime.granted(client.lock(NAME, brief).acquireAsync().toCompletableFuture());
    assertThat(first.releaseAsync().toCompletableFuture()).isCompleted();
    long requests = backend.requests();
    runtime.pause(Duration.ofSeconds(6));

    CompletableFuture<Optional<Lease>> again = tryAcquire(client, brief);

    assertThat(again).isCompletedWithValueMatching(Optional::isPresent);
    assertThat(again.join().orElseThrow().fencingToken()).isGreaterThan(first.fencingToken());
    assertThat(backend.requests()).isEqualTo(requests + 1);
  }

  @Test
  void tryAcquire_withAnotherLeaseTime_releasesAndAcquiresInOneRequest() {
    retain();
    long requests = backend.requests();

    LockOptions longer = RETAINED.toBuilder().leaseTime(Duration.ofMinutes(5)).build();
    CompletableFuture<Optional<Lease>> lease = tryAcquire(client, longer);

    assertThat(lease).isCompletedWithValueMatching(Optional::isPresent);
    assertThat(backend.requests()).isEqualTo(requests + 1);
  }

  @Test
  void lock_isListedAsRetainedOnlyBetweenTwoLeases() {
    DistributedLock lock = client.lock(NAME, RETAINED);
    assertThat(client.admin().retainedLocks()).isEmpty();

    Lease lease = runtime.granted(lock.acquireAsync().toCompletableFuture());
    assertThat(client.admin().retainedLocks()).isEmpty();
    assertThat(lease.releaseAsync().toCompletableFuture()).isCompleted();

    assertThat(client.admin().retainedLocks()).containsExactly(NAME);
  }

  @Test
  void grant_thatIsLost_endsItsRetention() {
    ScriptedBackend script = new ScriptedBackend();
    script.isRetaining = true;
    Retention retention = new Retention(new CompletableFuture<>(), runtime.nanoTime());
    CompletableFuture<Optional<Lease>> lease =
        tryAcquire(DefaultLockClient.create(script, RETAINED, runtime), RETAINED);
    script
        .lastRequest()
        .reply()
        .complete(new Granted(1, runtime.nanoTime()).withRetention(retention));
    assertThat(retention.isEnded()).isFalse();

    script.leases.forceReleased(NAME, script.lastRequest().key().token());

    assertThat(lease.join().orElseThrow().isHeld()).isFalse();
    assertThat(retention.isEnded()).isTrue();
  }
}
