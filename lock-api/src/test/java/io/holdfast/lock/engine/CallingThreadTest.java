package io.holdfast.lock.engine;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.testkit.MemoryBackend;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Blocking calls on threads that must not, or cannot, simply wait. */
class CallingThreadTest {

  private final SystemRuntime runtime = SystemRuntime.start("test");
  private final ScriptedBackend backend = new ScriptedBackend();
  private final DefaultLockClient client =
      DefaultLockClient.create(backend, LockOptions.defaults(), runtime);

  @BeforeEach
  void outlastStalls() {
    backend.requestTimeout = Duration.ofSeconds(20);
  }

  @AfterEach
  void close() {
    backend.requestTimeout = Duration.ofMillis(1); // Nobody answers the last releases.
    client.close();
  }

  private Lease acquireAsync() throws Exception {
    CompletableFuture<Lease> lease = client.lock("job").acquireAsync().toCompletableFuture();
    backend.lastRequest().reply().complete(new Granted(1, runtime.time().nanoTime()));
    return lease.get(20, SECONDS);
  }

  @Test
  void acquire_onAnIoThread_isRefusedBeforeItSendsARequest() {
    backend.ioThread = Thread.currentThread();

    assertThatThrownBy(() -> client.lock("job").acquire())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("'job'")
        .hasMessageContaining("thread '" + Thread.currentThread().getName() + "', an I/O thread")
        .hasMessageContaining("acquireAsync()");
    assertThatThrownBy(() -> client.multiLock(List.of("a", "b")).acquire())
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> client.admin().inspect("job"))
        .isInstanceOf(IllegalStateException.class);
    assertThat(backend.requests).isEmpty();
  }

  @Test
  void release_onAnIoThread_sendsTheReleaseWithoutWaiting() throws Exception {
    Lease lease = acquireAsync();
    backend.ioThread = Thread.currentThread();

    assertThat(lease.release()).isEqualTo(ReleaseResult.UNCONFIRMED);

    assertThat(backend.releases).hasSize(1);
  }

  @Test
  void close_onAnIoThread_releasesInTheBackground() throws Exception {
    EngineFixture.acquiredBy(Thread.currentThread(), acquireAsync());
    backend.ioThread = Thread.currentThread();

    client.close();

    await().until(() -> !backend.releases.isEmpty());
    backend.lastRelease().reply().complete(ReleaseReply.RELEASED);
  }

  @Test
  void close_byAThreadThatIsInterruptedMeanwhile_waitsForTheRelease() throws Exception {
    Lease lease = acquireAsync();
    CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    Thread closing =
        new Thread(() -> {
          EngineFixture.acquiredBy(Thread.currentThread(), lease);
          client.close();
          interrupted.complete(Thread.interrupted() && backend.lastRelease().reply().isDone());
        });
    closing.start();
    await().until(() -> !backend.releases.isEmpty());

    closing.interrupt();
    backend.lastRelease().reply().complete(ReleaseReply.RELEASED);

    assertThat(interrupted.get(20, SECONDS)).isTrue();
  }

  @Test
  void acquire_byAThreadThatHoldsTheLock_namesTheHolder() throws Exception {
    LockOptions brief = LockOptions.builder().waitTime(Duration.ofMillis(5)).build();
    try (SystemRuntime time = SystemRuntime.start("test");
        LockClient locks =
            DefaultLockClient.create(
                new MemoryBackend(new MemoryBackend.Store(time.time())).patient(), brief, time)) {
      DistributedLock lock = locks.lock("job");

      lock.withLease(lease ->
          assertThatThrownBy(lock::acquire)
              .isInstanceOf(LockTimeoutException.class)
              .hasMessageContaining("The holder is this thread itself"));
    }
  }

  @Test
  void acquire_inAPoolThatCannotAddAThread_getsItsLease() throws Exception {
    ForkJoinPool pool =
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
    try {
      Future<Lease> lease = pool.submit(() -> client.lock("job").acquire());
      await().until(() -> !backend.requests.isEmpty());

      backend.lastRequest().reply().complete(new Granted(1, runtime.time().nanoTime()));

      assertThat(lease.get(20, SECONDS).isHeld()).isTrue();
    } finally {
      pool.shutdown();
    }
  }
}
