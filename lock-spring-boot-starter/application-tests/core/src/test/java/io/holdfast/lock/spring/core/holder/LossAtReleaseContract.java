package io.holdfast.lock.spring.core.holder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.reactive.ReactiveLease;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.integration.HoldfastLockRegistry;
import io.holdfast.lock.spring.shedlock.HoldfastLockProvider;
import io.holdfast.lock.testkit.Logback;
import io.holdfast.server.testing.RespClient;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.context.ApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import reactor.core.publisher.Mono;

/** Each way to hold each kind of lock, with a key that disappears just before the release. */
abstract class LossAtReleaseContract {

  private static final String NAME = HolderContract.NAME;
  private static final List<String> NAMES = List.of(NAME, "contract:two");
  private static final Duration HOUR = Duration.ofHours(1);

  enum Kind {
    MUTEX(""),
    READ(":rw"),
    WRITE(":rw"),
    PERMIT(":permits"),
    MULTI("");

    final String key;

    Kind(String suffix) {
      key = "holdfast:{" + NAME + "}" + suffix;
    }

    int leases() {
      return this == MULTI ? NAMES.size() : 1;
    }

    io.holdfast.lock.DistributedLock of(LockClient client) {
      return switch (this) {
        case MUTEX -> client.lock(NAME);
        case READ -> client.readWriteLock(NAME).readLock();
        case WRITE -> client.readWriteLock(NAME).writeLock();
        case PERMIT -> client.semaphore(NAME, 1).permit();
        case MULTI -> client.multiLock(NAMES);
      };
    }
  }

  enum Way {
    LEASE,
    WITH_LEASE,
    WITH_LEASE_ASYNC,
    PLAIN_VIEW,
    REENTRANT_VIEW,
    REACTOR,
    KOTLIN,
    ANNOTATION,
    ANNOTATED_MONO,
    MIN_HOLD,
    JOB,
    SHEDLOCK,
    SHEDLOCK_AT_LEAST,
    INTEGRATION;

    boolean waits() {
      return !List.of(JOB, SHEDLOCK, SHEDLOCK_AT_LEAST).contains(this);
    }

    List<Kind> kinds() {
      return waits() && this != INTEGRATION ? List.of(Kind.values()) : List.of(Kind.MUTEX);
    }

    boolean throwsTheLoss() {
      return List.of(WITH_LEASE, WITH_LEASE_ASYNC, REENTRANT_VIEW, KOTLIN, INTEGRATION)
          .contains(this);
    }
  }

  /** Has a method for each annotated way and each kind. */
  static class Service {
    @DistributedLock(name = NAME)
    public void mutex(Runnable work) {
      work.run();
    }

    @DistributedLock(name = NAME, kind = LockKind.READ)
    public void read(Runnable work) {
      work.run();
    }

    @DistributedLock(name = NAME, kind = LockKind.WRITE)
    public void write(Runnable work) {
      work.run();
    }

    @DistributedLock(name = NAME, kind = LockKind.PERMIT)
    public void permit(Runnable work) {
      work.run();
    }

    @DistributedLock(
        name = "contract",
        key = {"#{'one'}", "#{'two'}"})
    public void multi(Runnable work) {
      work.run();
    }

    @DistributedLock(name = NAME)
    public Mono<Void> mutexMono(Runnable work) {
      return Mono.fromRunnable(work);
    }

    @DistributedLock(name = NAME, kind = LockKind.READ)
    public Mono<Void> readMono(Runnable work) {
      return Mono.fromRunnable(work);
    }

    @DistributedLock(name = NAME, kind = LockKind.WRITE)
    public Mono<Void> writeMono(Runnable work) {
      return Mono.fromRunnable(work);
    }

    @DistributedLock(name = NAME, kind = LockKind.PERMIT)
    public Mono<Void> permitMono(Runnable work) {
      return Mono.fromRunnable(work);
    }

    @DistributedLock(
        name = "contract",
        key = {"#{'one'}", "#{'two'}"})
    public Mono<Void> multiMono(Runnable work) {
      return Mono.fromRunnable(work);
    }

