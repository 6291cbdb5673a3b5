package io.holdfast.lock.redlock;

import io.holdfast.lock.spi.BackendException;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One request that is sent to several nodes at the same time. For each node the handler is called
 * exactly once until the node timeout: with its reply, or with its failure. A reply that arrives
 * after the timeout is reported separately.
 *
 * <p>One timer covers all nodes and is cancelled once all have replied. The handler may decide
 * before the last node has replied.
 *
 * @param <A> the type of the replies
 */
final class FanOutRequest<A> {

  /**
   * Handles the replies. Called on any thread, also concurrently.
   *
   * @param <A> the type of the replies
   */
  interface ReplyHandler<A> {

    /** Called when a node replied in time. */
    void onReply(QuorumNode node, A reply);

    /** Called when one node failed, or when several nodes did not reply within the timeout. */
    void onFailure(List<QuorumNode> nodes, BackendException why);

    /** Called when a node replied after its timeout. */
    default void onLateReply(QuorumNode node, A reply) {}

    /** Returns the future of the caller. It fails if another method of this handler throws. */
    CompletableFuture<?> result();
  }

  private final List<QuorumNode> nodes;
  private final Duration timeout;
  private final ReplyHandler<A> handler;
  private final AtomicIntegerArray completed;
  private final AtomicInteger outstanding;
  private TimeSource.@Nullable Cancellable timer;

  private FanOutRequest(List<QuorumNode> nodes, Duration timeout, ReplyHandler<A> handler) {
    this.nodes = nodes;
    this.timeout = timeout;
    this.handler = handler;
    this.completed = new AtomicIntegerArray(nodes.size());
    this.outstanding = new AtomicInteger(nodes.size());
  }

  /**
   * Sends the request to all nodes.
   *
   * @param nodes the receivers
   * @param timeout how long to wait for each of them
   * @param time schedules the timeout
   * @param request sends it to one node; must not throw
   * @param handler is called once for each node
   * @param <A> the type of the replies
   */
  static <A> void send(
      List<QuorumNode> nodes,
      Duration timeout,
      TimeSource time,
      Function<QuorumNode, CompletionStage<A>> request,
      ReplyHandler<A> handler) {
    FanOutRequest<A> fanOut = new FanOutRequest<>(nodes, timeout, handler);
    fanOut.timer = time.schedule(timeout, fanOut::onTimeout);
    for (int i = 0; i < nodes.size(); i++) {
      int index = i;
      request
          .apply(nodes.get(i))
          // Not whenComplete, which wraps each failure in another exception.
          .handle(
              (reply, failure) -> {
                try {
                  fanOut.onNodeReply(index, reply, failure);
                } catch (RuntimeException | Error e) {
                  handler.result().completeExceptionally(e);
                }
                return null;
              });
    }
  }

  private void onNodeReply(int index, @Nullable A reply, @Nullable Throwable failure) {
    QuorumNode node = nodes.get(index);
    if (!tryComplete(index)) {
      if (reply != null) {
        handler.onLateReply(node, reply);
      }
    } else if (reply != null) {
      handler.onReply(node, reply);
    } else {
      handler.onFailure(List.of(node), toBackendException(node, failure));
    }
  }

  private void onTimeout() {
    try {
      failUnresponsiveNodes();
    } catch (RuntimeException | Error e) {
      handler.result().completeExceptionally(e);
    }
  }

  private void failUnresponsiveNodes() {
    List<QuorumNode> unresponsive = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      if (tryComplete(i)) {
        unresponsive.add(nodes.get(i));
      }
    }
    if (!unresponsive.isEmpty()) {
      handler.onFailure(
          unresponsive,
          BackendException.transientFailure(
              "did not reply within " + timeout.toMillis() + " ms", null));
    }
  }

  private boolean tryComplete(int index) {
    if (!completed.compareAndSet(index, 0, 1)) {
      return false;
    }
    TimeSource.Cancellable pending = timer;
    if (outstanding.decrementAndGet() == 0 && pending != null) {
      pending.cancel();
    }
    return true;
  }

  private static BackendException toBackendException(QuorumNode node, @Nullable Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof BackendException known
        ? known
        : BackendException.transientFailure(node.address() + " failed: " + cause, cause);
  }
}
