package io.holdfast.lock.engine.admin;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.SystemRuntime;
import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.testkit.MemoryBackend;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * What a caller learns from a timeout: who holds the lock, and whether both wait for each other.
 */
class LockTimeoutTest {

  private static final Duration WAIT_TIME = Duration.ofMillis(50);

  private final SystemRuntime clock = SystemRuntime.start("store");
  private final MemoryBackend.Store store = new MemoryBackend.Store(clock.time());
  private final LockClient first = client();
  private final LockClient second = client();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private LockClient client() {
    return client(new MemoryBackend(store).patient());
  }

  private static LockClient client(LockBackend backend) {
    LockOptions options = LockOptions.builder().waitTime(WAIT_TIME).build();
    return DefaultLockClient.create(
        backend, options, new DirectCallbacks(SystemRuntime.start("test")));
  }

  /** A lookup then ends before its limit begins, so no late thread can use up that limit. */
  private record DirectCallbacks(SystemRuntime real) implements ClientRuntime {

    @Override
    public TimeSource time() {
      return real.time();
    }

    @Override
    public Executor callbackExecutor() {
      return Runnable::run;
    }

    @Override
    public RandomGenerator random() {
      return real.random();
    }

    @Override
    public void close() {
      real.close();
    }
  }

  private LockClient clientThatAsksHoldersAfter(Executable pause) {
    MemoryBackend backend = new MemoryBackend(store).patient();
    InvocationHandler pausing =
        (proxy, method, arguments) -> {
          if (method.getName().equals("contention")) {
            pause.execute();
          }
          return method.invoke(backend, arguments);
        };
    Class<?>[] type = {LockBackend.class};
    return client((LockBackend) Proxy.newProxyInstance(getClass().getClassLoader(), type, pausing));
  }

  @AfterEach
  void close() {
    threads.shutdownNow();
    first.close();
    second.close();
    clock.close();
  }

  private static LockTimeoutException timeout(DistributedLock lock) {
    return catchThrowableOfType(LockTimeoutException.class, lock::acquire);
  }

  @Test
  void acquire_timesOut_namesTheHolder() throws Exception {
    Lease lease = first.lock("order:42").acquire();

    LockTimeoutException timeout = timeout(second.lock("order:42"));

    assertThat(timeout.holder()).isEqualTo("client 1");
    assertThat(timeout.heldFor()).isBetween(WAIT_TIME.dividedBy(2), Duration.ofMinutes(1));
    assertThat(timeout.waiters()).isZero();
    assertThat(timeout.deadlock()).isEmpty();
    assertThat(timeout)
        .hasMessageMatching(
            "Lock 'order:42' is held by client 1 for \\S+ m?s: no lock after 50 ms\\.");
    lease.release();
  }

  @Test
  void acquireAsync_timesOut_namesTheHolder() throws Exception {
    Lease lease = first.lock("order:42").acquire();

    CompletionException failure =
        catchThrowableOfType(
            CompletionException.class,
            () -> second.lock("order:42").acquireAsync().toCompletableFuture().join());

    assertThat(failure).hasRootCauseInstanceOf(LockTimeoutException.class);
    assertThat(((LockTimeoutException) failure.getCause()).holder()).isEqualTo("client 1");
    lease.release();
  }

  @Test
  void multiLock_timesOut_namesTheHolderOfTheMissingLock() throws Exception {
    Lease lease = first.lock("b").acquire();

    LockTimeoutException timeout = timeout(second.multiLock(List.of("a", "b", "c")));

    assertThat(timeout.lockName()).isEqualTo("b");
    assertThat(timeout.holder()).isEqualTo("client 1");
    lease.release();
  }

  @Test
  void acquire_timesOut_countsOtherWaiters() throws Exception {
    Lease lease = first.lock("order:42").acquire();
    LockOptions patient = LockOptions.builder().waitTime(Duration.ofMinutes(1)).build();
    CompletableFuture<Lease> waiter =
        client().lock("order:42", patient).acquireAsync().toCompletableFuture();

    LockTimeoutException timeout = timeout(second.lock("order:42"));

    assertThat(timeout.waiters()).isEqualTo(1);
    assertThat(timeout).hasMessageContaining(", 1 is waiting: no lock after 50 ms.");
    lease.release();
    waiter.get(20, SECONDS).release();
  }

  @Test
  void acquire_whileTheHolderWaitsForALockOfTheCaller_reportsTheDeadlock() throws Exception {
    Lease own = second.lock("order:1").acquire();
    CompletableFuture<Lease> others = holdAndWait("stock:7", "order:1");

    LockTimeoutException timeout = timeout(second.lock("stock:7"));

    assertThat(timeout.deadlock()).containsExactly("order:1");
    assertThat(timeout).hasMessageContaining("This is a deadlock.");
    assertThat(timeout)
        .hasMessageEndingWith(
            " client 1 holds stock:7 and waits for order:1, which you hold: take them in one"
                + " order, or use a multi-lock.");
    own.release();
    others.get(20, SECONDS).release();
  }

