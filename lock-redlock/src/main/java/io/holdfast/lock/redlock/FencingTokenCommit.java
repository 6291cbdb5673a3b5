package io.holdfast.lock.redlock;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Stores the fencing token on a quorum of nodes before the lease is handed out.
 *
 * <p>The token is the highest that a node of the majority returned. It is committed once the
 * counters of a quorum of nodes <i>that granted the lock</i> have reached it. Lower counters are
 * raised, each only while the node's vote is in force (raise.lua). The majority of the next holder
 * shares a node with this quorum. That node voted for the next holder after its counter had been
 * raised, because it withdrew its vote in between. So the next token is greater, whatever happens
 * to the other nodes.
 *
 * <p>If all nodes returned the same token, which {@link ClockOffsets} makes likely, no further
 * request is needed. Otherwise only as many nodes are updated as the quorum lacks, because every
 * additional request would delay the replies that count. Other nodes that granted the lock are on
 * standby until one of the requests fails, or half of the short node timeout has passed.
 */
final class FencingTokenCommit {

  private final QuorumContext context;
  private final Attempt attempt;
  private final long token;
  private final Queue<QuorumNode> standby = new ConcurrentLinkedQueue<>();
  private final AtomicInteger confirmed = new AtomicInteger();
  // Confirmed nodes, and those whose counters are being raised.
  private final AtomicInteger inProgress = new AtomicInteger();
  private final CompletableFuture<Long> outcome = new CompletableFuture<>();
  private final Queue<QuorumNode> raising = new ConcurrentLinkedQueue<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final StragglerTimeout shortTimeout;
  private volatile boolean usesAllNodes;

  /**
   * Creates the commit of a token.
   *
   * @param token the highest token that the majority returned
   * @param yetToVote returns the nodes whose votes are missing, which can replace one that fails
   */
  FencingTokenCommit(
      QuorumContext context, Attempt attempt, long token, Supplier<List<QuorumNode>> yetToVote) {
    this.context = context;
    this.attempt = attempt;
    this.token = token;
    this.shortTimeout =
        new StragglerTimeout(
            context,
            attempt.key().leaseTime(),
            () -> Stream.concat(raising.stream(), yetToVote.get().stream()).toList(),
            silence -> giveUp());
  }

  /** Completes with the token once a quorum has it; fails if that takes too long. */
  CompletionStage<Long> outcome() {
    return outcome;
  }

  /** Adds a node that granted the lock, with the majority or later. */
  void granted(QuorumNode node, long nodesToken) {
    if (nodesToken >= token) {
      inProgress.incrementAndGet();
      confirm();
    } else {
      standby.add(node);
      raiseMissing();
    }
  }

  private void raiseMissing() {
    while (!outcome.isDone() && (usesAllNodes || !context.quorum().isReachedBy(inProgress.get()))) {
      QuorumNode next = standby.poll();
      if (next == null) {
        return;
      }
      inProgress.incrementAndGet();
      raise(next);
    }
  }

  private void raise(QuorumNode node) {
    raising.add(node);
    node.raise(context.commands().raise(attempt, token))
        .whenComplete((raised, failure) -> {
          raising.remove(node);
          if (failure == null && raised) {
            confirm();
          } else {
            failures.add(
                node.address()
                    + (failure == null
                        ? " no longer had the lock"
                        : " failed: " + Stages.unwrap(failure).getMessage()));
            inProgress.decrementAndGet();
            raiseMissing();
            giveUpSoon();
          }
        });
  }

  private void confirm() {
    if (context.quorum().isReachedBy(confirmed.incrementAndGet())) {
      shortTimeout.cancel();
      outcome.complete(token);
    }
  }

  /** Starts the timeout. */
  void startTimeout(Duration timeout) {
    if (!outcome.isDone()) {
      schedule(context.stragglerTimeout(attempt.key().leaseTime()).dividedBy(2), this::useStandby);
      schedule(timeout, this::giveUp);
    }
  }

  /**
   * Stops waiting for silent nodes soon, because a node has refused or failed. Another attempt may
   * get its vote, and other clients may be waiting for the nodes that this one has locked.
   */
  void giveUpSoon() {
    shortTimeout.start();
  }

  private void schedule(Duration delay, Runnable task) {
    TimeSource.Cancellable timer = context.timeouts().schedule(delay, task);
    outcome().whenComplete((committedToken, failure) -> timer.cancel());
  }

  /** Continues with the standby nodes. Pending requests may still succeed. */
  private void useStandby() {
    usesAllNodes = true;
    raiseMissing();
  }

  private void giveUp() {
    shortTimeout.cancel();
    StringJoiner message = new StringJoiner("; ");
    message.add(
        "a quorum granted the lock, but only %s of %s required nodes stored the fencing token in time"
            .formatted(confirmed.get(), context.quorum().size()));
    failures.forEach(message::add);
    outcome.completeExceptionally(BackendException.transientFailure(message.toString(), null));
  }
}
