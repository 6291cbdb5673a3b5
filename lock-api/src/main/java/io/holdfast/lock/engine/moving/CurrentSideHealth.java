package io.holdfast.lock.engine.moving;

import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.BackendException;
import io.holdfast.lock.spi.LeaseKey;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that the current side has failed, until that side passes a health check. Meanwhile each
 * request for a lock begins with a check. A previous half is of no use without the current half,
 * and would only block the old clients.
 *
 * <p>This class affects only who gets a lock, never whether a grant is safe. Thread-safe.
 */
final class CurrentSideHealth {

  private final Sides sides;
  private final AtomicBoolean isCheckingAllShards = new AtomicBoolean();

  /** The last failure, or null while the side counts as healthy. */
  private volatile @Nullable Throwable lastFailure;

  CurrentSideHealth(Sides sides) {
    this.sides = sides;
  }

  /** Sends a request to the current side, and remembers its failure. */
  <T extends @Nullable Object> CompletionStage<T> send(Function<Side, CompletionStage<T>> request) {
    return sides
        .current()
        .send(request)
        .whenComplete(
            (reply, failure) -> {
              if (failure != null) {
                onFailure(failure);
              }
            });
  }

  void onFailure(Throwable failure) {
    lastFailure = Stages.unwrap(failure);
  }

  /** Fails without effect if the side still grants no such lock. A healthy side gets no request. */
  CompletionStage<Void> require(LeaseKey key) {
    Throwable last = lastFailure;
    if (last == null) {
      return CompletableFuture.completedStage(null);
    }
    return check(side -> side.checkHealthFor(key))
        .handle(
            (healthy, failure) -> {
              if (failure != null) {
                throw refusal(Stages.unwrap(failure), last);
              }
              checkAllShards();
              return null;
            });
  }

  /**
   * A check reports even a missing permission as transient, but a call must not wait for that. The
   * last failure alone does not decide, because an ordinary outage may have begun since then.
   */
  private static BackendException refusal(Throwable ofCheck, Throwable last) {
    boolean isPermanent =
        isPermanent(last)
            && Stream.iterate(ofCheck, Objects::nonNull, Throwable::getCause)
                .anyMatch(CurrentSideHealth::isPermanent);
    String message = String.valueOf(ofCheck.getMessage());
    return (isPermanent
            ? BackendException.permanentFailure(message, ofCheck)
            : BackendException.transientFailure(message, ofCheck))
        .withoutEffect();
  }

  /** No request waits for this check, because a lock needs only its own shard. */
  private void checkAllShards() {
    if (isCheckingAllShards.compareAndSet(false, true)) {
      check(side -> side.backend().checkHealth())
          .whenComplete(
              (healthy, failure) -> {
                if (failure == null) {
                  lastFailure = null;
                }
                isCheckingAllShards.set(false);
              });
    }
  }

  /**
   * Has a timeout of its own, because a quorum's check can take a whole lease time. A permanent
   * failure means that the health is unknown, so that only a request for the lock can show it.
   */
  private CompletionStage<Void> check(Function<Side, CompletionStage<Void>> request) {
    Engine engine = sides.previousEngine();
    return sides
        .current()
        .send(side -> engine.invokeWithTimeout(extraTime(), () -> request.apply(side)))
        .exceptionallyCompose(
            failure ->
                isPermanent(Stages.unwrap(failure))
                    ? CompletableFuture.completedStage(null)
                    : CompletableFuture.failedStage(failure));
  }

  /** The engine allows two request timeouts of the previous side, which may be the faster side. */
  private Duration extraTime() {
    Duration ofPrevious = sides.previous().backend().requestTimeout();
    Duration difference = sides.current().backend().requestTimeout().minus(ofPrevious);
    return difference.isNegative() ? Duration.ZERO : difference.multipliedBy(2);
  }

  private static boolean isPermanent(Throwable failure) {
    return failure instanceof BackendException known && !known.isRetryable();
  }
}
