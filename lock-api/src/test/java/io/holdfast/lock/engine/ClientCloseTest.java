package io.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Closing a client releases every lock that is not in use. */
class ClientCloseTest {

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final ScriptedBackend backend = new ScriptedBackend();
  private final DefaultLockClient client =
      DefaultLockClient.create(backend, LockOptions.defaults(), runtime);

  private Lease acquire() {
    return acquire("job");
  }

  private Lease acquire(String name) {
    CompletableFuture<Lease> lease = client.lock(name).acquireAsync().toCompletableFuture();
    backend.lastRequest().reply().complete(new Granted(1, runtime.nanoTime()));
    return EngineFixture.acquiredBy(Thread.currentThread(), lease.join());
  }

  @Test
  void close_whileARequestWithoutWaitingIsInFlight_releasesItsGrant() {
    CompletableFuture<Optional<Lease>> acquisition =
        client.lock("job").tryAcquireAsync(Duration.ZERO).toCompletableFuture();

    client.close();

    assertThatThrownBy(acquisition::join).hasCauseInstanceOf(IllegalStateException.class);
    assertThat(backend.releases).hasSize(1);
  }

  @Test
  void failedAcquisition_completesAfterSendingItsRelease() {
    List<Integer> releasesAtCompletion = new ArrayList<>();
    client
        .lock("job")
        .tryAcquireAsync(Duration.ZERO)
        .whenComplete((lease, failure) -> releasesAtCompletion.add(backend.releases.size()));

    backend.lastRequest().reply().completeExceptionally(new TimeoutException("no reply"));

    assertThat(releasesAtCompletion).containsExactly(1);
  }

  @Test
  void close_withAPendingAcquisition_waitsUntilItsReleaseIsConfirmed() throws Exception {
    backend.requestTimeout = Duration.ofSeconds(20);
    client.lock("job").acquireAsync();
    CountDownLatch closed = new CountDownLatch(1);
    Thread closing =
        new Thread(() -> {
          client.close();
          closed.countDown();
        });

    // Stays within the request timeout of the backend, so only the reply can end the wait.
    closing.start();
    org.awaitility.Awaitility.await().until(() -> !backend.releases.isEmpty());
    backend.lastRelease().reply().complete(ReleaseReply.RELEASED);
    backend
        .lastRequest()
        .reply()
        .completeExceptionally(BackendException.transientFailure("refused", null).withoutEffect());

    assertThat(closed.await(20, TimeUnit.SECONDS)).isTrue();
    assertThat(backend.lastRelease().reply()).isCompleted();
  }

  @Test
  void close_whileAReleaseIsInFlight_waitsForItsReply() throws Exception {
    acquire().releaseAsync();

    assertCloseWaitsFor(() -> backend.lastRelease().reply().complete(ReleaseReply.RELEASED));
  }

  @Test
  void close_whileADelayedReleaseIsInFlight_waitsForItsReply() throws Exception {
    acquire().releaseAfter(Duration.ofMinutes(5));

    assertCloseWaitsFor(
        () -> backend.batches.get(0).reply().complete(List.of(RenewalReply.RENEWED)));
  }

  @Test
  void close_afterADelayedReleaseHasFailed_waitsForItsRetry() throws Exception {
    acquire().releaseAfter(Duration.ofMinutes(5));
    backend.batches.get(0).reply().complete(List.of(RenewalReply.FAILED));
    runtime.advance(Duration.ofMillis(20));

    assertCloseWaitsFor(
        () -> backend.batches.get(1).reply().complete(List.of(RenewalReply.RENEWED)));
  }

  private void assertCloseWaitsFor(Runnable reply) throws InterruptedException {
    backend.requestTimeout = Duration.ofHours(1);
    Thread closing = new Thread(client::close, "closing");
    closing.start();
    await().until(() -> closing.getState() == Thread.State.TIMED_WAITING || !closing.isAlive());
    assertThat(closing.isAlive()).isTrue();

    reply.run();

    closing.join();
  }

  @Test
  void close_releasesLeasesAndWaiters_inBatches() {
    IntStream.range(0, 240).forEach(i -> acquire("job:" + i));
    IntStream.range(0, 10).forEach(i -> client.lock("wanted:" + i).acquireAsync());

    client.close();

    assertThat(backend.releasedTogether).startsWith(100, 100, 50);
    assertThat(backend.releases.subList(0, 250))
        .extracting(release -> release.key().lockName())
        .doesNotHaveDuplicates();
  }

  @Test
  void close_withAFailedRelease_retriesItBeforeClosingTheBackend() {
    Lease lease = acquire();
    CompletableFuture<Void> failedRelease =
        CompletableFuture.runAsync(() -> {
          org.awaitility.Awaitility.await().until(() -> !backend.releases.isEmpty());
          backend
              .releases
              .get(0)
              .reply()
              .completeExceptionally(BackendException.transientFailure("refused", null));
        });

    client.close();

    assertThat(failedRelease).succeedsWithin(Duration.ofSeconds(20));
    assertThat(lease.state()).isEqualTo(LeaseState.RELEASED);
    assertThat(backend.releases).hasSize(2);
  }

  @Test
  void close_byAnInterruptedThread_releasesAndKeepsTheInterruptStatus() {
    Lease lease = acquire();
    Thread.currentThread().interrupt();

    client.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(lease.state()).isEqualTo(LeaseState.RELEASED);
    assertThat(backend.releases).hasSize(1);
  }

  @Test
  void close_ofABackendThatThrows_stillStopsTheThreads() {
    acquire().releaseAsync();
    assertThat(runtime.pending()).isPositive();
    backend.failureToClose = new IllegalStateException("thrown by the backend");

    assertThatThrownBy(client::close).isSameAs(backend.failureToClose);

    assertThat(runtime.pending()).isZero();
  }

  @Test
  void grant_afterClose_isReleased() {
    CompletableFuture<Lease> acquisition = client.lock("job").acquireAsync().toCompletableFuture();
    client.close();
    int before = backend.releases.size();

    backend.lastRequest().reply().complete(new Granted(1, runtime.nanoTime()));

    assertThat(acquisition).isCompletedExceptionally();
    assertThat(backend.releases).hasSize(before + 1);
  }

  @Test
  void close_thatOvertakesARequest_waitsForItsReply_andReleasesItsGrant() throws Exception {
    MemoryBackend.Store store = new MemoryBackend.Store(runtime);
    MemoryBackend memory = new MemoryBackend(store).patient();
    AtomicReference<Thread> closing = new AtomicReference<>();
    InvocationHandler overtaken =
        (proxy, method, arguments) -> {
          if (method.getName().equals("acquire")) {
            closing.get().start();
            await()
                .until(() ->
                    closing.get().getState() == Thread.State.TIMED_WAITING
                        || !closing.get().isAlive());
          }
          return method.invoke(memory, arguments);
        };
    Class<?>[] type = {LockBackend.class};
    LockBackend late =
        (LockBackend) Proxy.newProxyInstance(getClass().getClassLoader(), type, overtaken);
    DefaultLockClient closed = DefaultLockClient.create(late, LockOptions.defaults(), runtime);
    closing.set(new Thread(closed::close, "closing"));

    CompletableFuture<Lease> acquisition = closed.lock("job").acquireAsync().toCompletableFuture();
    closing.get().join();

    assertThat(acquisition).isCompletedExceptionally();
    assertThat(memory.requests()).as("release, request, release").isEqualTo(3);
    assertThat(store.isAnythingHeld()).isFalse();
  }
}
