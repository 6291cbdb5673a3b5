package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.locks.LockFactories;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Evictions of the default limit meet grants, handovers, cancellations and faults. */
class EvictionSimulationTest {

  private static final int SEEDS = Integer.getInteger("seeds", 10);
  private static final int PLACES = 9;
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(40);
  private static final List<Duration> WAIT_TIMES =
      List.of(Duration.ofMillis(150), Duration.ofSeconds(10), LONGEST_WAIT);
  private static final List<LockKind> KINDS =
      List.of(LockKind.MUTEX, LockKind.READ, LockKind.WRITE, LockKind.permits(1, 2));
  private static final List<Fault> FAULTS =
      List.of(Fault.NONE, Fault.NONE, Fault.FAILS, Fault.LOSES_REPLY, Fault.DELAYS_REPLY);

  @Test
  void everyCallEnds_andLeavesNoPlaceOrLockBehind() {
    long evicted = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      evicted += new Run(seed).play();
    }

    assertThat(evicted).isGreaterThan(SEEDS);
  }

  /** Two clients of one server. */
  private static final class Run {

    private final String seed;
    private final Random random;
    private final VirtualRuntime runtime = new VirtualRuntime();
    private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
    private final List<MemoryBackend> backends =
        List.of(new MemoryBackend(store), new MemoryBackend(store));
    private final List<NamedLocks> clients = backends.stream().map(this::connect).toList();
    private final List<Acquisition> calls = new ArrayList<>();
    private final List<Duration> earlyEnds = new ArrayList<>();

    Run(int seed) {
      this.seed = "seed " + seed;
      this.random = new Random(seed);
    }

    private NamedLocks connect(MemoryBackend backend) {
      NamedLocks locks =
          LockFactories.namedLocksOf(
              new LockFactory(new Engine(backend, runtime, LockEvents.NONE)));
      locks.waitLimit.setDefault(() -> PLACES, () -> this);
      return locks;
    }

    /** Returns the number of evicted calls. */
    long play() {
      int names = 1 << random.nextInt(4);
      long start = runtime.nanoTime();
      for (int step = 0; step < 800; step++) {
        call("item:" + random.nextInt(names));
        disturb();
        runtime.advance(Duration.ofMillis(25L * random.nextInt(3)));
        if (runtime.nanoTime() - start < Duration.ofSeconds(10).toNanos()) {
          assertThat(calls).as(seed).noneMatch(Acquisition::isRefusedByLimit);
        }
      }
      for (MemoryBackend backend : backends) {
        backend.inject(Fault.NONE);
        backend.sendDelayedReplies();
      }
      runtime.advance(LONGEST_WAIT.plusSeconds(5));

      assertThat(calls).as(seed).allMatch(call -> call.outcome().toCompletableFuture().isDone());
      assertThat(earlyEnds).as(seed).isEmpty();
      assertThat(clients).as(seed).allMatch(locks -> locks.waitLimit.taken() == 0);
      assertThat(store.waiting()).as(seed).isZero();
      assertThat(store.isAnythingHeld()).as(seed).isFalse();
      return calls.stream().filter(Acquisition::isEvicted).count();
    }

    private void call(String name) {
      NamedLocks locks = any(clients);
      Duration waitTime = any(WAIT_TIMES);
      // Longer than the run, so that no expiry hides a lock that was left behind.
      LockOptions options =
          LockOptions.builder().leaseTime(Duration.ofHours(1)).fair(random.nextBoolean()).build();
      LeaseKey key = Acquisition.newKey(locks.engine, name, any(KINDS), options, waitTime);
      WaitLimit.Place place = locks.waitLimit.newPlace(waitTime, Thread.currentThread(), false);
      Acquisition call = locks.acquire(key, options, null, OwnerThread.NONE, place);
      calls.add(call);
      call.outcome().thenAccept(outcome -> finish(call, outcome));
    }

    private void finish(Acquisition call, Outcome outcome) {
      Duration waited = call.elapsedWait(runtime.nanoTime());
      if (outcome instanceof Outcome.Granted granted) {
        Duration work = Duration.ofMillis(100L * random.nextInt(30)); // Ends with a recheck.
        runtime.schedule(work, granted.lease()::releaseAsync);
      } else if (!(outcome instanceof Outcome.Cancelled)
          && !call.isRefusedByLimit()
          && waited.compareTo(call.key.waitTime()) < 0) {
        earlyEnds.add(waited);
      }
    }

    private void disturb() {
      if (random.nextInt(20) == 0) {
        any(calls).cancel();
      }
      if (random.nextInt(10) == 0) {
        MemoryBackend backend = any(backends);
        backend.inject(any(FAULTS));
        backend.sendDelayedReplies();
      }
    }

    private <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }
  }
}