  @Test
  void acquire_byTwoThreadsThatTimeOutOnEachOtherTogether_reportsTheDeadlock() throws Exception {
    CyclicBarrier together = new CyclicBarrier(2);
    try (LockClient client = clientThatAsksHoldersAfter(together::await)) {
      BiFunction<String, String, Callable<List<String>>> take =
          (held, wanted) ->
              () -> {
                try (Lease lease = client.lock(held).acquire()) {
                  together.await();
                  List<String> deadlock = timeout(client.lock(wanted)).deadlock();
                  together.await();
                  lease.ensureHeld();
                  return deadlock;
                }
              };

      List<Future<List<String>>> deadlocks =
          threads.invokeAll(List.of(take.apply("a", "b"), take.apply("b", "a")));

      // The thread whose answer comes first no longer waits when the other one asks.
      assertThat(List.of(deadlocks.get(0).get(), deadlocks.get(1).get()))
          .containsAnyOf(List.of("a"), List.of("b"));
    }
  }

  @Test
  void acquire_afterTheHolderHasGivenUpItsWait_reportsNoDeadlock() throws Exception {
    Lease own = second.lock("order:1").acquire();
    Lease others =
        threads
            .submit(() -> {
              Lease lease = first.lock("stock:7").acquire();
              assertThat(first.lock("order:1").tryAcquire(WAIT_TIME)).isEmpty();
              return lease;
            })
            .get(20, SECONDS);

    assertThat(timeout(second.lock("stock:7")).deadlock()).isEmpty();
    own.release();
    others.release();
  }

  @Test
  void acquire_whileTheHolderWaitsForALockOfAnotherThread_reportsNoDeadlock() throws Exception {
    Lease own = threads.submit(() -> second.lock("order:1").acquire()).get(20, SECONDS);
    CompletableFuture<Lease> others = holdAndWait("stock:7", "order:1");

    LockTimeoutException timeout = timeout(second.lock("stock:7"));

    assertThat(timeout.holder()).isEqualTo("client 1");
    assertThat(timeout.deadlock()).isEmpty();
    own.release();
    others.get(20, SECONDS).release();
  }

  /** Starts a thread of the first client that holds one lock and waits for another one. */
  private CompletableFuture<Lease> holdAndWait(String held, String wanted) {
    LockOptions patient = LockOptions.builder().waitTime(Duration.ofMinutes(1)).build();
    CompletableFuture<Lease> result = new CompletableFuture<>();
    threads.execute(() -> {
      try (Lease lease = first.lock(held).acquire()) {
        lease.ensureHeld();
        result.complete(first.lock(wanted, patient).acquire());
      } catch (InterruptedException | RuntimeException e) {
        result.completeExceptionally(e);
      }
    });
    // For a moment, the thread also counts as a waiter for the free lock.
    await()
        .until(
            () -> first.admin().localWaiters().stream().anyMatch(w -> w.lockName().equals(wanted)));
    return result;
  }

  @Test
  void acquire_byTheThreadThatHoldsTheLock_saysSo() throws Exception {
    Lease lease = first.lock("order:42").acquire();

    LockTimeoutException timeout = timeout(first.lock("order:42"));

    assertThat(timeout.deadlock()).containsExactly("order:42");
    assertThat(timeout).hasMessageContaining("This is a deadlock.");
    assertThat(timeout)
        .hasMessageEndingWith(" The holder is this thread itself; only asLock() is reentrant.");
    lease.release();
  }

  @Test
  void acquire_pausedBeforeItAsksTheHolder_stillWaitsForTheAnswer() throws Exception {
    Lease lease = first.lock("order:42").acquire();
    Executable pause = () -> await().pollDelay(Duration.ofMillis(300)).until(() -> true);

    try (LockClient paused = clientThatAsksHoldersAfter(pause)) {
      assertThat(timeout(paused.lock("order:42")).heldFor()).isNotNull();
    }
    lease.release();
  }

  @Test
  void tryAcquire_timesOut_sendsNoFurtherRequest() throws Exception {
    Lease lease = first.lock("order:42").acquire();
    MemoryBackend backend = new MemoryBackend(store).patient();
    try (LockClient client =
        DefaultLockClient.create(backend, LockOptions.defaults(), SystemRuntime.start("test"))) {

      assertThat(client.lock("order:42").tryAcquire()).isEmpty();

      assertThat(backend.requests()).isEqualTo(1);
    }
    lease.release();
  }
}
