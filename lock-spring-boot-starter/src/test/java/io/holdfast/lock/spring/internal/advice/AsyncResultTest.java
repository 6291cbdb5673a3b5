package io.holdfast.lock.spring.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.internal.call.CallFixture;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.job.ScheduledCall;
import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.testkit.MemoryBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.Advised;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.context.ContextView;

/** How long a call holds its locks if the method returns a future or a publisher. */
class AsyncResultTest extends CallFixture {

  /** Each result completes with a future that the test controls. */
  enum Result {
    FUTURE,
    MONO,
    FLUX
  }

  static class Methods {
    @DistributedLock(name = "lock", key = "#{#keys}")
    public void blocking(List<String> keys, Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock", key = "#{#keys}", failOnLoss = true)
    public CompletableFuture<String> future(List<String> keys, CompletableFuture<String> work) {
      return work;
    }

    @DistributedLock(name = "lock", key = "#{#keys}", failOnLoss = true)
    public Mono<String> mono(List<String> keys, Mono<String> work) {
      return work;
    }

    @DistributedLock(name = "lock", key = "#{#keys}", failOnLoss = true)
    public Flux<String> flux(List<String> keys, Mono<String> work) {
      return work.flux();
    }

    @DistributedLock(name = "lock:a", allowInTransaction = true)
    public void keptByTheTransaction() {}

    @DistributedLock(name = "lock:a", interruptOnLoss = true)
    public CompletableFuture<String> interruptedFuture() {
      return new CompletableFuture<>();
    }

    @DistributedLock(name = "lock:a", interruptOnLoss = true, waitTime = "1h")
    public Mono<String> waiting(Runnable method, Mono<String> work) {
      method.run();
      return work;
    }

    @DistributedLock(name = "lock:a")
    public Object undeclared(Object result) {
      return result;
    }
  }

  /** Makes each call of a method this scheduled call. */
  private record Always(ScheduledCall moved) implements ScheduledCall.Source {
    @Override
    public ScheduledCall current(CallLease outer, boolean isOfScheduler) {
      return moved;
    }

    @Override
    public boolean isScheduledElsewhere() {
      return false;
    }
  }

  private final Methods methods = proxy(new Methods());
  private final CompletableFuture<String> work = new CompletableFuture<>();

  private CompletableFuture<String> start(Result result, String keys) {
    Mono<String> mono = Mono.fromFuture(work, /* suppressCancel= */ true);
    return switch (result) {
      case FUTURE -> methods.future(keys(keys), work);
      case MONO -> methods.mono(keys(keys), mono).toFuture();
      case FLUX -> methods.flux(keys(keys), mono).singleOrEmpty().toFuture();
    };
  }

  /** Starts a call within a blocking call for lock:a, which then returns. */
  private CompletableFuture<String> startNested(Result result, String keys) {
    AtomicReference<CompletableFuture<String>> call = new AtomicReference<>();
    methods.blocking(keys("a"), () -> call.set(start(result, keys)));
    return call.get();
  }

  private static void assertFailed(CompletableFuture<?> call, Class<? extends Throwable> cause) {
    assertThatThrownBy(() -> call.getNow(null)).hasCauseInstanceOf(cause);
  }

  @ParameterizedTest
  @EnumSource
  void lock_isHeldUntilTheWorkCompletes_andIsFreeForTheResult(Result result) {
    CompletableFuture<String> heldAtTheEnd = start(result, "a").thenApply(value -> held());
    assertThat(held()).isEqualTo("a");

    work.complete("done");

    assertThat(heldAtTheEnd).isCompletedWithValue("");
    assertAllReleased();
  }

  @ParameterizedTest
  @EnumSource
  void failedWork_releasesTheLock(Result result) {
    CompletableFuture<String> call = start(result, "a");

    work.completeExceptionally(new IllegalArgumentException("planned"));

    assertFailed(call, IllegalArgumentException.class);
    assertAllReleased();
  }

