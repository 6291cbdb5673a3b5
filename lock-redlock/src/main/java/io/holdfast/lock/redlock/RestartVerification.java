package io.holdfast.lock.redlock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Asks the nodes whether they have the leases of this client, as soon as one node has restarted.
 * The restarted node counts for a lease only after a majority has confirmed the lease (see {@link
 * Confirmations}), and another node may restart before the next renewal is due.
 *
 * <p>It changes no lock and ends no lease. A failed request is not repeated, because the next
 * renewal serves the same purpose.
 */
record RestartVerification(QuorumContext context, AttemptRegistry attempts, int batchSize) {

  /** Verifies all leases without waiting for the replies. */
  void verifyAll() {
    List<Attempt> all = attempts.active();
    for (int from = 0; from < all.size(); from += batchSize) {
      verify(all.subList(from, Math.min(from + batchSize, all.size())));
    }
  }

  private void verify(List<Attempt> batch) {
    Duration usefulFor = batch.get(0).key().leaseTime();
    ScriptCall verification = context.commands().verification(batch, usefulFor);
    AtomicIntegerArray confirmed = new AtomicIntegerArray(batch.size());
    long sentAt = context.time().nanoTime();
    for (QuorumNode node : context.nodes()) {
      node.renew(verification).thenAccept(reply -> count(reply, batch, confirmed, sentAt));
    }
  }

  private void count(
      QuorumNode.RenewalVotes reply, List<Attempt> batch, AtomicIntegerArray nodes, long sentAt) {
    for (int lease = 0; lease < batch.size(); lease++) {
      Confirmations confirmations = batch.get(lease).confirmations();
      if (reply.hasLock(lease)
          && confirmations.counts(reply, context.driftFactor())
          && context.quorum().isReachedBy(nodes.incrementAndGet(lease))) {
        confirmations.confirmedByMajority(sentAt);
      }
    }
  }
}
