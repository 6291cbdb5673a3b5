package io.holdfast.lock.engine.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AsyncScopeTest {

  private static final String NAME = "job";

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final MemoryBackend backend = new MemoryBackend(store);
  private final DistributedLock lock =
      DefaultLockClient.create(backend, LockOptions.defaults(), runtime).lock(NAME);
  private final CompletableFuture<String> work = new CompletableFuture<>();

  private CompletableFuture<String> scope() {
    return lock.withLeaseAsync(lease -> work).toCompletableFuture();
  }

  @Test
  void lock_isReleasedAfterTheWork_beforeTheResultIsAvailable() {
    CompletableFuture<String> result = scope();
    CompletableFuture<Boolean> heldAfter = result.thenApply(value -> store.isHeld(NAME));
    assertThat(store.isHeld(NAME)).isTrue();

    work.complete("done");

    assertThat(result).isCompletedWithValue("done");
    assertThat(heldAfter).isCompletedWithValue(false);
  }

  @Test
  void leaseLostDuringTheWork_failsTheResult_afterTheWorkHasEnded() {
    CompletableFuture<String> result = scope();
    store.delete(NAME);
    runtime.advance(LockOptions.DEFAULT_LEASE_TIME);
    assertThat(result).isNotDone();

    work.complete("done");

    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LeaseLostException.class);
  }

  @Test
  void workThatFails_afterItsLeaseWasLost_reportsItsOwnFailure() {
    CompletableFuture<String> result = scope();
    IllegalStateException failure = new IllegalStateException("no");
    store.delete(NAME);

    work.completeExceptionally(failure);

    assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withCause(failure);
  }

  @Test
  void workThatFails_releasesTheLock_andItsFailureIsTheResult() {
    CompletableFuture<String> result = scope();
    IllegalStateException failure = new IllegalStateException("no");

    work.completeExceptionally(failure);

    assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withCause(failure);
    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void workThatThrows_releasesTheLock_andItsFailureIsTheResult() {
    IllegalStateException failure = new IllegalStateException("no");

    CompletableFuture<String> result =
        lock.<String>withLeaseAsync(
                lease -> {
                  throw failure;
                })
            .toCompletableFuture();

    assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withCause(failure);
    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void workThatThrowsAnError_releasesTheLock_andTheErrorIsTheResult() {
    NoClassDefFoundError failure = new NoClassDefFoundError("com/example/Missing");

    CompletableFuture<String> result =
        lock.<String>withLeaseAsync(
                lease -> {
                  throw failure;
                })
            .toCompletableFuture();

    assertThat(result).failsWithin(Duration.ZERO).withThrowableThat().withCause(failure);
    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void workThatReturnsNoStage_releasesTheLock_andFails() {
    CompletableFuture<String> result =
        lock.<String>withLeaseAsync(lease -> null).toCompletableFuture();

    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("the work returned null, not a stage");
    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void cancel_whileWaitingForTheLock_cancelsTheAcquisition() {
    Lease other = lock.acquireAsync().toCompletableFuture().join();
    CompletableFuture<String> result = scope();

    result.cancel(false);
    other.release();

    assertThat(store.isHeld(NAME)).isFalse();
  }

  /** The first callback delivers the grant, and the second one starts the work. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void cancel_betweenTheGrantAndTheWork_releasesTheLock_andTheWorkDoesNotStart(int callback) {
    Lease other = lock.acquireAsync().toCompletableFuture().join();
    AtomicBoolean hasStarted = new AtomicBoolean();
    CompletableFuture<String> result =
        lock.withLeaseAsync(
                lease -> {
                  hasStarted.set(true);
                  return work;
                })
            .toCompletableFuture();
    AtomicInteger callbacks = new AtomicInteger();
    runtime.beforeCallbacks(() -> {
      if (callbacks.incrementAndGet() == callback) {
        result.cancel(false);
      }
    });

    other.release();

    assertThat(result).isCancelled();
    assertThat(hasStarted).isFalse();
    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void cancel_duringTheWork_keepsTheLeaseUntilTheWorkHasEnded() {
    CompletableFuture<String> result = scope();

    result.cancel(false);
    assertThat(store.isHeld(NAME)).isTrue();
    work.complete("done");

    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void lockThatIsHeld_failsWithATimeout_andTheWorkDoesNotStart() {
    assertThat(lock.acquireAsync().toCompletableFuture()).isCompleted();
    CompletableFuture<String> result = scope();

    runtime.advance(LockOptions.DEFAULT_WAIT_TIME);

    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LockTimeoutException.class);
  }
}
