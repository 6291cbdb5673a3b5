package io.holdfast.lock.redlock;

import io.holdfast.lock.internal.Durations;
import java.time.Duration;

/**
 * The lease times that a quorum supports: long enough for two node timeouts and the clock drift,
 * and not longer than the quarantine of restarted nodes.
 *
 * @param nodeTimeout how long to wait for each node
 * @param driftFactor how much the rates of clocks may differ
 * @param longest the longest lease time of any client
 */
record LeaseLimits(NodeTimeout nodeTimeout, double driftFactor, Duration longest) {

  /** Throws an exception if the lease time is outside the limits. */
  void check(Duration leaseTime) {
    if (leaseTime.compareTo(longest) > 0) {
      throw new IllegalArgumentException(
          "leaseTime must be at most the longestLeaseTime of %s, was %s"
              .formatted(Durations.exact(longest), Durations.exact(leaseTime)));
    }
    nodeTimeout.requireFitsIn(leaseTime);
    if (new Validity(leaseTime, driftFactor).leftNanos(0, 0) <= 0) {
      throw new IllegalArgumentException(
          "leaseTime must be longer than its drift allowance, was " + Durations.exact(leaseTime));
    }
  }
}
