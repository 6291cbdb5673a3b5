package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The default limit in a model of a web server with 200 threads. Each 10 ms, one order arrives that
 * needs a lock, and one page that needs none.
 */
class WebTrafficTest {

  private static final int THREADS = 200;
  private static final int TICKS_PER_SECOND = 100;
  private static final Duration TICK = Duration.ofMillis(10);

  enum Trouble {
    STUCK_HOLDER,
    HOT_KEY,
    IMPORT,
    OUTAGE
  }

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend backend = new MemoryBackend(new MemoryBackend.Store(runtime));
  private final LockFactory factory =
      new LockFactory(new Engine(backend, runtime, LockEvents.NONE));
  private final NamedLocks locks = LockFactories.namedLocksOf(factory);
  private final Queue<Runnable> backlog = new ArrayDeque<>();
  private final List<Lease> blockers = new ArrayList<>();
  private final List<Acquisition> orders = new ArrayList<>();
  private Duration work = Duration.ofMillis(1);
  private int busyThreads;
  private int tick;
  private int lastTickWithSlowPage;

  WebTrafficTest() {
    locks.waitLimit.setDefault(() -> THREADS * 3 / 4, () -> this);
  }

  private void begin(Trouble trouble) {
    switch (trouble) {
      case STUCK_HOLDER -> block(1);
      case HOT_KEY -> work = Duration.ofMillis(50);
      case IMPORT -> block(1_000);
      case OUTAGE -> backend.inject(Fault.FAILS);
    }
  }

  private void block(int items) {
    for (int i = 0; i < items; i++) {
      CompletableFuture<Lease> acquisition =
          factory.mutex("item:" + i, LockOptions.defaults()).acquireAsync().toCompletableFuture();
      blockers.add(runtime.granted(acquisition));
    }
  }

  private void endTrouble() {
    work = Duration.ofMillis(1);
    backend.inject(Fault.NONE);
    blockers.forEach(Lease::release);
  }

  private void run(int seconds, Trouble trouble, Duration waitTime) {
    int items = trouble == Trouble.IMPORT || trouble == Trouble.OUTAGE ? 1_000 : 1;
    for (int i = 0; i < seconds * TICKS_PER_SECOND; i++) {
      int arrival = tick;
      backlog.add(() -> order("item:" + arrival % items, waitTime));
      backlog.add(() -> lastTickWithSlowPage = tick > arrival ? tick : lastTickWithSlowPage);
      while (busyThreads < THREADS && !backlog.isEmpty()) {
        backlog.remove().run();
      }
      runtime.advance(TICK);
      tick++;
    }
  }

  private void order(String item, Duration waitTime) {
    busyThreads++;
    LockOptions options = LockOptions.defaults();
    LeaseKey key = Acquisition.newKey(locks.engine, item, LockKind.MUTEX, options, waitTime);
    WaitLimit.Place place = locks.waitLimit.newPlace(waitTime, Thread.currentThread(), false);
    Acquisition order = locks.acquire(key, options, null, OwnerThread.NONE, place);
    orders.add(order);
    order.outcome().thenAccept(this::finish);
  }

  private void finish(Outcome outcome) {
    if (outcome instanceof Outcome.Granted granted) {
      runtime.schedule(
          work,
          () -> {
            granted.lease().releaseAsync();
            busyThreads--;
          });
    } else {
      busyThreads--;
    }
  }

  @ParameterizedTest
  @CsvSource({
    "STUCK_HOLDER, PT10S", "HOT_KEY, PT10S", "IMPORT, PT10S", "OUTAGE, PT10S",
    "STUCK_HOLDER, PT1M", "HOT_KEY, PT1M", "IMPORT, PT1M", "OUTAGE, PT1M"
  })
  void lastingTrouble_delaysNoPageAfter14Seconds(Trouble trouble, Duration waitTime) {
    begin(trouble);

    run(45, trouble, waitTime);

    assertThat(lastTickWithSlowPage).isBetween(1, 14 * TICKS_PER_SECOND);
  }

  @ParameterizedTest
  @EnumSource
  void troubleOfFiveSeconds_failsNoOrder(Trouble trouble) {
    Duration waitTime = LockOptions.defaults().waitTime();
    begin(trouble);
    run(5, trouble, waitTime);

    endTrouble();
    run(15, trouble, waitTime);

    assertThat(orders)
        .hasSize(20 * TICKS_PER_SECOND)
        .allMatch(
            order -> order.outcome().toCompletableFuture().getNow(null) instanceof Outcome.Granted);
  }
}
