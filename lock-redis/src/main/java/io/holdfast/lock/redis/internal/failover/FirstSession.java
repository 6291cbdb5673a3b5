package io.holdfast.lock.redis.internal.failover;

import io.holdfast.lock.BackendException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A caller's wait for the first session, or for the first session that is subscribed. */
final class FirstSession {

  private final CompletableFuture<Session> result = new CompletableFuture<>();
  private final long beganAt = System.nanoTime();
  private final Duration timeout;

  FirstSession(Duration timeout) {
    this.timeout = timeout;
  }

  CompletableFuture<Session> result() {
    return result;
  }

  void complete(Session session) {
    result.complete(session);
  }

  @Nullable Void fail(Throwable failure) {
    result.completeExceptionally(failure);
    return null;
  }

  /**
   * Ends the wait if a retry cannot succeed or the timeout is over. Returns whether this call ended
   * the wait.
   */
  boolean givesUp(BackendException failure) {
    boolean isLate = System.nanoTime() - beganAt >= timeout.toNanos();
    return (isLate || !failure.isRetryable()) && result.completeExceptionally(failure);
  }
}
