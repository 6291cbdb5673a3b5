package io.holdfast.lock.engine;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.MemoryBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SystemRuntimeTest {

  private final SystemRuntime runtime = SystemRuntime.start("test");

  @AfterEach
  void close() {
    runtime.close();
  }

  @Test
  void tenThousandCallbacks_runOnALimitedNumberOfThreads() throws Exception {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    CountDownLatch ran = new CountDownLatch(10_000);
    for (int i = 0; i < 10_000; i++) {
      runtime
          .callbackExecutor()
          .execute(() -> {
            threads.add(Thread.currentThread());
            ran.countDown();
          });
    }

    assertThat(ran.await(20, SECONDS)).isTrue();
    assertThat(threads).hasSizeBetween(1, 256);
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void callbacksThatEachWaitForAnotherLock_allGetIt() {
    MemoryBackend.Store store = new MemoryBackend.Store(runtime.time());
    LockClient client =
        DefaultLockClient.create(
            new MemoryBackend(store).patient(), LockOptions.defaults(), runtime);
    List<CompletableFuture<ReleaseResult>> orders = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      DistributedLock stock = client.lock("stock:" + i);
      orders.add(
          client
              .lock("order:" + i)
              .withLeaseAsync(lease -> {
                Lease second = stock.acquireAsync().toCompletableFuture().join();
                return second.releaseAsync();
              })
              .toCompletableFuture());
    }

    assertThat(CompletableFuture.allOf(orders.toArray(CompletableFuture[]::new)))
        .succeedsWithin(Duration.ofSeconds(20));
    assertThat(orders).allMatch(order -> order.join() == ReleaseResult.RELEASED);
  }

  @Test
  void lossOfALease_isReported_whileAllCallbackThreadsBlock() throws Exception {
    CountDownLatch mayEnd = new CountDownLatch(1);
    MemoryBackend.Store store = new MemoryBackend.Store(runtime.time());
    try (LockClient client =
        DefaultLockClient.create(
            new MemoryBackend(store).patient(), LockOptions.defaults(), runtime)) {
      LockOptions fixed = LockOptions.builder().fixedLease(Duration.ofMillis(300)).build();
      CompletableFuture<LeaseLostException> loss = new CompletableFuture<>();
      for (int i = 0; i < 300; i++) {
        runtime.callbackExecutor().execute(() -> awaitQuietly(mayEnd));
      }

      Lease lease = client.lock("job", fixed).acquire().onLost(loss::complete);

      assertThat(loss.get(20, SECONDS).reason()).isEqualTo(LossReason.EXPIRED);
      assertThat(lease.isHeld()).isFalse(); // Also keeps the lease reachable until here.
    } finally {
      mayEnd.countDown();
    }
  }

  @Test
  void threads_areNamedDaemons_withTheContextClassLoaderOfTheirCreator() throws Exception {
    CompletableFuture<Thread> callback = new CompletableFuture<>();
    CompletableFuture<Thread> timer = new CompletableFuture<>();

    runtime.callbackExecutor().execute(() -> callback.complete(Thread.currentThread()));
    TimeSource.Cancellable pending =
        runtime.time().schedule(Duration.ZERO, () -> timer.complete(Thread.currentThread()));

    assertThat(callback.get(20, SECONDS).getName()).startsWith("lock-callback-test-");
    assertThat(callback.join().isDaemon()).isTrue();
    assertThat(callback.join().getContextClassLoader())
        .isSameAs(Thread.currentThread().getContextClassLoader());
    assertThat(timer.get(20, SECONDS).getName()).startsWith("lock-timer-test-");
    assertThat(timer.join().isDaemon()).isTrue();
    pending.cancel();
  }

  @Test
  void threadNames_ofAClientWithTheDefaultPrefix_fitInto15Characters() throws Exception {
    SystemRuntime ofDefaultClient = SystemRuntime.start("holdfast");
    CompletableFuture<String> name = new CompletableFuture<>();

    ofDefaultClient
        .callbackExecutor()
        .execute(() -> name.complete(Thread.currentThread().getName()));

    assertThat(name.get(20, SECONDS)).isEqualTo("lock-callback-1").hasSize(15);
    ofDefaultClient.close();
  }

  @Test
  void clientIsClosed_onAThreadThatKeepsTheProcessAlive() throws Exception {
    CompletableFuture<Thread> closing = new CompletableFuture<>();

    runtime.closeExecutor().execute(() -> closing.complete(Thread.currentThread()));

    assertThat(closing.get(20, SECONDS).getName()).startsWith("lock-closing-test-");
    assertThat(closing.join().isDaemon()).isFalse();
  }

  @Test
  void callbackThatThrows_isLogged_andDoesNotAffectOthers() throws Exception {
    CompletableFuture<String> next = new CompletableFuture<>();

    try (ExpectedErrors errors = ExpectedErrors.with("Uncaught exception in a callback")) {
      runtime
          .callbackExecutor()
          .execute(() -> {
            throw new IllegalStateException("an action of the caller");
          });
      runtime.callbackExecutor().execute(() -> next.complete("ran"));

      assertThat(next.get(20, SECONDS)).isEqualTo("ran");
      errors.await(1, "lock-callback-test-");
    }
  }

  @Test
  void close_stopsTheTimer_andCompletesCallbacks() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    CountDownLatch mayEnd = new CountDownLatch(1);
    AtomicReference<Thread> timer = new AtomicReference<>();
    CompletableFuture<String> ended = new CompletableFuture<>();
    runtime.time().schedule(Duration.ZERO, () -> timer.set(Thread.currentThread()));
    await().until(() -> timer.get() != null);
    runtime
        .callbackExecutor()
        .execute(() -> {
          started.countDown();
          awaitQuietly(mayEnd);
          ended.complete("ended");
        });
    assertThat(started.await(20, SECONDS)).isTrue();

    runtime.close();
    mayEnd.countDown();

    assertThat(ended.get(20, SECONDS)).isEqualTo("ended");
    await().until(() -> !timer.get().isAlive());
    assertThatThrownBy(() -> runtime.callbackExecutor().execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void timerThread_thatWasInterrupted_andCouldNotLogAnError_runsLaterTimers() throws Exception {
    CompletableFuture<String> later = new CompletableFuture<>();
    Error unprintable =
        new Error() {
          @Override
          public String getMessage() {
            throw new OutOfMemoryError("injected");
          }
        };

    runtime
        .time()
        .schedule(
            Duration.ZERO,
            () -> {
              runtime.time().schedule(Duration.ofMillis(1), () -> later.complete("ran"));
              Thread.currentThread().interrupt();
              throw unprintable;
            });

    assertThat(later.get(20, SECONDS)).isEqualTo("ran");
  }
}
