package io.holdfast.examples.simulate;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks that {@link Trouble} delays the healthy clients by at most one lease time and a few
 * seconds, once. A <i>stall</i> is a time in which a healthy client waits for the lock, while no
 * running client has a valid lease. The limit applies to the sum of all stalls.
 */
final class Progress {

  private static final long MILLI = 1_000_000;
  private static final long SAMPLE_NANOS = 10 * MILLI;
  private static final long A_FEW_SECONDS_NANOS = 4_000 * MILLI;

  /** Healthy clients need this long for a handover, or for a few collisions on a quorum. */
  private static final long HANDOVER_NANOS = 150 * MILLI;

  private final World world;
  private final List<Worker> healthy;
  private final long endNanos;
  private long stallNanos;
  private long earlierStallsNanos;

  Progress(World world, Trouble trouble) {
    this.world = world;
    this.healthy =
        IntStream.range(0, Schedule.CLIENTS)
            .filter(client -> !trouble.affects(client, world.schedule()))
            .mapToObj(world::client)
            .toList();
    this.endNanos = world.timeline().nowNanos() + trouble.nanos();
  }

  void start() {
    world.timeline().after(SAMPLE_NANOS, this::sample);
  }

  private void sample() {
    boolean isOver = world.timeline().nowNanos() >= endNanos;
    if (!isOver && healthy.stream().anyMatch(Worker::isWaiting) && !world.judge().isLockInUse()) {
      stallNanos += SAMPLE_NANOS;
    } else {
      endStall();
    }
    if (isOver) {
      world.judge().delayed(earlierStallsNanos, limitNanos());
    } else {
      start();
    }
  }

  private void endStall() {
    if (stallNanos > HANDOVER_NANOS) {
      earlierStallsNanos += stallNanos;
      world.trace().event("judge", "counts a stall of milliseconds:", stallNanos / MILLI);
    }
    stallNanos = 0;
  }

  private long limitNanos() {
    return world.schedule().leaseTime().toNanos() + A_FEW_SECONDS_NANOS;
  }
}
