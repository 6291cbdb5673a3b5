package io.holdfast.examples.lostupdates;

import io.holdfast.examples.launch.Postgres;
import java.io.PrintStream;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Lets processes transfer money under the locks of each library, while Redis and processes fail.
 */
final class Lab implements AutoCloseable {

  private static final int PROCESSES = 2;
  private static final Duration SHORTEST_PAUSE = Protection.LEASE_TIME.plusSeconds(1);
  private static final Duration STALL_AFTER_PAUSE = Duration.ofSeconds(2);
  private static final Duration START = Duration.ofMinutes(20);
  private static final Duration RECOVERY = Duration.ofSeconds(4);

  /** What fails. */
  enum Fault {
    PAUSE("a process is paused for longer than the lease time"),
    PAUSE_AND_STALL("a process is paused, while the other process waits for a slow service"),
    REDIS_EMPTIED("the Redis master is killed, and restarts without its data"),
    FAILOVER("the Redis master is killed, and its replica is promoted"),
    CONNECTIONS_CUT("all connections to Redis are closed");

    private final String text;

    Fault(String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /** The order in which they happen, again and again. */
  private static final List<Fault> FAULTS =
      List.of(
          Fault.PAUSE,
          Fault.REDIS_EMPTIED,
          Fault.PAUSE_AND_STALL,
          Fault.FAILOVER,
          Fault.PAUSE_AND_STALL,
          Fault.CONNECTIONS_CUT);

  /** A fault, by the clock of this machine. */
  record Event(Fault fault, Instant at) {}

  /** The result of a setup. */
  record Result(
      Setup setup,
      Books.Balance balance,
      Duration standstill,
      Books.@Nullable LostUpdate firstLost) {}

  private final List<Setup> setups;
  private final PrintStream out;
  private final Postgres database = Postgres.start("--fsync=off");
  private final RedisDeployment redis = new RedisDeployment();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Books books;
  private final List<WorkerProcess> workers = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();

  Lab(List<Setup> setups, PrintStream out) throws SQLException {
    this.setups = setups;
    this.out = out;
    this.books = new Books(database.url(), setups);
  }

  /** Returns the faults that have happened. */
  List<Event> events() {
    return events;
  }

  /** Runs for the given time, and counts what was lost. */
  List<Result> run(Duration time) throws SQLException, InterruptedException {
    for (int i = 1; i <= PROCESSES; i++) {
      workers.add(WorkerProcess.start("process " + i, database.url(), redis.sentinels(), setups));
    }
    awaitFirstTransfers();
    Instant start = Instant.now();
    long deadline = System.nanoTime() + time.toNanos();
    for (int i = 0; System.nanoTime() - deadline < 0; i++) {
      Fault fault = FAULTS.get(i % FAULTS.size());
      events.add(new Event(fault, Instant.now()));
      out.println("Fault: " + fault);
      cause(fault);
      restoreRedissonCounters();
      Thread.sleep(RECOVERY.toMillis() + random.nextInt(1_000));
      restoreRedissonCounters();
      requireLiveWorkers();
    }
    return results(start, Instant.now());
  }

  private void awaitFirstTransfers() throws SQLException, InterruptedException {
    long deadline = System.nanoTime() + START.toNanos();
    while (!haveAllBegun()) {
      requireLiveWorkers();
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("the processes make no transfers");
      }
      Thread.sleep(1_000);
    }
  }

  /** A single process would have no rival, and so could lose no update. */
  private void requireLiveWorkers() {
    if (workers.stream().anyMatch(worker -> !worker.process().isAlive())) {
      throw new IllegalStateException("a worker process has died");
    }
  }

  private boolean haveAllBegun() throws SQLException {
    for (Setup setup : setups) {
      if (books.balance(setup).transfers() == 0) {
        return false;
      }
    }
    return books.activeProcesses() == PROCESSES;
  }

  private void cause(Fault fault) throws InterruptedException {
    switch (fault) {
      case PAUSE -> pause(false);
      case PAUSE_AND_STALL -> pause(true);
      case REDIS_EMPTIED -> redis.restartEmpty();
      case FAILOVER -> redis.failOver();
      case CONNECTIONS_CUT -> redis.cutConnections();
    }
  }

  /**
   * Pauses a process wherever its threads happen to be. With a stall, it continues while the next
   * holder has read and not yet written.
   */
  private void pause(boolean withStall) throws InterruptedException {
    WorkerProcess paused = workers.get(random.nextInt(PROCESSES));
    Duration time = SHORTEST_PAUSE.plusMillis(random.nextInt(2_000));
    paused.pause();
    for (WorkerProcess other : workers) {
      if (withStall && !other.equals(paused)) {
        other.stallService(time.plus(STALL_AFTER_PAUSE));
      }
    }
    Thread.sleep(time.toMillis());
    paused.resume();
  }

  /**
   * Does what an operator would have to. Redisson's tokens begin again at 1 on an empty server, so
   * the database would refuse its holders for the rest of the run.
   */
  private void restoreRedissonCounters() throws SQLException {
    for (Setup setup : List.of(Setup.REDISSON_CHECKED, Setup.REDISSON_CLAIMED)) {
      redis.raiseCounter(Rivals.redissonCounter(setup), books.storedToken(setup));
    }
  }

  private List<Result> results(Instant start, Instant end) throws SQLException {
    workers.forEach(WorkerProcess::close);
    List<Result> results = new ArrayList<>();
    for (Setup setup : setups) {
      results.add(
          new Result(
              setup,
              books.balance(setup),
              books.longestStandstill(setup, start, end),
              books.firstLost(setup)));
    }
    return results;
  }

  @Override
  public void close() throws SQLException {
    workers.forEach(WorkerProcess::close);
    books.close();
    redis.close();
    database.close();
  }
}
