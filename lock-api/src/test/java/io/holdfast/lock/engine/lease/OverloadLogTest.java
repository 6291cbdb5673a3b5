package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.Logback;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The warnings of a client whose calls wait in large numbers. */
class OverloadLogTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration LONG = Duration.ofMinutes(10);

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend backend = new MemoryBackend(new MemoryBackend.Store(runtime));
  private final NamedLocks locks = new NamedLocks(new Engine(backend, runtime, LockEvents.NONE));
  private final Logger logger = Logback.logger(OverloadLog.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void attachLog() {
    logger.setLevel(Level.WARN);
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void detachLog() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  /** Other tests log at the same time, but virtual time runs on the thread of this test. */
  private List<String> warnings() {
    synchronized (log) {
      return log.list.stream()
          .filter(event -> event.getThreadName().equals(Thread.currentThread().getName()))
          .map(ILoggingEvent::getFormattedMessage)
          .toList();
    }
  }

  /** Starts an acquisition on behalf of a thread, which does not have to block for this test. */
  private Acquisition call(String name, Duration waitTime, Thread caller) {
    LockOptions options = LockOptions.defaults();
    LeaseKey key = Acquisition.newKey(locks.engine, name, LockKind.MUTEX, options, waitTime);
    return locks.acquire(
        key, options, null, OwnerThread.NONE, locks.waitLimit.newPlace(waitTime, caller, false));
  }

  private List<Acquisition> block(int threads, String name, Duration waitTime) {
    return IntStream.range(0, threads)
        .mapToObj(i -> call(name, waitTime, Thread.currentThread()))
        .toList();
  }

  private void hold(String name) {
    Outcome outcome = call(name, Duration.ZERO, null).outcome().toCompletableFuture().join();
    runtime.granted(CompletableFuture.completedFuture(((Outcome.Granted) outcome).lease()));
  }

  @Test
  void hundredThreads_afterASecond_causeOneWarningThatNamesTheBusiestLock() {
    hold("item:1");
    hold("item:2");
    block(30, "item:1", LONG);
    block(70, "item:2", LONG);
    runtime.advance(SECOND.minusMillis(1));
    assertThat(warnings()).isEmpty();

    runtime.advance(SECOND);
    block(200, "item:1", LONG);
    runtime.advance(Duration.ofMinutes(5));

    assertThat(warnings())
        .singleElement()
        .asString()
        .startsWith("100 threads are waiting for locks, 70 of them for lock 'item:2'.")
        .contains("maxWaiters", "holdfast.lock.max-waiters");
  }

  @Test
  void hundredThreads_inAnOutage_causeAWarningThatNamesIt() {
    backend.inject(Fault.FAILS);
    IntStream.range(0, 100).forEach(i -> block(1, "order:" + i, LONG));

    runtime.advance(SECOND);

    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("100 of them for %s, which is unavailable".formatted(backend.description()));
  }

  @Test
  void steadyQueue_whoseWaitTimeIsOneSecond_causesAWarning() {
    hold("item");

    for (int i = 0; i < 300; i++) {
      block(2, "item", SECOND);
      runtime.advance(Duration.ofMillis(10));
    }

    assertThat(warnings()).hasSize(1);
  }

  @Test
  void longQueue_ofShortWaits_causesNoWarning() {
    hold("item");

    for (int i = 0; i < 50; i++) {
      block(100, "item", Duration.ofMillis(500));
      runtime.advance(Duration.ofMillis(100));
    }

    assertThat(warnings()).isEmpty();
  }

  @Test
  void hundredThreads_afterABriefPeak_causeAWarning() {
    hold("item");
    block(100, "item", LONG).forEach(Acquisition::cancel);
    runtime.advance(SECOND.multipliedBy(5));

    block(100, "item", LONG);
    runtime.advance(SECOND);

    assertThat(warnings()).hasSize(1);
  }

  @Test
  void ninetyNineThreads_besideCallsThatNeedNoThreadOrNoPlace_causeNoWarning() {
    hold("item");
    block(99, "item", LONG);
    block(100, "item", Duration.ofHours(1));
    IntStream.range(0, 100).forEach(i -> call("item", LONG, null));

    runtime.advance(Duration.ofSeconds(10));

    assertThat(warnings()).isEmpty();
  }

  /** Generates no test before Java 21, which introduced virtual threads. */
  @TestFactory
  Stream<DynamicTest> hundredVirtualThreads_causeNoWarning() {
    return Stream.of(Thread.class.getMethods())
        .filter(method -> method.getName().equals("startVirtualThread"))
        .map(start -> DynamicTest.dynamicTest("virtual threads", () -> waitOnVirtualThread(start)));
  }

  private void waitOnVirtualThread(Method start) throws ReflectiveOperationException {
    Thread virtual = (Thread) start.invoke(null, (Runnable) () -> {});
    hold("item");
    IntStream.range(0, 100).forEach(i -> call("item", LONG, virtual));

    runtime.advance(Duration.ofSeconds(10));

    assertThat(warnings()).isEmpty();
  }

  @Test
  void hundredThreads_withinALimit_causeNoWarning() {
    locks.waitLimit.setMax(1000);
    hold("item");
    block(100, "item", LONG);

    runtime.advance(Duration.ofSeconds(10));

    assertThat(warnings()).isEmpty();
  }

  @Test
  void refusals_areLoggedAtOnce_andThenOnceAMinute() {
    locks.waitLimit.setMax(2);
    hold("item");
    block(1001, "item", LONG);
    assertThat(warnings())
        .singleElement()
        .asString()
        .startsWith("A call for lock 'item' was refused without waiting, because the lock is busy")
        .contains("The limit of this client is 2");

    runtime.advance(Duration.ofMinutes(1));
    block(1000, "item", LONG);

    assertThat(warnings()).hasSize(2).last().asString().contains("999 more calls were refused");
  }

  @Test
  void refusal_inAnOutage_namesIt() {
    locks.waitLimit.setMax(2);
    backend.inject(Fault.FAILS);

    block(2, "item", LONG);

    assertThat(warnings()).singleElement().asString().contains("is unavailable");
  }
}
