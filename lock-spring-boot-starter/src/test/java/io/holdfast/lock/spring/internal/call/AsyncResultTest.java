package io.holdfast.lock.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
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

    @DistributedLock(name = "lock:a")
    public Object undeclared(Object result) {
      return result;
    }
  }

  private final Methods methods = proxy(new Methods());
  private final CompletableFuture<String> work = new CompletableFuture<>();

  /** A reactive call changes its thread after an acquisition. */
  @BeforeEach
  void stayOnThisThread() {
    Schedulers.setFactory(
        new Schedulers.Factory() {
          @Override
          public Scheduler newBoundedElastic(int threads, int tasks, ThreadFactory any, int ttl) {
            return Schedulers.fromExecutor(Runnable::run);
          }
        });
  }

  @AfterEach
  void restoreThreads() {
    Schedulers.resetFactory();
  }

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
  void call_sharesTheLockOfTheTransactionOfItsThread(Result result) {
    work.complete("done");

    inTransaction(() -> methods.blocking(keys("a"), NOTHING), () -> start(result, "a").join());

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

  /** A context can outlast its call, as in a cached publisher. */
  @Test
  void call_inTheContextOfACallThatHasEnded_acquiresTheLockAgain() {
    AtomicReference<ContextView> ended = new AtomicReference<>();
    methods
        .mono(
            keys("a"),
            Mono.<String>empty()
                .transformDeferredContextual(
                    (empty, context) -> {
                      ended.set(context);
                      return empty;
                    }))
        .block();

    assertThat(
            methods
                .mono(keys("a"), Mono.fromSupplier(this::held))
                .contextWrite(ended.get())
                .block())
        .isEqualTo("a");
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
