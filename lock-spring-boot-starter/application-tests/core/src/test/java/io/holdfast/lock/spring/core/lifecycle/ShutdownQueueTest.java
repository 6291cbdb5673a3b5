package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LocalWaiters;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Calls that queue for one item when their application stops. The client runs in virtual time, so
 * that a pause of this process does not look like a queue that has stopped.
 */
@Tag("ci")
class ShutdownQueueTest extends LockFixture {

  private static final int CALLS = 40;
  private static final LockOptions PATIENT =
      LockOptions.builder().leaseTime(LEASE_TIME).waitTime(Duration.ofMinutes(5)).build();

  private final VirtualRuntime time = new VirtualRuntime();
  private final LockClient locks =
      DefaultLockClient.create(
          new MemoryBackend(new MemoryBackend.Store(time)), LockOptions.defaults(), time);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Semaphore mayEnd = new Semaphore(0);
  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger refused = new AtomicInteger();

  static class Stock {
    @DistributedLock(name = "item", waitTime = "5m")
    public void sell(Runnable work) {
      work.run();
    }
  }

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  private void work() {
    begun.incrementAndGet();
    mayEnd.acquireUninterruptibly();
  }

  private void call(Stock stock, boolean isAnnotated) {
    try {
      if (isAnnotated) {
        stock.sell(this::work);
      } else {
        locks.lock("item", PATIENT).withLease(lease -> work());
      }
    } catch (LockUnavailableException e) {
      refused.incrementAndGet();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private int waiters() {
    return locks.admin().localWaiters().stream().mapToInt(LocalWaiters::count).sum();
  }

  @ParameterizedTest
  @CsvSource({
    // annotated, wait-for-holders, milliseconds of each call, calls that are served
    "true,  1m,  75,   40",
    "false, 1m,  75,   40",
    "true,  1m,  600,  9", // Until 5 s after the start of the shutdown.
    "true,  8s,  600,  7", // Until half of the time.
    "true,  1m,  3000, 1"
  })
  void queue_isServedWhileItMoves_forALimitedTime(
      boolean isAnnotated, String waitForHolders, int millis, int served) {
    bare()
        .withPropertyValues("holdfast.lock.shutdown.wait-for-holders=" + waitForHolders)
        .withBean(LockClient.class, () -> locks)
        .withBean(Stock.class)
        .run(context -> {
          Stock stock = context.getBean(Stock.class);
          for (int i = 0; i < CALLS; i++) {
            threads.execute(() -> call(stock, isAnnotated));
          }
          await().until(() -> begun.get() == 1 && waiters() == CALLS - 1);

          CompletableFuture<Void> closing = runUntilItWaits(context::close, threads);
          endOneCallEach(Duration.ofMillis(millis));
          await().until(() -> isDoneAfterAMoment(closing));

          assertThat(begun).hasValue(served);
          await().until(() -> refused.get() == CALLS - served);
        });
  }

  private void endOneCallEach(Duration interval) {
    while (true) {
      time.advance(interval);
      int before = begun.get();
      boolean isLast = waiters() == 0;
      mayEnd.release();
      if (isLast) {
        return;
      }
      await().until(() -> begun.get() > before);
    }
  }

  private boolean isDoneAfterAMoment(CompletableFuture<Void> closing) {
    time.advance(Duration.ofMillis(20));
    return closing.isDone();
  }
}
