package io.holdfast.lock.spi;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BlockingWaitTest {

  private static final Duration LONG = Duration.ofSeconds(30);

  private final CompletableFuture<String> reply = new CompletableFuture<>();

  /** A pool with one thread, which can add none. */
  private final ForkJoinPool fullPool =
      new ForkJoinPool(
          1,
          ForkJoinPool.defaultForkJoinWorkerThreadFactory,
          null,
          true,
          1,
          1,
          1, // So it has to replace a blocked thread, and cannot.
          null,
          1,
          SECONDS);

  /** A pool with one thread, which adds another one for each that waits. */
  private final ForkJoinPool growingPool = new ForkJoinPool(1);

  @AfterEach
  void endThreads() {
    fullPool.shutdownNow();
    growingPool.shutdownNow();
  }

  /** Starts a call on the pool, and returns when it waits. */
  private static <T> Future<T> startWaiting(ForkJoinPool pool, Callable<T> call) {
    AtomicReference<Thread> thread = new AtomicReference<>();
    Future<T> result =
        pool.submit(() -> {
          thread.set(Thread.currentThread());
          return call.call();
        });
    await().until(() -> thread.get() != null && isWaiting(thread.get()));
    return result;
  }

  private static boolean isWaiting(Thread thread) {
    return thread.getState() == Thread.State.WAITING
        || thread.getState() == Thread.State.TIMED_WAITING;
  }

  @Test
  void join_inAPoolThatCannotAddAThread_waits() throws Exception {
    Future<String> joined = startWaiting(fullPool, () -> BlockingWait.join(reply));

    reply.complete("granted");

    assertThat(joined.get(20, SECONDS)).isEqualTo("granted");
  }

  @Test
  void get_inAPoolThatCannotAddAThread_waits() throws Exception {
    Future<String> got = startWaiting(fullPool, () -> BlockingWait.get(reply));

    reply.complete("granted");

    assertThat(got.get(20, SECONDS)).isEqualTo("granted");
  }

  @Test
  void get_withATimeout_inAPoolThatCannotAddAThread_waits() throws Exception {
    Future<String> got = startWaiting(fullPool, () -> BlockingWait.get(reply, LONG));

    reply.complete("granted");

    assertThat(got.get(20, SECONDS)).isEqualTo("granted");
  }

  @Test
  void get_afterTheTimeout_throws_inAPoolAndElsewhere() {
    Callable<String> call = () -> BlockingWait.get(reply, Duration.ofMillis(1));

    assertThatThrownBy(call::call).isInstanceOf(TimeoutException.class);
    assertThatThrownBy(() -> fullPool.submit(call).get(20, SECONDS))
        .hasRootCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void waitingThread_runsNoOtherTaskOfThePool() throws Exception {
    Future<Boolean> ranMeanwhile =
        startWaiting(
            fullPool,
            () -> {
              CompletableFuture<Void> task = CompletableFuture.runAsync(() -> {}, fullPool);
              BlockingWait.join(reply);
              return task.isDone();
            });

    reply.complete("granted");

    assertThat(ranMeanwhile.get(20, SECONDS)).isFalse();
  }

  @Test
  void poolThatCanAddAThread_runsTheTasksBehindTheWaitingOne() throws Exception {
    Future<String> joined = startWaiting(growingPool, () -> BlockingWait.join(reply));

    growingPool.execute(() -> reply.complete("released by the next task"));

    assertThat(joined.get(20, SECONDS)).isEqualTo("released by the next task");
  }

  @Test
  void interrupt_endsGet_butNotJoin() throws Exception {
    AtomicReference<Thread> thread = new AtomicReference<>();
    Future<Boolean> result =
        startWaiting(
            fullPool,
            () -> {
              thread.set(Thread.currentThread());
              try {
                BlockingWait.get(reply);
              } catch (InterruptedException expected) {
                thread.get().interrupt();
                BlockingWait.join(reply);
              }
              return Thread.interrupted();
            });

    thread.get().interrupt();
    await().until(() -> isWaiting(thread.get()) && reply.getNumberOfDependents() > 1);
    reply.complete("granted");

    assertThat(result.get(20, SECONDS)).as("the interrupt status after join").isTrue();
  }

  @Test
  void failure_isThrownAsByTheFuture() {
    IllegalStateException cause = new IllegalStateException("refused");
    CompletableFuture<String> failed = CompletableFuture.failedFuture(cause);

    assertThatThrownBy(() -> BlockingWait.get(failed))
        .isInstanceOf(ExecutionException.class)
        .hasCause(cause);
    assertThatThrownBy(() -> BlockingWait.join(failed))
        .isInstanceOf(CompletionException.class)
        .hasCause(cause);
  }
}
