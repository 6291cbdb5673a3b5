package io.holdfast.lock.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.Leader;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * The memory is full for a moment: the n-th use of the clock, the random numbers or the callback
 * threads throws, wherever the client is then. Each test tries every n.
 */
class FullMemoryTest {

  @AutoClose final ExpectedErrors inTimers = ExpectedErrors.with("in a timer task");
  @AutoClose final ExpectedErrors inActions = ExpectedErrors.with("has run out of memory");

  /** A client, and another process that is not affected. */
  private static final class Run implements ClientRuntime, TimeSource {
    int usesUntilFailure = -1;

    final VirtualRuntime virtual = new VirtualRuntime();
    final MemoryBackend.Store store = new MemoryBackend.Store(virtual);
    final MemoryBackend othersBackend = new MemoryBackend(store);
    final LockClient other =
        DefaultLockClient.create(othersBackend, LockOptions.defaults(), virtual);
    final MemoryBackend backend = new MemoryBackend(store);
    final LockClient client = DefaultLockClient.create(backend, LockOptions.defaults(), this);

    /** Lets time pass. Returns whether the use with this number has happened, and has thrown. */
    boolean fails(int use, Duration time) {
      return fails(use, () -> virtual.advance(time));
    }

    boolean fails(int use, Runnable steps) {
      usesUntilFailure = use;
      try {
        steps.run();
      } catch (OutOfMemoryError e) {
        assertThat(e).hasMessage("injected"); // The caller has got it, and so does not wait.
      }
      boolean hasFailed = usesUntilFailure < 0;
      usesUntilFailure = -1;
      virtual.advance(Duration.ofSeconds(1));
      return hasFailed;
    }

    private void use() {
      // The timer queue itself needs no memory with the real timer thread.
      if (usesUntilFailure >= 0 && !isCalledByTimerQueue() && usesUntilFailure-- == 0) {
        throw new OutOfMemoryError("injected");
      }
    }

    private static boolean isCalledByTimerQueue() {
      return StackWalker.getInstance()
          .walk(frames ->
              frames
                  .skip(3)
                  .limit(3)
                  .filter(frame -> !frame.getMethodName().equals("nanoTime"))
                  .findFirst())
          .filter(frame -> frame.getClassName().contains("TimerQueue"))
          .isPresent();
    }

    @Override
    public long nanoTime() {
      use();
      return virtual.nanoTime();
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      return virtual.schedule(delay, task);
    }

    @Override
    public TimeSource time() {
      return this;
    }

    @Override
    public Executor callbackExecutor() {
      use();
      return virtual.callbackExecutor();
    }

    @Override
    public RandomGenerator random() {
      return () -> {
        use();
        return virtual.random().nextLong();
      };
    }

    @Override
    public void close() {}
  }

  private static void tryEveryUse(IntPredicate failsAt) {
    int use = 0;
    while (failsAt.test(use)) {
      use++;
    }
    assertThat(use).as("places that were tried").isGreaterThan(3);
  }

  @Test
  void lease_isStillRenewed() {
    tryEveryUse(use -> {
      Run run = new Run();
      Lease lease =
          run.virtual.granted(run.client.lock("job").acquireAsync().toCompletableFuture());

      boolean hasFailed = run.fails(use, Duration.ofSeconds(11));
      run.virtual.advance(Duration.ofSeconds(60));

      assertThat(lease.isHeld()).as("after use %s", use).isTrue();
      return hasFailed;
    });
  }

