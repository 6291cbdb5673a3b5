package io.holdfast.lock.redis.blocking;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.faults.LinkFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Makes every blocking call on every kind of thread, and finds those that do what none should. */
final class BlockingCallsRun implements AutoCloseable {

  /** What the calls find. */
  enum Situation {
    FREE_LOCK,
    HELD_LOCK,
    /** Connections are lost, and new ones refused. */
    NO_REDIS,
    /** Requests reach Redis and run, but no reply arrives. */
    NO_REPLIES;

    boolean isConnected() {
      return this == FREE_LOCK || this == HELD_LOCK;
    }
  }

  private static final int LIMIT_SECONDS = 120;

  /** So long that no lock expires during the test. */
  private static final LockOptions PATIENT =
      LockOptions.builder().leaseTime(Duration.ofHours(1)).waitTime(Duration.ofMinutes(1)).build();

  private final Situation situation;
  private final int port;
  private final FaultyRedis link;
  private final CallingThreads threads;
  private final ExecutorService preparing = Executors.newFixedThreadPool(16);
  private final Queue<LockClient> clients = new ConcurrentLinkedQueue<>();
  private final Queue<String> problems = new ConcurrentLinkedQueue<>();

  BlockingCallsRun(Situation situation, int port) {
    this.situation = situation;
    this.port = port;
    this.link = FaultyRedis.inFrontOf("127.0.0.1", port);
    this.threads = new CallingThreads(link.uri());
  }

  private LockClient connect(LockOptions defaults) {
    LockClient client =
        RedisLocks.builder()
            .client(threads.application)
            .connectTimeout(Duration.ofSeconds(LIMIT_SECONDS))
            .requestTimeout(
                situation.isConnected() ? Duration.ofSeconds(20) : Duration.ofMillis(500))
            .defaultOptions(defaults)
            .connect();
    clients.add(client);
    return client;
  }

  /** One call on one kind of thread. */
  private record Cell(
      BlockingCall call,
      String thread,
      Executor executor,
      String lockName,
      Callable<Boolean> body,
      CompletableFuture<Void> ended) {

    @Override
    public String toString() {
      return call + " on " + thread;
    }
  }

  /** Returns a line for each call that did not behave as on any other thread. */
  Collection<String> problems(Predicate<String> kindsOfThreads) throws Exception {
    LockClient shared =
        connect(
            situation == Situation.FREE_LOCK
                ? PATIENT
                : PATIENT.toBuilder().waitTime(Duration.ofMillis(50)).build());
    List<Cell> cells = prepare(shared, kindsOfThreads);
    Lease witness = shared.lock("witness", PATIENT).acquire();
    List<Lease> held = situation == Situation.HELD_LOCK ? holdAll(cells) : List.of();
    begin();

    cells.forEach(cell -> cell.executor().execute(() -> make(cell)));
    threads.collectGarbage();
    awaitAll(cells.stream().filter(cell -> !cell.call().isUnlimited()).toList());
    held.forEach(Lease::releaseAsync);
    link.heal();
    awaitAll(cells);
    if (situation.isConnected() && !witness.isHeld()) {
      problems.add("a lease that was held meanwhile is " + witness.state());
    }
    witness.release();
    findLocksLeftBehind();
    return problems;
  }

  private List<Cell> prepare(LockClient shared, Predicate<String> kindsOfThreads) throws Exception {
    BlockingCall.Clients used = new BlockingCall.Clients(shared, () -> connect(PATIENT));
    List<CompletableFuture<Cell>> prepared = new ArrayList<>();
    for (Map.Entry<String, Supplier<Executor>> thread : threads.executors(shared).entrySet()) {
      if (!kindsOfThreads.test(thread.getKey())) {
        continue;
      }
      Executor executor = thread.getValue().get();
      for (BlockingCall call : BlockingCall.all()) {
        String lockName = situation + ":" + prepared.size();
        prepared.add(
            CompletableFuture.supplyAsync(
                () -> {
                  try {
                    return new Cell(
                        call,
                        thread.getKey(),
                        executor,
                        lockName,
                        call.preparation().prepare(used, lockName),
                        new CompletableFuture<>());
                  } catch (Exception e) {
                    throw new IllegalStateException("cannot prepare " + call, e);
                  }
                },
                preparing));
      }
    }
    List<Cell> cells = new ArrayList<>();
    for (CompletableFuture<Cell> cell : prepared) {
      cells.add(cell.get(LIMIT_SECONDS, SECONDS));
    }
    return cells;
  }

