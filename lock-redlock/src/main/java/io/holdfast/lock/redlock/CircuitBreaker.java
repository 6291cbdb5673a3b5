package io.holdfast.lock.redlock;

import io.holdfast.lock.engine.runtime.RunningTime;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Stops the requests to a node that hangs while its connection stays open. The driver keeps each
 * request until its reply, also after a timeout, so they would fill the heap.
 *
 * <p>A silent node gets one probe without a timeout. The breaker is open while that is overdue, and
 * closes with its reply or the loss of the connection. Thread-safe.
 */
final class CircuitBreaker {

  private static final Duration PROBE_AFTER = Duration.ofSeconds(2);
  private static final Duration OPEN_FOR_VOTES_AFTER = Duration.ofSeconds(3);
  private static final Duration OPEN_AFTER = Duration.ofSeconds(10);
  private static final ScriptCall PROBE =
      new ScriptCall(
          RedisScript.of(CircuitBreaker.class, "ping.lua"), ScriptCall.NO_TIMEOUT, new String[0]);

  private final RedisNode node;
  private final RunningTime time;
  private final AtomicReference<@Nullable Long> probedAt = new AtomicReference<>();

  CircuitBreaker(RedisNode node, RunningTime time) {
    this.node = node;
    this.time = time;
  }

  /** Called before each request, with the time for which the node has owed a reply. */
  void beforeRequest(Duration silence) {
    if (silence.compareTo(PROBE_AFTER) > 0 && probedAt.compareAndSet(null, time.runningNanos())) {
      // In a stage, so that the breaker closes whatever is thrown.
      CompletableFuture.completedStage(node)
          .thenCompose(PROBE::sendTo)
          .whenComplete((reply, failure) -> probedAt.set(null));
    }
  }

  boolean isOpen() {
    return isProbeOlderThan(OPEN_AFTER);
  }

  /**
   * Returns whether to request no more votes, which is earlier than for other requests. The node
   * may run each request and only lose the reply, and such a vote would block other clients.
   */
  boolean isOpenForVotes() {
    return isProbeOlderThan(OPEN_FOR_VOTES_AFTER);
  }

  private boolean isProbeOlderThan(Duration age) {
    Long since = probedAt.get();
    return since != null && time.runningNanos() - since > age.toNanos();
  }
}