  @Test
  void waitForSeveralLocks_stillEnds() {
    LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(2)).build();
    tryEveryUse(use -> {
      Run run = new Run();
      run.virtual.granted(run.other.lock("job").acquireAsync().toCompletableFuture());
      CompletableFuture<Lease> both =
          run.client
              .multiLock(List.of("free", "job"), options)
              .acquireAsync()
              .toCompletableFuture();

      boolean hasFailed = run.fails(use, Duration.ofSeconds(3));

      assertThat(both).as("after use %s", use).isCompletedExceptionally();
      return hasFailed;
    });
  }

  @Test
  void laterWait_stillEnds_ifTheHolderNeverAnswers() {
    LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(2)).build();
    tryEveryUse(use -> {
      Run run = new Run();
      run.virtual.granted(run.other.lock("job").acquireAsync().toCompletableFuture());
      LockClient client = DefaultLockClient.create(withoutAnswers(run.store), options, run);
      client.lock("job").acquireAsync();
      boolean hasFailed = run.fails(use, Duration.ofSeconds(3));

      CompletableFuture<Lease> later = client.lock("job").acquireAsync().toCompletableFuture();
      run.virtual.advance(Duration.ofSeconds(3));

      assertThat(later).as("after use %s", use).isCompletedExceptionally();
      return hasFailed;
    });
  }

  /** Returns a backend whose questions about the holder of a lock get no answer. */
  private static LockBackend withoutAnswers(MemoryBackend.Store store) {
    MemoryBackend memory = new MemoryBackend(store);
    InvocationHandler silent =
        (proxy, method, arguments) ->
            method.getName().equals("contention")
                ? new CompletableFuture<>()
                : method.invoke(memory, arguments);
    Class<?>[] type = {LockBackend.class};
    return (LockBackend) Proxy.newProxyInstance(Run.class.getClassLoader(), type, silent);
  }

  /** A wait whose reply was lost in this way cannot report that the lock is held. */
  @Test
  void waits_stillEnd() {
    LockOptions options = LockOptions.builder().waitTime(Duration.ofSeconds(2)).build();
    tryEveryUse(use -> {
      Run run = new Run();
      run.virtual.granted(run.other.lock("job").acquireAsync().toCompletableFuture());
      List<CompletableFuture<Throwable>> failures = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        failures.add(
            run.client
                .lock("job", options)
                .acquireAsync()
                .handle((lease, failure) -> failure)
                .toCompletableFuture());
        run.virtual.advance(Duration.ofMillis(10));
      }

      boolean hasFailed = run.fails(use, Duration.ofSeconds(3));

      assertThat(failures)
          .as("after use %s", use)
          .allMatch(failure -> failure.getNow(null) instanceof LockException);
      return hasFailed;
    });
  }

  @Test
  void loss_isStillReported() {
    LockOptions options = LockOptions.builder().maxHold(Duration.ofSeconds(11)).build();
    tryEveryUse(use -> {
      Run run = new Run();
      Lease lease =
          run.virtual.granted(run.client.lock("job", options).acquireAsync().toCompletableFuture());
      CompletableFuture<?> ended = lease.ended().toCompletableFuture();

      boolean hasFailed = run.fails(use, Duration.ofSeconds(12));

      assertThat(ended).as("after use %s", use).isCompleted();
      return hasFailed;
    });
  }

  @Test
  void observer_stillSeesTheNextLeader() {
    tryEveryUse(use -> {
      Run run = new Run();
      run.othersBackend.notifies(false);
      List<Optional<Leader>> seen = new ArrayList<>();
      run.client.election("job").observe(seen::add);
      Candidacy first = run.other.election("job").campaign(lease -> {});

      boolean hasFailed = run.fails(use, Duration.ofSeconds(3));
      first.resign();
      run.virtual.advance(Duration.ofSeconds(3));

      assertThat(seen)
          .as("after use %s", use)
          .map(Optional::isPresent)
          .containsExactly(false, true, false);
      return hasFailed;
    });
  }

  @Test
  void acquisitionThatThrows_leavesNoLockHeld() {
    tryEveryUse(use -> {
      Run run = new Run();
      Lease first =
          run.virtual.granted(run.client.lock("job").acquireAsync().toCompletableFuture());

      boolean hasFailed =
          run.fails(
              use, () -> run.client.lock("job").acquireAsync().thenAccept(Lease::releaseAsync));
      first.releaseAsync();
      run.virtual.advance(Duration.ofSeconds(60));

      assertThat(run.store.isHeld("job")).as("after use %s", use).isFalse();
      return hasFailed;
    });
  }

  @Test
  void releaseWithTheRequestOfAWaiter_stillEnds() {
    tryEveryUse(use -> {
      Run run = new Run();
      Lease lease =
          run.virtual.granted(run.client.lock("job").acquireAsync().toCompletableFuture());
      run.client.lock("job").acquireAsync().thenAccept(Lease::releaseAsync);
      List<CompletableFuture<?>> results = new ArrayList<>();

      boolean hasFailed =
          run.fails(use, () -> results.add(lease.releaseAsync().toCompletableFuture()));
      run.virtual.advance(Duration.ofSeconds(60));

      assertThat(results).as("after use %s", use).allMatch(CompletableFuture::isDone);
      return hasFailed;
    });
  }

  @Test
  void latchWaitThatThrows_leavesNoWaiter() {
    tryEveryUse(use -> {
      Run run = new Run();

      boolean hasFailed =
          run.fails(use, () -> run.client.latch("start", 2).awaitAsync(Duration.ofSeconds(1)));
      run.virtual.advance(Duration.ofSeconds(60));

      assertThat(run.virtual.pending()).as("timers after use %s", use).isZero();
      return hasFailed;
    });
  }

  @Test
  void release_isStillRetried() {
    tryEveryUse(use -> {
      Run run = new Run();
      Lease lease =
          run.virtual.granted(run.client.lock("job").acquireAsync().toCompletableFuture());
      run.backend.inject(Fault.FAILS);
      lease.releaseAsync();

      boolean hasFailed = run.fails(use, Duration.ofSeconds(3));
      run.backend.inject(Fault.NONE);
      run.virtual.advance(Duration.ofSeconds(2));

      assertThat(run.store.isHeld("job")).as("after use %s", use).isFalse();
      return hasFailed;
    });
  }

  @Test
  void delayedRelease_stillEnds_andIsStillRetried() {
    tryEveryUse(use -> {
      Run run = new Run();
      Lease lease =
          run.virtual.granted(run.client.lock("job").acquireAsync().toCompletableFuture());
      run.backend.inject(Fault.FAILS);
      List<CompletableFuture<?>> results = new ArrayList<>();

      boolean hasFailed =
          run.fails(
              use,
              () -> results.add(lease.releaseAfter(Duration.ofMinutes(10)).toCompletableFuture()));
      run.backend.inject(Fault.NONE);
      run.virtual.advance(Duration.ofSeconds(60));

      assertThat(results).as("after use %s", use).allMatch(CompletableFuture::isDone);
      assertThat(run.store.isHeld("job")).as("after use %s", use).isTrue();
      return hasFailed;
    });
  }

  @Test
  void downgrade_stillEnds_andEndsTheWriteLease() {
    tryEveryUse(use -> {
      Run run = new Run();
      DistributedReadWriteLock lock = run.client.readWriteLock("job");
      Lease write = run.virtual.granted(lock.writeLock().acquireAsync().toCompletableFuture());
      List<CompletableFuture<?>> results = new ArrayList<>();

      boolean hasFailed =
          run.fails(use, () -> results.add(lock.downgradeAsync(write).toCompletableFuture()));

      assertThat(results)
          .as("after use %s", use)
          .allMatch(result -> result.isDone() && !write.isHeld());
      return hasFailed;
    });
  }
}
