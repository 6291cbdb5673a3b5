package io.holdfast.examples.quickstart;

import java.time.Duration;

/**
 * A task for a worker: update the ledger a number of times. Sent as one line.
 *
 * @param protection how the worker protects the ledger
 * @param ledger the ledger's file name
 * @param rounds the number of updates
 * @param pauseIn the update in which the worker waits for {@link #CONTINUE}, or 0 for none
 * @param leaseTime the lease time of the lock, if one is used
 */
record Work(Protection protection, String ledger, int rounds, int pauseIn, Duration leaseTime) {

  /** Tells a waiting worker to continue. */
  static final String CONTINUE = "go on";

  /** How a worker protects the ledger. */
  enum Protection {
    /** No protection: reads, adds one, writes. */
    NONE,
    /** Holds the lock during the update. */
    LOCK,
    /** Holds the lock during the update, and passes its fencing token to the ledger. */
    LOCK_AND_FENCE
  }

  Work pausingIn(int round) {
    return new Work(protection, ledger, rounds, round, leaseTime);
  }

  String asLine() {
    return "%s %s %d %d %d".formatted(protection, ledger, rounds, pauseIn, leaseTime.toMillis());
  }

  static Work parse(String line) {
    String[] words = line.split(" ", -1);
    return new Work(
        Protection.valueOf(words[0]),
        words[1],
        Integer.parseInt(words[2]),
        Integer.parseInt(words[3]),
        Duration.ofMillis(Long.parseLong(words[4])));
  }
}
