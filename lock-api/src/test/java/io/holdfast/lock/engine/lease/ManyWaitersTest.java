package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.SystemRuntime;
import io.holdfast.lock.testkit.MemoryBackend;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Ten thousand waiters for one lock, in real time. */
class ManyWaitersTest {

  private static final int WAITERS = 10_000;

  /** Allows for carrier threads, the timer, and threads that the JVM starts itself. */
  private static final int FEW_THREADS = 24;

  private static final LockOptions LONG_WAIT =
      LockOptions.builder().waitTime(Duration.ofMinutes(5)).build();

  private final SystemRuntime runtime = SystemRuntime.start("waiters");
  private final DefaultLockClient client =
      DefaultLockClient.create(
          MemoryBackend.withTracking(new MemoryBackend.Store(runtime.time())).patient(),
          LONG_WAIT,
          runtime);
  private final DistributedLock lock = client.lock("popular");
  private final DistributedLock retained =
      client.lock("retained", LONG_WAIT.toBuilder().retain(Duration.ofMinutes(5)).build());
  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void asyncWaiters_useNoThreads() throws InterruptedException {
    Lease holder = lock.acquire();
    int before = threads.getThreadCount();

    List<CompletableFuture<Lease>> waiters = new ArrayList<>();
    for (int i = 0; i < WAITERS; i++) {
      waiters.add(lock.acquireAsync().toCompletableFuture());
    }

    assertThat(threads.getThreadCount() - before).isLessThanOrEqualTo(FEW_THREADS);
    assertThat(waiters).noneMatch(CompletableFuture::isDone);
    client.close(); // So that no waiter gets a lease, which would be a leak.
    assertThat(holder.state()).isEqualTo(LeaseState.RELEASED);
  }

  @TestFactory
  Stream<DynamicTest> waitersOnVirtualThreads_useFewPlatformThreads_andAreAllGranted() {
    return Stream.of(lock, retained)
        .map(one ->
            DynamicTest.dynamicTest(
                one.name() + " lock, virtual threads", () -> acquireOnVirtualThreads(one)));
  }

  private void acquireOnVirtualThreads(DistributedLock contended) throws Exception {
    ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
    Lease holder = contended.acquire();
    CountDownLatch started = new CountDownLatch(WAITERS);
    threads.resetPeakThreadCount();
    int before = threads.getThreadCount();

    List<Future<?>> acquisitions = new ArrayList<>();
    for (int i = 0; i < WAITERS; i++) {
      acquisitions.add(
          executor.submit(() -> {
            started.countDown();
            contended.acquire().release();
            return null;
          }));
    }
    started.await();
    holder.release();
    for (Future<?> one : acquisitions) {
      one.get(2, TimeUnit.MINUTES);
    }

    assertThat(threads.getPeakThreadCount() - before).isLessThanOrEqualTo(FEW_THREADS);
    executor.shutdown();
  }
}