  @ParameterizedTest
  @EnumSource
  void sharedLock_isHeldUntilItsLastUserHasEnded(Result result) {
    CompletableFuture<String> call = startNested(result, "ab");
    assertThat(held()).isEqualTo("ab");

    work.complete("done");

    assertThat(call).isCompletedWithValue("done");
    assertAllReleased();
  }

  @ParameterizedTest
  @EnumSource
  void nestedCall_thatEndsFirst_leavesTheLockHeld(Result result) {
    work.complete("done");

    methods.blocking(keys("a"), all(() -> start(result, "a").join(), holds("a")));
  }

  @ParameterizedTest
  @EnumSource
  void nestedCall_whileAnotherOneStillUsesItsLease_isRefused(Result result) {
    Runnable first = () -> assertThat(start(result, "a")).isNotDone();
    Runnable second = () -> methods.blocking(keys("a"), NOTHING);

    assertThatThrownBy(() -> methods.blocking(keys("a"), all(first, second)))
        .hasMessageContaining("=overlapping-calls:");

    work.complete("done");
    assertAllReleased();
  }

  @ParameterizedTest
  @EnumSource
  void call_sharesTheLockOfTheTransactionOfItsThread(Result result) {
    work.complete("done");

    inTransaction(methods::keptByTheTransaction, () -> start(result, "a").join());

    assertThat(ends).containsExactly("commit a");
  }

  @ParameterizedTest
  @EnumSource
  void nestedCall_thatIsRefused_doesNotKeepTheSharedLock(Result result) {
    store.takeOver("lock:b");

    assertFailed(startNested(result, "ab"), LockTimeoutException.class);

    assertThat(held()).isEqualTo("b");
    assertThat(calls.count()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"MONO, a", "MONO, b", "FLUX, a", "FLUX, b"})
  void loss_ofAnyLease_cancelsAPublisher(Result result, String lost) {
    CompletableFuture<String> call = startNested(result, "ab");

    lose(lost);

    assertFailed(call, LeaseLostException.class);
    assertAllReleased();
  }

  @Test
  void loss_failsAFutureAtItsEnd() {
    CompletableFuture<String> call = start(Result.FUTURE, "a");
    lose("a");

    work.complete("done");

    assertFailed(call, LeaseLostException.class);
  }

  @Test
  void interruptOnLoss_failsAFutureAndAMono() {
    CompletableFuture<String> future = methods.interruptedFuture();
    lose("a");
    CompletableFuture<String> mono = methods.waiting(NOTHING, Mono.never()).toFuture();
    lose("a");

    assertFailed(future, LeaseLostException.class);
    assertFailed(mono, LeaseLostException.class);
  }

  @Test
  void loss_whileTheSecondCallOfALeaseStarts_cancelsIt() {
    Mono<String> first = methods.waiting(NOTHING, Mono.empty());
    Mono<String> second = methods.waiting(() -> lose("a"), Mono.never());

    methods.blocking(
        keys("a"), () -> assertFailed(first.then(second).toFuture(), LeaseLostException.class));
  }

