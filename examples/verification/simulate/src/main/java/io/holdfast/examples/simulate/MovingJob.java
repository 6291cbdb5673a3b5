package io.holdfast.examples.simulate;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.engine.locks.JobRecords;
import io.holdfast.lock.spi.JobReply;
import io.holdfast.lock.spi.JobUpdate;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One client's instance of a scheduled job during a move. Like the starter, it reads the record,
 * takes the mutex, reads again, and adds its run with a compare-and-set. At its start it catches up
 * on all earlier times, so a run that a side has not learned of is repeated.
 */
record MovingJob(String name, LockClient locks, Machine machine, World world) {

  private static final long START_NANOS = 10_000_000;
  private static final long JITTER_NANOS = 3_000_000;
  private static final long RETRY_NANOS = 150_000_000;
  private static final int TRIES = 3;

  void start(SplittableRandom random) {
    List<Long> times = world.schedule().movePlan().jobTimes(world.schedule().seed());
    later(START_NANOS, () -> send(null));
    for (int i = 0; i < times.size(); i++) {
      int time = i;
      long delay = Math.max(START_NANOS, times.get(i) - world.timeline().nowNanos());
      for (int tries = 0; tries < TRIES; tries++) {
        later(delay + tries * RETRY_NANOS + random.nextLong(JITTER_NANOS), () -> call(time));
      }
    }
  }

  private void later(long nanos, Runnable task) {
    world.timeline().after(nanos, () -> machine.receive(() -> runIfOpen(task)));
  }

  private void runIfOpen(Runnable task) {
    if (world.isOpen(locks)) {
      task.run();
    }
  }

  /** Runs the job for a time, unless the record has that time or the mutex is held. */
  void call(int time) {
    String entry = " " + time + ":";
    send(null)
        .thenAccept(stored -> {
          if (!stored.contains(entry) && world.isOpen(locks)) {
            locks
                .lock(Worker.LOCK)
                .tryAcquireAsync(Duration.ZERO)
                .thenAccept(held ->
                    held.ifPresent(lease ->
                        run(time, entry).whenComplete((none, failure) -> lease.releaseAsync())));
          }
        });
  }

  private CompletionStage<Void> run(int time, String entry) {
    return send(null)
        .thenCompose(stored -> {
          if (stored.contains(entry)) {
            return CompletableFuture.completedStage(null);
          }
          String started = stored + entry + name.substring(name.indexOf('-') + 1) + ';';
          return send(new JobUpdate(stored, started, Duration.ofDays(7)))
              .thenAccept(reply -> {
                if (reply.equals(started)) {
                  world.judge().jobRuns(name, time);
                }
              });
        });
  }

  private CompletionStage<String> send(@Nullable JobUpdate update) {
    return JobRecords.of(locks)
        .orElseThrow()
        .send(
            Worker.LOCK,
            update,
            (first, second, now) -> runs(first) > runs(second) ? first : second)
        .thenApply(JobReply::record);
  }

  private static long runs(String record) {
    return record.chars().filter(letter -> letter == ';').count();
  }
}