  /** Another client acquires the locks that the calls want. */
  private List<Lease> holdAll(List<Cell> cells) throws Exception {
    LockClient other = connect(PATIENT);
    List<CompletableFuture<Lease>> held = new ArrayList<>();
    for (Cell cell : cells) {
      String name = cell.lockName();
      held.add(other.lock(name).acquireAsync().toCompletableFuture());
      if (cell.call().on().equals("a permit")) {
        held.add(other.semaphore(name, 1).permit().acquireAsync().toCompletableFuture());
      } else if (cell.call().on().equals("a write lock")) {
        held.add(other.readWriteLock(name).readLock().acquireAsync().toCompletableFuture());
      }
    }
    List<Lease> leases = new ArrayList<>();
    for (CompletableFuture<Lease> one : held) {
      leases.add(one.get(LIMIT_SECONDS, SECONDS));
    }
    return leases;
  }

  private void begin() {
    if (situation == Situation.NO_REDIS) {
      link.inject(new LinkFault.Refuse());
      link.inject(new LinkFault.Reset());
    } else if (situation == Situation.NO_REPLIES) {
      link.inject(new LinkFault.Cut(LinkFault.Direction.REPLIES));
    }
  }

  private void make(Cell cell) {
    boolean wasInterrupted = Thread.currentThread().isInterrupted();
    long start = System.nanoTime();
    Boolean gotLock = null;
    Throwable thrown = null;
    try {
      gotLock = cell.body().call();
    } catch (Throwable e) {
      thrown = e;
    }
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    boolean isInterrupted = Thread.interrupted();
    if (!isExpected(cell, thrown)) {
      problems.add("%s: %s after %s".formatted(cell, thrown, took));
    } else if (wasInterrupted != (isInterrupted || thrown instanceof InterruptedException)) {
      problems.add("%s changed the interrupt status".formatted(cell));
    } else if (gotLock != null
        && !cell.call().isUnlimited()
        && gotLock != (situation == Situation.FREE_LOCK)) {
      problems.add("%s: the lock was acquired: %s".formatted(cell, gotLock));
    }
    cell.ended().complete(null);
  }

  private boolean isExpected(Cell cell, Throwable thrown) {
    BlockingCall call = cell.call();
    if (call.neverThrows()) {
      return thrown == null;
    }
    if (cell.thread().equals(CallingThreads.IO)) {
      return thrown instanceof IllegalStateException
          && thrown.getMessage().contains("'" + Thread.currentThread().getName() + "', an I/O");
    }
    if (cell.thread().equals(CallingThreads.INTERRUPTED) && call.isInterruptible()) {
      return thrown instanceof InterruptedException;
    }
    return switch (situation) {
      case FREE_LOCK -> thrown == null;
      case HELD_LOCK -> thrown == null || thrown instanceof LockTimeoutException;
      case NO_REDIS, NO_REPLIES ->
          (call.isUnlimited() || call.method().startsWith("LockClient.shutdown"))
              ? thrown == null
              : thrown instanceof LockUnavailableException;
    };
  }

  private void awaitAll(List<Cell> cells) {
    await()
        .atMost(Duration.ofSeconds(LIMIT_SECONDS))
        .pollInterval(Duration.ofMillis(20))
        .until(() -> cells.stream().filter(cell -> !cell.ended().isDone()).toList(), List::isEmpty);
  }

  /** Finds what acquisitions without a lease have left on the server, and releases have missed. */
  private void findLocksLeftBehind() {
    RawRedis server = RawRedis.at(port);
    await()
        .atMost(Duration.ofSeconds(LIMIT_SECONDS))
        .pollInterval(Duration.ofMillis(20))
        .until(
            () ->
                server
                    .command("KEYS", "holdfast:{" + situation + ":*")
                    .lines()
                    .filter(line -> line.startsWith("holdfast:") && isLock(line))
                    .toList(),
            List::isEmpty);
  }

  /** A client that was closed without Redis could not release its lock. */
  private boolean isLock(String key) {
    return !key.matches(".*:(latch|capacity|watchers)")
        && (situation.isConnected() || !key.endsWith(":closed}"));
  }

  @Override
  public void close() {
    link.heal();
    clients.forEach(LockClient::close);
    threads.close();
    preparing.shutdownNow();
    link.close();
  }
}
