package io.holdfast.examples.quickstart;

import java.time.Duration;

/**
 * The size of the demo.
 *
 * @param workers the number of processes
 * @param updates the approximate number of updates of all workers in a scenario
 * @param leaseTime how long a lease is valid without renewal (the TTL of the lock's key), in the
 *     scenarios that wait for its end
 * @param grace the allowance for a busy machine to notice an expired TTL and to schedule the next
 *     process
 * @param timeLimit when the demo is aborted; only a very busy machine comes near it
 */
record Plan(int workers, int updates, Duration leaseTime, Duration grace, Duration timeLimit) {

  private static final int MIN_ROUNDS = 20;

  /** The plan of {@code examples/run}: about 10 seconds on an idle machine with two processors. */
  static Plan ofWorkers(int workers) {
    return new Plan(
        workers, 600, Duration.ofSeconds(2), Duration.ofSeconds(1), Duration.ofMinutes(2));
  }

  /**
   * Adapts the number of updates to the speed of the machine. On a busy machine each handover of
   * the lock waits several times for a processor; the start of the workers shows how long.
   *
   * @param start how long the workers took to start; one second for each is normal
   */
  Plan fitting(Duration start) {
    Duration usual = Duration.ofSeconds(workers);
    if (start.compareTo(usual) <= 0) {
      return this;
    }
    int fewer = Math.toIntExact(updates * usual.toMillis() / start.toMillis());
    return new Plan(workers, fewer, leaseTime, grace, timeLimit);
  }

  /** The number of updates of each worker in a scenario where all of them run. */
  int rounds() {
    return Math.max(MIN_ROUNDS, updates / workers);
  }

  /** The number of updates of each worker in a scenario with a failing holder. */
  int fewRounds() {
    return Math.max(MIN_ROUNDS / 4, rounds() / 10);
  }
}
