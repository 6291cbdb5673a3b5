package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Waiters of one client for the same lock. */
class LocalQueueTest {

  private final EngineFixture fixture = new EngineFixture();

  private static LockOptions waiting(Duration waitTime) {
    return LockOptions.builder().waitTime(waitTime).build();
  }

  @Test
  void acquisition_thatTimesOutBeforeItIsQueued_leavesTheQueue() {
    ImmediateTimerRuntime runtime = new ImmediateTimerRuntime();
    MemoryBackend.Store store = new MemoryBackend.Store(runtime);
    DefaultLockClient client =
        DefaultLockClient.create(new MemoryBackend(store), LockOptions.defaults(), runtime);
    CompletableFuture<Lease> tooShort =
        client.lock(NAME, waiting(Duration.ofNanos(1))).acquireAsync().toCompletableFuture();
    assertThat(tooShort.join().release()).isEqualTo(ReleaseResult.RELEASED);

    CompletableFuture<Lease> next = client.lock(NAME).acquireAsync().toCompletableFuture();

    assertThat(next).isCompleted();
  }

  @Test
  void waiterBehindAFailingOne_isUnavailable() {
    fixture.backend.inject(Fault.FAILS);
    assertThat(fixture.acquireAsync(waiting(Duration.ofMinutes(1)))).isNotDone();
    CompletableFuture<Lease> second = fixture.acquireAsync(waiting(Duration.ofSeconds(5)));

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThatThrownBy(second::join)
        .hasCauseInstanceOf(LockUnavailableException.class)
        .hasMessageContaining("refused");
  }

