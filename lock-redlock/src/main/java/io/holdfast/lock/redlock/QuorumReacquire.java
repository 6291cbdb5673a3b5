package io.holdfast.lock.redlock;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Locks further nodes for an attempt that a majority has already granted. A lease that only a bare
 * majority has would be lost as soon as one of those nodes restarts.
 *
 * <p>The request passes the lease's fencing token on to the node, whose counter may have been lost.
 * The node's vote is undone if the lease has ended when the reply arrives.
 */
record QuorumReacquire(QuorumContext context, QuorumRelease release) {

  private static final int MAX_TRIES = 8;

  /**
   * Locks a node that refused although a majority granted the lock. A losing attempt holds that
   * node, so this request waits until that attempt has probably been undone.
   */
  void afterRefusal(QuorumNode node, Attempt attempt) {
    Duration leaseTime = attempt.key().leaseTime();
    context
        .time()
        .schedule(context.stragglerTimeout(leaseTime), () -> now(node, attempt, leaseTime));
  }

  /** Locks a node, unless the lease has ended. */
  void now(QuorumNode node, Attempt attempt, Duration leaseTime) {
    send(node, attempt, leaseTime, /* lastRefusal= */ null, /* tries= */ 1);
  }

  private void send(
      QuorumNode node,
      Attempt attempt,
      Duration leaseTime,
      Vote.@Nullable Refused lastRefusal,
      int tries) {
    if (attempt.isEnded()) {
      return;
    }
    attempt.include(node);
    node.vote(context.commands().reacquire(attempt, leaseTime), node.session())
        .thenAccept(vote -> {
          if (vote instanceof Vote.Granted && attempt.isEnded()) {
            release.undoAt(node, attempt);
          } else if (vote instanceof Vote.Refused refusal
              && isWorthRetrying(refusal, lastRefusal, tries)) {
            Duration delay =
                context.randomDelay(context.stragglerTimeout(attempt.key().leaseTime()));
            context
                .time()
                .schedule(delay, () -> send(node, attempt, leaseTime, refusal, tries + 1));
          }
        });
  }

  /**
   * Each attempt of a waiter locks a free node for a moment, and a far node for a round trip. So a
   * refusal is retried, unless the node stays with one holder.
   */
  private static boolean isWorthRetrying(
      Vote.Refused refusal, Vote.@Nullable Refused lastRefusal, int tries) {
    return tries < MAX_TRIES && (lastRefusal == null || lastRefusal.holder() != refusal.holder());
  }
}
