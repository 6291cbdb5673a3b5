package io.holdfast.lock.engine.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.engine.SystemRuntime;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses real threads and virtual time. */
class CallbackExecutorTest {

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final CallbackExecutor tasks = new CallbackExecutor(threads, runtime.time());
  private final CountDownLatch mayEnd = new CountDownLatch(1);

  @AfterEach
  void shutdown() {
    mayEnd.countDown();
    tasks.shutdown();
  }

  private CompletableFuture<Thread> thread() {
    CompletableFuture<Thread> ran = new CompletableFuture<>();
    tasks.execute(() -> ran.complete(Thread.currentThread()));
    return ran;
  }

  /** Starts a task that runs until the test ends it, and returns its thread. */
  private Thread longTask() throws Exception {
    CompletableFuture<Thread> started = new CompletableFuture<>();
    tasks.execute(() -> {
      started.complete(Thread.currentThread());
      awaitLatch(mayEnd);
    });
    return started.get(20, SECONDS);
  }

  /** Starts tasks one after another, each of which keeps its thread. */
  private void startAll(int count, Runnable blocking) {
    for (int i = 0; i < count; i++) {
      CountDownLatch started = new CountDownLatch(1);
      tasks.execute(() -> {
        started.countDown();
        blocking.run();
      });
      await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> {
            runtime.advance(Duration.ofMillis(1));
            return started.getCount() == 0;
          });
    }
  }

  /** Reads from a pipe until the test closes it. The thread looks like one that computes. */
  private static void read(Queue<Pipe> pipes) {
    try {
      Pipe pipe = Pipe.open();
      pipes.add(pipe);
      assertThat(pipe.source().read(ByteBuffer.allocate(1))).isEqualTo(-1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void shortTasks_runOnOneThread() throws Exception {
    Thread first = longTask();
    CompletableFuture<Thread> second = thread();
    CompletableFuture<Thread> third = thread();

    mayEnd.countDown();

    assertThat(second.get(20, SECONDS)).isSameAs(first);
    assertThat(third.get(20, SECONDS)).isSameAs(first);
  }

  @Test
  void slowTask_delaysOthersForAtMostAMillisecond() throws Exception {
    Thread first = longTask();
    CompletableFuture<Thread> second = thread();

    runtime.advance(Duration.ofMillis(1));

    assertThat(second.get(20, SECONDS)).isNotSameAs(first);
  }

  @Test
  void nextTask_hasItsOwnMillisecond() throws Exception {
    longTask();
    CountDownLatch secondStarted = new CountDownLatch(1);
    CountDownLatch secondMayEnd = new CountDownLatch(1);
    tasks.execute(() -> {
      secondStarted.countDown();
      awaitLatch(secondMayEnd);
    });
    CompletableFuture<Thread> third = thread();
    mayEnd.countDown();
    secondStarted.await();

    runtime.advance(Duration.ofMillis(1)); // The first task ended during this time.
    assertThat(third).isNotDone();
    runtime.advance(Duration.ofMillis(1));

    assertThat(third.get(20, SECONDS)).isNotNull();
    secondMayEnd.countDown();
  }

  @Test
  void newTask_afterAnotherThreadTookOver_runsImmediately() throws Exception {
    longTask();
    CompletableFuture<Thread> second = thread();
    runtime.advance(Duration.ofMillis(1));
    assertThat(second.get(20, SECONDS)).isNotNull();

    assertThat(thread().get(20, SECONDS)).isNotNull(); // No time has passed.
  }

  @Test
  void blockedTasks_neverDelayOthers_howeverManyThereAre() throws Exception {
    startAll(300, () -> awaitLatch(mayEnd));
    CompletableFuture<Thread> next = thread();

    runtime.advance(Duration.ofMillis(2)); // The last check may have been for the task before it.

    assertThat(next.get(20, SECONDS)).isNotNull();
  }

  @Test
  void busyTasks_runOnALimitedNumberOfThreads_butNotForever() throws Exception {
    Queue<Pipe> pipes = new ConcurrentLinkedQueue<>();
    startAll(70, () -> read(pipes));
    CompletableFuture<Thread> next = thread();

    runtime.advance(Duration.ofMillis(50));
    assertThat(next).isNotDone();
    runtime.advance(Duration.ofMillis(100));

    assertThat(next.get(20, SECONDS)).isNotNull();
    for (Pipe pipe : pipes) {
      pipe.sink().close();
    }
  }

  @Test
  void tasksThatArriveAtOnce_doNotWaitForEachOther() throws Exception {
    SystemRuntime realTime = SystemRuntime.start("test");
    try {
      for (int i = 0; i < 500; i++) {
        CompletableFuture<Void> other = new CompletableFuture<>();
        CyclicBarrier start = new CyclicBarrier(2);
        CompletableFuture<Void> both =
            CompletableFuture.allOf(
                submitAt(start, realTime.callbackExecutor(), other::join),
                submitAt(start, realTime.callbackExecutor(), () -> other.complete(null)));
        both.get(20, SECONDS);
        other.get(20, SECONDS);
      }
    } finally {
      realTime.close();
    }
  }

  private CompletableFuture<Void> submitAt(CyclicBarrier start, Executor executor, Runnable task) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            start.await();
          } catch (InterruptedException | BrokenBarrierException e) {
            throw new IllegalStateException(e);
          }
          executor.execute(task);
        },
        threads);
  }

  @Test
  void shutdown_runsTasksThatWaitForEachOther() throws Exception {
    longTask();
    CompletableFuture<Void> last = new CompletableFuture<>();
    CompletableFuture<Void> first = new CompletableFuture<>();
    for (int i = 0; i < 100; i++) {
      tasks.execute(last::join);
    }
    tasks.execute(() -> first.complete(last.join()));
    tasks.execute(() -> last.complete(null));

    tasks.shutdown();

    assertThat(first).succeedsWithin(Duration.ofSeconds(20));
    assertThatThrownBy(() -> tasks.execute(() -> {}))
        .isInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void shutdown_runsQueuedTasks() throws Exception {
    longTask();
    CompletableFuture<Thread> queued = thread();

    tasks.shutdown();

    assertThat(queued.get(20, SECONDS)).isNotNull();
  }
}