  @Test
  void waiterBehindOneWithoutAReply_isUnavailable() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    assertThat(fixture.acquireAsync(waiting(Duration.ofMinutes(1)))).isNotDone();
    CompletableFuture<Lease> second = fixture.acquireAsync(waiting(Duration.ofSeconds(5)));

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThatThrownBy(second::join)
        .hasCauseInstanceOf(LockUnavailableException.class)
        .hasMessageContaining("no reply within 5 s");
  }

  /**
   * The second waiter depends on the reply to the first one's request, and has no time left for a
   * request of its own.
   */
  @Test
  void waiterBehindOneWithoutAReply_endsOneRequestTimeoutAfterItsWaitTime() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    assertThat(fixture.acquireAsync(waiting(Duration.ofMillis(50)))).isNotDone();
    fixture.runtime.advance(Duration.ofMillis(100));
    CompletableFuture<Lease> second = fixture.acquireAsync(waiting(Duration.ofMillis(50)));

    fixture.runtime.advance(Duration.ofMillis(50).plus(fixture.backend.requestTimeout()));

    assertThat(second)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LockUnavailableException.class);
  }

  @Test
  void waiterBehindOneThatIsCancelled_endsOneRequestTimeoutAfterItsWaitTime() {
    fixture.acquireByOther();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> first = fixture.acquireAsync(waiting(Duration.ofMinutes(1)));
    CompletableFuture<Lease> second = fixture.acquireAsync(waiting(Duration.ofMillis(50)));
    fixture.runtime.advance(Duration.ofMillis(100));

    first.cancel(false);
    fixture.runtime.advance(fixture.backend.requestTimeout().minusMillis(50));

    assertThat(second)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LockUnavailableException.class);
  }

  @Test
  void waiterBehindOneWithALateReply_endsWithThatReply() {
    fixture.acquireByOther();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    assertThat(fixture.acquireAsync(waiting(Duration.ofMillis(50)))).isNotDone();
    CompletableFuture<Lease> second = fixture.acquireAsync(waiting(Duration.ofMillis(50)));
    fixture.runtime.advance(Duration.ofMillis(100));

    fixture.backend.sendDelayedReplies();
    fixture.runtime.advance(Duration.ofMillis(1));

    assertThat(second)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LockTimeoutException.class);
  }

  @Test
  void waiterBehindOneThatWaitsLonger_endsWithItsLateRefusal() {
    fixture.acquireByOther();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> first = fixture.acquireAsync(waiting(Duration.ofMinutes(1)));
    CompletableFuture<Lease> second = fixture.acquireAsync(waiting(Duration.ofMillis(1)));
    fixture.runtime.advance(Duration.ofMillis(2));

    fixture.backend.sendDelayedReplies();

    assertThat(first).isNotDone();
    assertThat(second)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LockTimeoutException.class);
  }

  @Test
  void waiterBehindOneWithALateGrant_endsWithThatGrant() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> first = fixture.acquireAsync(waiting(Duration.ofMinutes(1)));
    CompletableFuture<Lease> second = fixture.acquireAsync(waiting(Duration.ofMillis(1)));
    fixture.runtime.advance(Duration.ofMillis(2));

    fixture.backend.sendDelayedReplies();

    assertThat(first).isCompleted();
    assertThat(second)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(LockTimeoutException.class);
  }

  @Test
  void overdueWaiter_thatMovesUpWhileAnotherThreadHasTheLock_timesOut() {
    ScriptedBackend backend = new ScriptedBackend();
    DistributedLock lock =
        DefaultLockClient.create(backend, LockOptions.defaults(), fixture.runtime).lock(NAME);
    var holder = lock.tryAcquireAsync(Duration.ZERO);
    var first = lock.tryAcquireAsync(Duration.ofMinutes(1)).toCompletableFuture();
    var second = lock.tryAcquireAsync(Duration.ofMillis(1));
    fixture.runtime.advance(Duration.ofMillis(2));
    backend.requests.get(0).reply().complete(new Granted(1, fixture.runtime.nanoTime()));

    first.cancel(false);

    assertThat(holder).isCompletedWithValueMatching(Optional::isPresent);
    assertThat(second).isCompletedWithValue(Optional.empty());
  }

  @Test
  void waiterBehindAnExpiredLease_isServedBeforeLaterOnesOfOtherClients() {
    fixture.acquire(LockOptions.builder().fixedLease(Duration.ofMillis(100)).build());
    CompletableFuture<Lease> next = fixture.acquireAsync(waiting(Duration.ofMinutes(1)));
    fixture.runtime.advance(Duration.ofMillis(1));
    CompletableFuture<Lease> later =
        fixture
            .other
            .lock(NAME, waiting(Duration.ofMinutes(1)))
            .acquireAsync()
            .toCompletableFuture();

    fixture.runtime.advance(Duration.ofMillis(100));

    assertThat(next).isCompleted();
    assertThat(later).isNotDone();
  }

  @Test
  void waiterBehindOneWithAReply_timesOut() {
    fixture.acquireByOther();
    assertThat(fixture.acquireAsync(waiting(Duration.ofMinutes(1)))).isNotDone();
    CompletableFuture<Lease> second = fixture.acquireAsync(waiting(Duration.ofSeconds(5)));

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThatThrownBy(second::join).hasCauseInstanceOf(LockTimeoutException.class);
  }

  /**
   * As after the crash of the holder, whose lock expires without a notification. Waiters behind the
   * first one send no requests.
   */
  @Test
  void firstWaiter_whileOthersTimeOutBehindIt_stillPolls() {
    fixture.store.takeOver(NAME);
    CompletableFuture<Lease> first = fixture.acquireAsync(waiting(Duration.ofMinutes(10)));
    fixture.store.delete(NAME);

    for (int i = 0; i < 50; i++) {
      assertThat(fixture.acquireAsync(waiting(Duration.ofMillis(100)))).isNotDone();
      fixture.runtime.advance(Duration.ofMillis(100));
    }

    assertThat(first).isCompleted();
  }

  @Test
  void manyWaiters_withTheSameFailure_failWithoutAStackOverflow() {
    fixture.acquireByOther();
    List<CompletableFuture<Lease>> waiters = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      waiters.add(fixture.acquireAsync(waiting(Duration.ofMinutes(1))));
    }
    fixture.backend.inject(Fault.FAILS_PERMANENTLY);

    fixture.runtime.advance(Duration.ofSeconds(2));

    assertThat(waiters).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void close_withManyWaiters_sendsNoRequestsForThem() {
    fixture.acquireByOther();
    for (int i = 0; i < 10; i++) {
      assertThat(fixture.acquireAsync(waiting(Duration.ofMinutes(1)))).isNotDone();
    }

    fixture.client.close();

    // The acquire request of the first waiter, and its release.
    assertThat(fixture.backend.requests()).isEqualTo(2);
  }

  /**
   * A runtime whose timers without a delay fire immediately, and whose clock advances at every
   * reading.
   */
  private static final class ImmediateTimerRuntime implements ClientRuntime, TimeSource {

    private final VirtualRuntime delegate = new VirtualRuntime();

    @Override
    public long nanoTime() {
      delegate.pause(Duration.ofNanos(1));
      return delegate.nanoTime();
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      if (delay.isZero()) {
        task.run();
        return () -> {};
      }
      return delegate.schedule(delay, task);
    }

    @Override
    public TimeSource time() {
      return this;
    }

    @Override
    public Executor callbackExecutor() {
      return delegate.callbackExecutor();
    }

    @Override
    public RandomGenerator random() {
      return delegate.random();
    }

    @Override
    public void close() {
      delegate.close();
    }
  }
}
