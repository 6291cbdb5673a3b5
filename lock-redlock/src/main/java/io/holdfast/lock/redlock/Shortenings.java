package io.holdfast.lock.redlock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The renewals of one lease that may still shorten it on a node, because they have no reply. Such a
 * node cannot confirm a longer time:
 *
 * <pre>
 * renew(4 s)   A and B confirm it; the connection to C is lost with the request
 * renew(25 s)  A and C confirm it
 *              the first request reaches C, and 4 s later B and C are free
 * </pre>
 *
 * <p>Thread-safe.
 */
final class Shortenings {

  private record Request(
      QuorumNode node, long session, long sentAt, Duration leaseTime, CompletableFuture<?> reply) {}

  private final List<Request> unanswered = new CopyOnWriteArrayList<>();

  /** Records a renewal that was sent in the given session of the node. */
  void add(
      QuorumNode node, long session, long sentAt, Duration leaseTime, CompletionStage<?> reply) {
    Request request = new Request(node, session, sentAt, leaseTime, reply.toCompletableFuture());
    unanswered.add(request);
    reply.whenComplete((codes, failure) -> {
      if (failure == null || Failures.isWithoutEffect(failure)) {
        unanswered.remove(request);
      }
    });
  }

  /** Returns whether an earlier request may undo the renewal that the node has just confirmed. */
  boolean mayUndo(QuorumNode node, long sentAt, Duration leaseTime) {
    boolean mayUndo = false;
    for (Request request : List.copyOf(unanswered)) {
      if (request.node != node || request.sentAt - sentAt > 0) {
        continue;
      }
      if (request.reply.isDone() && request.session == node.session()) {
        unanswered.remove(request); // It has timed out, but a connection keeps the order.
      } else {
        mayUndo |= request.leaseTime.compareTo(leaseTime) < 0;
      }
    }
    return mayUndo;
  }
}
