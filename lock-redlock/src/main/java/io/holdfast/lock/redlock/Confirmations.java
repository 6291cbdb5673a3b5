package io.holdfast.lock.redlock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * When the nodes have confirmed one lease. This decides whether a quarantined node counts for a
 * renewal, so that a lease can survive restarts that follow each other within a quarantine.
 *
 * <p>That the node has the lock is not enough. The node may have forgotten a vote for another
 * client, or a forced release:
 *
 * <pre>
 * client 2 has the vote of A, and waits for B      A and B save a snapshot
 * A restarts empty, and client 1 locks A           an operator releases the lease of client 1
 * client 1 loses B, and renews on A and C          A and B restart from their snapshots
 * B votes for client 2: two holders                client 1 renews on A and B for ever
 * </pre>
 *
 * <p>So the node counts only on two conditions:
 *
 * <ol>
 *   <li><b>No gap.</b> The node has confirmed the lease at least once in each lease time since it
 *       last voted. For a lease time after a confirmation the node either has the lock or is
 *       quarantined, so no other client has counted its vote.
 *   <li><b>A majority has confirmed the lease since the node's restart</b>, without that node. A
 *       forced release that the node has forgotten was also made on a node of that majority.
 * </ol>
 *
 * <p>See Counts in docs/spec/RedLock.tla. Thread-safe. Times are nanoseconds of the monotonic
 * clock, taken before the request was sent to the first node.
 */
final class Confirmations {

  /** The last confirmation of each node that followed no gap. */
  @GuardedBy("this")
  private final Map<QuorumNode, Long> byNode = new HashMap<>();

  @GuardedBy("this")
  private boolean hasMajority;

  @GuardedBy("this")
  private long byMajority;

  /** A request for a shorter time may run after later ones, so only the shortest is assured. */
  @GuardedBy("this")
  private Duration shortestLeaseTime;

  Confirmations(Duration leaseTime) {
    this.shortestLeaseTime = leaseTime;
  }

  /** Records the lease time of a renewal. Must be called before the renewal is sent. */
  synchronized void beforeRenewal(Duration leaseTime) {
    if (!leaseTime.isZero() && leaseTime.compareTo(shortestLeaseTime) < 0) {
      shortestLeaseTime = leaseTime;
    }
  }

  /** Records that a voting node has granted the lock. */
  synchronized void granted(QuorumNode node, long sentAt) {
    byNode.merge(node, sentAt, Confirmations::later);
  }

  /** Records that a node has extended the lock, unless that followed a gap. */
  synchronized void extended(QuorumNode.RenewalVotes reply, long sentAt, double driftFactor) {
    if (hasNoGap(reply, driftFactor)) {
      granted(reply.node(), sentAt);
    }
  }

  /** Records that a majority of nodes that count had the lock. */
  synchronized void confirmedByMajority(long sentAt) {
    byMajority = hasMajority ? later(byMajority, sentAt) : sentAt;
    hasMajority = true;
  }

  /** Returns whether the reply of a node that has the lock counts. */
  synchronized boolean counts(QuorumNode.RenewalVotes reply, double driftFactor) {
    return reply.isVoting()
        || (hasNoGap(reply, driftFactor) && hasMajority && byMajority - reply.identifiedAt() >= 0);
  }

  @GuardedBy("this")
  private boolean hasNoGap(QuorumNode.RenewalVotes reply, double driftFactor) {
    if (reply.state() != NodeStatus.State.QUARANTINED) {
      return reply.isVoting();
    }
    Long last = byNode.get(reply.node());
    Validity validity = new Validity(shortestLeaseTime, driftFactor);
    return last != null && validity.leftNanos(last, reply.receivedAt()) > 0;
  }

  private static long later(long one, long other) {
    return one - other > 0 ? one : other;
  }
}