    @DistributedLock(name = NAME, minHold = "1h", waitTime = "1m")
    public void mutexWithMinHold(Runnable work) {
      work.run();
    }

    @DistributedLock(name = NAME, kind = LockKind.READ, minHold = "1h", waitTime = "1m")
    public void readWithMinHold(Runnable work) {
      work.run();
    }

    @DistributedLock(name = NAME, kind = LockKind.WRITE, minHold = "1h", waitTime = "1m")
    public void writeWithMinHold(Runnable work) {
      work.run();
    }

    @DistributedLock(name = NAME, kind = LockKind.PERMIT, minHold = "1h", waitTime = "1m")
    public void permitWithMinHold(Runnable work) {
      work.run();
    }

    @DistributedLock(
        name = "contract",
        key = {"#{'one'}", "#{'two'}"},
        minHold = "1h",
        waitTime = "1m")
    public void multiWithMinHold(Runnable work) {
      work.run();
    }
  }

  /** What one call has caused. */
  private record Result(Throwable failure, List<String> warnings, long losses, long released) {}

  private final Logger logger = Logback.logger("io.holdfast");
  private final Level level = logger.getLevel();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final RespClient redis = RespClient.connect(port());
  private final String uri = "redis://127.0.0.1:" + port();
  private final LockClient rival = LockFixture.connect(uri);
  @TempDir private Path folder;

  /** Returns the port of the server. */
  abstract int port();