  @Test
  void cancellation_whileTheCallWaits_leavesTheQueue() {
    store.takeOver("lock:a");
    Disposable call = methods.waiting(FAILING, Mono.never()).subscribe();
    assertThat(store.waiting()).isOne();

    call.dispose();

    assertThat(store.waiting()).isZero();
    assertThat(calls.count()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void cancellation_whileCodeOfTheCallBlocks_keepsTheLockUntilThatReturns(boolean isInMethod) {
    Sinks.Empty<String> timeout = Sinks.empty();
    List<String> seen = new ArrayList<>();
    Runnable code = all(elsewhere(timeout::tryEmitEmpty), () -> seen.add(held()));

    methods
        .waiting(isInMethod ? code : NOTHING, Mono.fromRunnable(isInMethod ? NOTHING : code))
        .takeUntilOther(timeout.asMono())
        .subscribe();

    assertThat(seen).containsExactly("a");
    assertAllReleased();
  }

  @Test
  void cancelledRunOfAJob_isRecordedAsFailed_beforeTheLockIsReleased() {
    List<Throwable> failures = new ArrayList<>();
    CallLease.LastStep record =
        failure -> {
          failures.add(failure);
          return work;
        };
    Runnable beginRun = () -> CallLease.current().beforeClose(record);

    methods.waiting(beginRun, Mono.never()).subscribe().dispose();

    assertThat(failures).singleElement().isInstanceOf(CancellationException.class);
    assertThat(held()).isEqualTo("a");
    work.complete("recorded");
    assertAllReleased();
  }

  /** The run of a listener waits for its lock on another thread, which goes on. */
  @Test
  void runOfAJob_thatIsCancelledBeforeItHasItsLock_releasesIt() {
    LockInterceptor lock = (LockInterceptor) ((Advised) methods).getAdvisors()[0].getAdvice();
    AtomicReference<LockOperation> operation = new AtomicReference<>();
    methods.waiting(() -> operation.set(CallLease.current().operation()), Mono.empty()).block();
    List<String> seen = new ArrayList<>();
    ScheduledCall.Waiting run =
        transactions -> {
          CallLease lease =
              assertDoesNotThrow(() ->
                  lock.jobs()
                      .locker()
                      .open(operation.get(), List.of("lock:a"), null, transactions));
          seen.add(held());
          return lease;
        };
    lock.jobs().add(operation.get().method(), new Always(run));

    reactor.schedule(() -> methods.waiting(FAILING, Mono.never()).subscribe().dispose());

    assertThat(seen).containsExactly("a");
    assertAllReleased();
  }

  @Test
  void cancellation_beforeTheReplyWithTheGrant_releasesIt() {
    backend.inject(MemoryBackend.Fault.DELAYS_REPLY);
    methods.mono(keys("a"), Mono.never()).subscribe().dispose();
    backend.inject(MemoryBackend.Fault.NONE);

    backend.sendDelayedReplies();

    assertAllReleased();
  }

  @Test
  void shutdown_waitsForANestedCallThatHasBegunSince() throws InterruptedException {
    CompletableFuture<Long> activeAtTheEnd = new CompletableFuture<>();
    Thread shutdown =
        new Thread(() -> {
          calls.shut(Duration.ofMinutes(1));
          activeAtTheEnd.complete(calls.count());
        });
    methods.blocking(
        keys("a"),
        () -> {
          shutdown.start();
          while (shutdown.isAlive() && shutdown.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
          }
          assertThat(start(Result.FUTURE, "b")).isNotDone();
        });

    shutdown.join(100);
    work.complete("done");

    assertThat(activeAtTheEnd.join()).isZero();
  }

  @Test
  void shutdown_failsAWaitingCall() {
    store.takeOver("lock:a");
    CompletableFuture<String> call = methods.waiting(FAILING, Mono.never()).toFuture();

    calls.stopWaiting();

    assertFailed(call, LockUnavailableException.class);
  }

  /** A context can outlast its call, as in a cached publisher. */
  @Test
  void call_inTheContextOfACallThatHasEnded_acquiresTheLockAgain() {
    AtomicReference<ContextView> ended = new AtomicReference<>();
    Mono<ContextView> context = Mono.deferContextual(Mono::just);
    methods.mono(keys("a"), context.doOnNext(ended::set).thenReturn("done")).block();

    Mono<String> call = methods.mono(keys("a"), Mono.fromSupplier(this::held));

    assertThat(call.contextWrite(ended.get()).repeat(1).collectList().block())
        .containsExactly("a", "a");
    assertAllReleased();
  }

  @Test
  void shutdown_waitsForAFutureThatItsOwnThreadHasStarted() {
    CompletableFuture<String> call = start(Result.FUTURE, "a");

    assertThat(calls.shut(Duration.ZERO)).isFalse();
    assertThat(call).isNotDone();
  }

  @Test
  void publisher_thatTheMethodDoesNotDeclare_isRejected() {
    assertThatThrownBy(() -> methods.undeclared(Mono.never()))
        .hasMessageContaining("Declare this return type");
  }
}
