package io.holdfast.examples.benchmarks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.engine.locks.JobRecords;
import io.holdfast.lock.redlock.DelayedRestart;
import io.holdfast.lock.redlock.RedLocks;
import io.holdfast.lock.spi.JobReply;
import io.holdfast.lock.spi.JobUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What each kind of lock and a job's record cost on five masters, also beside many holders. */
final class QuorumKinds implements Case {

  private static final int MASTERS = 5;
  private static final int CAPACITY = 2_000;
  private static final int JOBS = 200;
  private static final int WARM_UP_ROUNDS = 3;
  private static final String MUTEX = "mutex";

  private final long[] nanos = new long[20_000];

  @Override
  public String title() {
    return "quorum, all kinds";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    List<ServerProcess> masters = new ArrayList<>();
    try {
      while (masters.size() < MASTERS) {
        masters.add(ServerProcess.real());
      }
      try (LockClient locks =
              RedLocks.builder()
                  .uris(masters.stream().map(ServerProcess::uri).toList())
                  .delayedRestart(DelayedRestart.NO_NODE)
                  .connect();
          CommandStats stats = CommandStats.of(masters.get(0))) {
        List<Lease> held = new ArrayList<>();
        measure(lab.effort(), operations(locks, held), stats, report);
        held.forEach(Lease::ensureHeld);
      }
      masters.forEach(ServerProcess::requireAlive);
    } finally {
      masters.forEach(ServerProcess::close);
    }
  }

  /** Returns the operations by name, and adds the leases of the other holders to the list. */
  private static Map<String, Callable<?>> operations(LockClient locks, List<Lease> held) {
    Map<String, Callable<?>> all = new LinkedHashMap<>();
    all.put(MUTEX, pair(locks.lock("free")));
    all.put("write lock", pair(locks.readWriteLock("free").writeLock()));
    for (int holders : List.of(0, 100, 1_000)) {
      DistributedLock read = locks.readWriteLock("held-" + holders).readLock();
      DistributedLock permit = locks.semaphore("held-" + holders, CAPACITY).permit();
      for (int i = 0; i < holders; i++) {
        held.add(read.acquireAsync().toCompletableFuture().join());
        held.add(permit.acquireAsync().toCompletableFuture().join());
      }
      all.put("read lock beside " + holders + " holders", pair(read));
      all.put("permit beside " + holders + " holders", pair(permit));
    }
    JobRecords records = JobRecords.of(locks).orElseThrow();
    String text = "x".repeat(300);
    AtomicInteger next = new AtomicInteger();
    Function<@Nullable JobUpdate, JobReply> job =
        update ->
            records
                .send(
                    "job-" + next.incrementAndGet() % JOBS, update, (first, second, now) -> second)
                .toCompletableFuture()
                .join();
    for (int i = 0; i < JOBS; i++) {
      var _ = job.apply(new JobUpdate("", text, Duration.ofHours(1)));
    }
    all.put("read of one of " + JOBS + " jobs", () -> job.apply(null));
    all.put(
        "change of one of " + JOBS + " jobs",
        () -> job.apply(new JobUpdate(text, text, Duration.ofHours(1))));
    return all;
  }

  private static Callable<?> pair(DistributedLock lock) {
    return () -> lock.callWithLease(Lease::fencingToken);
  }

  private void measure(
      Effort effort, Map<String, Callable<?>> all, CommandStats stats, Report report)
      throws Exception {
    Series time = new Series(title() + ": p50, for a lock with its release", "us");
    Series cpu = new Series(title() + ": CPU of one master", "us");
    List<Map.Entry<String, Callable<?>>> operations = List.copyOf(all.entrySet());
    Rounds.interleave(WARM_UP_ROUNDS, operations, each -> repeat(each.getValue(), effort.warmUp));
    Rounds.interleave(
        effort.rounds,
        operations,
        each -> {
          Duration before = stats.cpu();
          int count = repeat(each.getValue(), effort.slice);
          cpu.add(each.getKey(), stats.cpu().minus(before).toNanos() / 1e3 / count);
          time.add(each.getKey(), Median.percentile(nanos, count, 0.5) / 1e3);
        });
    report.add(time);
    report.add(cpu);
    for (String name : all.keySet()) {
      report.add(
          Row.measured(
              "%s: %s against the mutex".formatted(title(), name),
              Report.times(time.ratio(name, MUTEX)),
              "%s us, CPU of one master %s us"
                  .formatted(Report.figure(time.median(name)), Report.figure(cpu.median(name)))));
    }
  }

  private int repeat(Callable<?> operation, Duration time) throws Exception {
    long until = System.nanoTime() + time.toNanos();
    int count = 0;
    do {
      long startedAt = System.nanoTime();
      operation.call();
      nanos[count++] = System.nanoTime() - startedAt;
    } while (System.nanoTime() - until < 0 && count < nanos.length);
    return count;
  }
}