  @BeforeEach
  void collectWarnings() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
  }

  @AfterEach
  void close() {
    logger.detachAppender(log);
    logger.setLevel(level);
    rival.close();
    redis.close();
  }

  @Test
  void loss_thatOnlyTheReleaseFinds_isLoggedCountedAndRecordedOnce() throws Exception {
    Path file = folder.resolve("losses.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("holdfast.LockLoss");
      recording.start();
      LockFixture.bare()
          .withPropertyValues("holdfast.lock.redis.uri=" + uri, "holdfast.lock.fail-on-loss=true")
          .withPropertyValues("holdfast.lock.accepted-mistakes=mixed-kinds:" + NAME)
          .withBean(MeterRegistry.class, () -> meters)
          .withBean(Service.class)
          .withBean("job", JobHolderTest.Service.class)
          .withBean(JobHolderTest.ManualScheduler.class)
          .run(this::checkAllWays);
      recording.dump(file);
    }

    assertThat(RecordingFile.readAllEvents(file))
        .filteredOn(event -> event.getEventType().getName().equals("holdfast.LockLoss"))
        .filteredOn(event -> event.getString("lockName").equals(NAME))
        .hasSize((int) losses());
  }

  private void checkAllWays(AssertableApplicationContext context) {
    assertThat(context).hasNotFailed();
    for (Way way : Way.values()) {
      for (Kind kind : way.kinds()) {
        check(context, way, kind, /* isTaken= */ false);
        if (way.waits()) {
          check(context, way, kind, /* isTaken= */ true);
        }
      }
    }
  }

  private void check(ApplicationContext context, Way way, Kind kind, boolean isTaken) {
    String row = "%s, %s, %s".formatted(way, kind, isTaken ? "after a wait" : "without a wait");
    int leases = kind.leases();

    // After a stall, client tracking finds the loss first. Then the call is repeated.
    Result result =
        eventually()
            .alias(row)
            .until(() -> call(context, way, kind, isTaken), call -> call.released() == leases);

    assertThat(result.warnings()).as(row).singleElement().asString().contains(NAME, "was lost");
    assertThat(result.losses()).as(row).isOne();
    if (way.throwsTheLoss()) {
      assertThat(result.failure())
          .as(row)
          .extracting(NestedExceptionUtils::getMostSpecificCause)
          .isInstanceOf(LeaseLostException.class);
    } else {
      assertThat(result.failure()).as(row).isNull();
    }
  }

  private Result call(ApplicationContext context, Way way, Kind kind, boolean isTaken)
      throws Exception {
    redis.command("DEL", "holdfast:{" + NAMES.get(1) + "}"); // A minHold has left it.
    long losses = losses();
    long released = released();
    Runnable work =
        () -> {
          log.list.clear();
          redis.command("DEL", kind.key);
        };
    FutureTask<Throwable> call =
        new FutureTask<>(() -> catchThrowable(() -> hold(context, way, kind, work)));
    if (isTaken) {
      Lease other = (kind == Kind.READ ? Kind.WRITE : kind).of(rival).acquire();
      new Thread(call, "waiter").start();
      eventually().until(() -> redis.command("EXISTS", kind.key + ":queue").contains("1"));
      other.release();
    } else {
      call.run();
    }
    Throwable failure = call.get();
    if (released() - released != kind.leases()) {
      // Another thread has found the loss. Its late warning would count for the next call.
      eventually().until(() -> !log.list.isEmpty());
    }
    List<String> warnings = log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    return new Result(failure, warnings, losses() - losses, released() - released);
  }

  private static ConditionFactory eventually() {
    return await().pollInSameThread().pollInterval(Duration.ofMillis(2));
  }

  private long losses() {
    return (long)
        meters.find("holdfast.lock.lost").counters().stream().mapToDouble(Counter::count).sum();
  }

  /** Returns how many leases counted as valid until their release. */
  private long released() {
    return meters.find("holdfast.lock.hold").tag("end", "released").timers().stream()
        .mapToLong(Timer::count)
        .sum();
  }

  private static void hold(ApplicationContext context, Way way, Kind kind, Runnable work)
      throws Exception {
    LockClient client = context.getBean(LockClient.class);
    Service service = context.getBean(Service.class);
    var lock = kind.of(client);
    switch (way) {
      case LEASE -> {
        Lease lease = lock.acquire();
        work.run();
        lease.close();
      }
      case WITH_LEASE -> lock.withLease(lease -> work.run());
      case WITH_LEASE_ASYNC ->
          lock.withLeaseAsync(lease -> CompletableFuture.runAsync(work, Runnable::run))
              .toCompletableFuture()
              .join();
      case PLAIN_VIEW -> runLocked(lock.asLock(), work);
      case REENTRANT_VIEW -> runLocked(lock.asReentrantLock(), work);
      case REACTOR -> ReactiveLease.mono(lock, lease -> Mono.fromRunnable(work)).block();
      case KOTLIN -> KotlinHolderTest.withLock(lock, work);
      case ANNOTATION -> {
        switch (kind) {
          case MUTEX -> service.mutex(work);
          case READ -> service.read(work);
          case WRITE -> service.write(work);
          case PERMIT -> service.permit(work);
          case MULTI -> service.multi(work);
        }
      }
      case ANNOTATED_MONO -> {
        switch (kind) {
          case MUTEX -> service.mutexMono(work).block();
          case READ -> service.readMono(work).block();
          case WRITE -> service.writeMono(work).block();
          case PERMIT -> service.permitMono(work).block();
          case MULTI -> service.multiMono(work).block();
        }
      }
      case MIN_HOLD -> {
        switch (kind) {
          case MUTEX -> service.mutexWithMinHold(work);
          case READ -> service.readWithMinHold(work);
          case WRITE -> service.writeWithMinHold(work);
          case PERMIT -> service.permitWithMinHold(work);
          case MULTI -> service.multiWithMinHold(work);
        }
      }
      case JOB -> JobHolderTest.scheduledRun(context).hold(NAME, work);
      case SHEDLOCK -> runWithShedLock(client, Duration.ZERO, work);
      case SHEDLOCK_AT_LEAST -> runWithShedLock(client, HOUR, work);
      case INTEGRATION -> runLocked(new HoldfastLockRegistry(client).obtain(NAME), work);
    }
  }

  private static void runLocked(Lock lock, Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  private static void runWithShedLock(LockClient client, Duration atLeast, Runnable work) {
    new DefaultLockingTaskExecutor(new HoldfastLockProvider(client))
        .executeWithLock(work, new LockConfiguration(Instant.now(), NAME, HOUR, atLeast));
  }
}
