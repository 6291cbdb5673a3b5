package io.holdfast.lock.reactive;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

class ReactiveLeaseTest {

  private static final String NAME = "job";

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final DefaultLockClient client =
      DefaultLockClient.create(new MemoryBackend(store), LockOptions.defaults(), runtime);
  private final DistributedLock lock = client.lock(NAME);
  private final Sinks.One<String> workResult = Sinks.one();
  private final List<String> signals = new ArrayList<>();

  /**
   * Records the signals that a subscriber receives, and whether the lock is held at that moment.
   */
  private Disposable subscribe(Flux<String> values) {
    return values.subscribe(
        value -> signals.add(value + held()),
        failure -> signals.add(failure.getMessage() + held()),
        () -> signals.add("complete" + held()));
  }

  private String held() {
    return store.isHeld(NAME) ? " under the lock" : "";
  }

  @Test
  void mono_acquiresOnSubscription() {
    Mono<String> work = ReactiveLease.mono(lock, lease -> workResult.asMono());
    assertThat(store.isHeld(NAME)).isFalse();

    subscribe(work.flux());

    assertThat(store.isHeld(NAME)).isTrue();
  }

  @Test
  void mono_completes_afterReleasingTheLock() {
    subscribe(ReactiveLease.<String>mono(lock, lease -> workResult.asMono()).flux());

    workResult.tryEmitValue("done");

    assertThat(signals).containsExactly("done", "complete");
  }

  @Test
  void mono_fails_afterReleasingTheLock() {
    subscribe(ReactiveLease.<String>mono(lock, lease -> workResult.asMono()).flux());

    workResult.tryEmitError(new IllegalStateException("no"));

    assertThat(signals).containsExactly("no");
  }

  @Test
  void mono_workThrows_failsAfterReleasingTheLock() {
    subscribe(
        ReactiveLease.<String>mono(
                lock,
                lease -> {
                  throw new IllegalStateException("no");
                })
            .flux());

    assertThat(signals).containsExactly("no");
  }

  private static String failFatally() {
    throw new NoClassDefFoundError("fatal");
  }

  @Test
  void mono_workThrowsAFatalError_failsAfterReleasingTheLock() {
    subscribe(ReactiveLease.<String>mono(lock, lease -> Mono.just(failFatally())).flux());

    assertThat(signals).containsExactly("fatal");
  }

  @Test
  void mono_callableThrowsAFatalError_afterAWait_failsAfterReleasingTheLock() {
    Lease other = lock.acquireAsync().toCompletableFuture().join();
    Mono<String> work = Mono.fromCallable(ReactiveLeaseTest::failFatally);
    subscribe(ReactiveLease.<String>mono(lock, lease -> work).flux());

    other.release();

    assertThat(signals).containsExactly("fatal");
  }

  @Test
  void flux_workThrowsAFatalError_failsAfterReleasingTheLock() {
    subscribe(ReactiveLease.flux(lock, lease -> Flux.just(failFatally())));

    assertThat(signals).containsExactly("fatal");
  }

  @Test
  void flux_operatorThrowsAFatalError_cancelsTheWorkBeforeTheRelease() {
    Flux<String> work =
        Flux.just("a", "b")
            .hide()
            .doOnCancel(() -> signals.add("cancelled" + held()))
            .map(value -> value.equals("a") ? value : failFatally());

    subscribe(ReactiveLease.flux(lock, lease -> work));

    assertThat(signals).containsExactly("a under the lock", "cancelled under the lock", "fatal");
  }

  @Test
  void mono_cancelled_releasesTheLock() {
    Disposable subscription =
        subscribe(ReactiveLease.<String>mono(lock, lease -> workResult.asMono()).flux());

    subscription.dispose();

    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void cancel_whileWaitingForTheLock_cancelsTheAcquisition() {
    Lease other = lock.acquireAsync().toCompletableFuture().join();
    Disposable subscription =
        subscribe(ReactiveLease.<String>mono(lock, lease -> workResult.asMono()).flux());

    subscription.dispose();
    other.release();

    assertThat(store.isHeld(NAME)).isFalse();
    assertThat(signals).isEmpty();
  }

  @Test
  void mono_lockIsHeld_failsWithATimeout() {
    assertThat(lock.acquireAsync().toCompletableFuture()).isCompleted();
    CompletableFuture<String> result =
        ReactiveLease.<String>mono(lock, lease -> workResult.asMono()).toFuture();

    runtime.advance(LockOptions.DEFAULT_WAIT_TIME);

    assertThat(result)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LockTimeoutException.class);
  }

  @Test
  void flux_holdsTheLockUntilItsLastValue() {
    subscribe(ReactiveLease.flux(lock, lease -> Flux.just("a", "b")));

    assertThat(signals).containsExactly("a under the lock", "b under the lock", "complete");
  }

  @Test
  void flux_cancelledAfterSomeValues_releasesTheLock() {
    subscribe(ReactiveLease.<String>flux(lock, lease -> Flux.just("a", "b", "c")).take(1));

    assertThat(signals).startsWith("a under the lock");
    assertThat(store.isHeld(NAME)).isFalse();
  }

  @Test
  void eachSubscription_hasItsOwnLease() {
    Mono<Long> token = ReactiveLease.mono(lock, lease -> Mono.just(lease.fencingToken()));

    Long first = token.block();
    Long second = token.block();

    assertThat(second).isGreaterThan(first);
  }

  @Test
  void resourceOfADependentStage_failsWithTheOriginalFailure() {
    CompletableFuture<String> acquisition = new CompletableFuture<>();
    ReactiveResource<String> resource =
        new ReactiveResource<>(
            () -> acquisition.thenApply(String::trim),
            any -> CompletableFuture.completedStage(null));
    subscribe(resource.<String>mono(acquired -> acquired).flux());

    acquisition.completeExceptionally(new IllegalStateException("no connection"));

    assertThat(signals).containsExactly("no connection");
  }
}
