package io.holdfast.examples.simulate;

import io.holdfast.lock.engine.locks.JobRecords;
import io.holdfast.lock.spi.JobUpdate;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One client's instance of a scheduled job. It adds each time of the job to the record, unless
 * another instance has. It takes no mutex, as if it had always just lost its lease, so that only
 * the record's compare-and-set prevents a second run.
 */
record JobInstance(String name, JobRecords records, Machine machine, World world) {

  private static final long PERIOD_NANOS = 35_000_000;
  private static final long JITTER_NANOS = 3_000_000;
  private static final int TIMES_PER_STEP = 2;

  /** Schedules calls around each restart. In some schedules the job rests after the first one. */
  void start(SplittableRandom random) {
    var _ = send(null); // As the starter does.
    int steps = world.schedule().seed() % 5 < 2 ? 1 : world.schedule().restartSteps();
    for (int i = 0; i < steps * TIMES_PER_STEP; i++) {
      int time = i;
      long at =
          i / TIMES_PER_STEP * Schedule.RESTART_STEP_NANOS
              + (1 + i % TIMES_PER_STEP) * PERIOD_NANOS;
      long delay = at + random.nextLong(JITTER_NANOS) - world.timeline().nowNanos();
      if (delay > 0) {
        world.timeline().after(delay, () -> machine.receive(() -> call(time)));
      }
    }
  }

  /** Runs the job for a time, if the record allows that. */
  void call(int time) {
    String prefix = " " + time + ":";
    send(null)
        .thenAccept(stored -> {
          if (!stored.contains(prefix)) {
            String started = stored + prefix + name.substring(name.indexOf('-') + 1) + ';';
            send(new JobUpdate(stored, started, Duration.ofDays(7)))
                .thenAccept(reply -> {
                  if (reply.equals(started)) {
                    world.judge().jobRuns(name, time);
                  }
                });
          }
        });
  }

  private CompletionStage<String> send(@Nullable JobUpdate update) {
    String before = world.judge().jobRecord();
    return records
        .send(Worker.LOCK, update, (first, second, now) -> second)
        .thenApply(reply -> {
          world.judge().jobReplied(name, before, reply.record());
          return reply.record();
        });
  }
}
