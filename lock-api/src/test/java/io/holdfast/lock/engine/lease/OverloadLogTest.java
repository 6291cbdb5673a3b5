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
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The warnings of a client whose calls wait in large numbers. */
class OverloadLogTest {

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
  void refusals_areLoggedAtOnce_andThenOnceAMinute() {
    locks.waitLimit.setMax(2);
    hold("item");
    block(1002, "item", LONG);
    assertThat(warnings())
        .singleElement()
        .asString()
        .startsWith("A call for lock 'item' was refused without waiting, because the lock is busy")
        .contains("its limit is 2");

    runtime.advance(Duration.ofMinutes(1));
    block(1000, "item", LONG);

    assertThat(warnings()).hasSize(2).last().asString().contains("999 more calls were refused");
  }

  @Test
  void refusal_inAnOutage_namesIt() {
    locks.waitLimit.setMax(2);
    backend.inject(Fault.FAILS);

    block(3, "item", LONG);

    assertThat(warnings()).singleElement().asString().contains("is unavailable");
  }
}
