package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.BackendException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request that is sent in its turn, and again after a failure, until it has a reply or its time
 * is over. Only one attempt is in flight at a time, and closing the client waits until the result
 * of that attempt has been handled. Thread-safe.
 *
 * <p>A failed attempt has <i>lost its reply</i>, unless the backend knows that it had no effect.
 * Such an attempt may have run, or may still run, so the caller has to undo it.
 *
 * @param <T> the type of the reply
 */
public abstract class RetryingRequest<T> {

  private final Engine engine;
  private final RequestLimiter limiter;
  private final long retryUntil;
  private final Supplier<CompletionStage<T>> request;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private volatile Cleanup.@Nullable PendingRelease inFlight;
  private volatile @Nullable Throwable lostReply;

  // Only the one attempt that has just failed uses it.
  private int failures;

  protected RetryingRequest(
      Engine engine,
      RequestLimiter limiter,
      long retryUntil,
      Supplier<CompletionStage<T>> request) {
    this.engine = engine;
    this.limiter = limiter;
    this.retryUntil = retryUntil;
    this.request = request;
  }

  /** Returns false if no further attempt may be sent. An attempt is in flight before it asks. */
  protected boolean isWanted() {
    return true;
  }

  /** Returns why a reply is of no use, so that it counts as lost, or null to accept the reply. */
  protected @Nullable Throwable failureIn(T reply) {
    return null;
  }

  /** Called for each attempt that has lost its reply, before the request continues or ends. */
  protected void onLostReply() {}

  /** Returns whether to send the request again. Called only while the request has time left. */
  protected boolean mayRetry(Throwable failure) {
    return engine.isWorthRetrying(failure);
  }

  /** Returns the reply, or the failure of the last attempt. */
  public final CompletionStage<T> result() {
    return result;
  }

  public final boolean isInFlight() {
    return inFlight != null;
  }

  /**
   * Returns the failure of the last attempt that has lost its reply, or null. It is set while that
   * attempt is still {@linkplain #isInFlight in flight}, so ask in that order to miss no attempt.
   */
  public final @Nullable Throwable lostReply() {
    return lostReply;
  }

  /** Sends an attempt when it is its turn. Call it once; each retry then calls it again. */
  public void send() {
    await(isWanted() ? limiter.send(this::attempt) : notSent());
  }

  /** Sends the first attempt without waiting for its turn. */
  public final void sendNow() {
    await(Stages.invoke(this::attempt));
  }

  /** Returns the failure of a request that was no longer wanted when its turn had come. */
  public static <T> CompletionStage<T> notSent() {
    return CompletableFuture.failedStage(
        BackendException.transientFailure("the request was not sent", null).withoutEffect());
  }

  private CompletionStage<T> attempt() {
    inFlight = engine.cleanup.expectRelease();
    return isWanted() ? engine.invokeWithTimeout(request) : notSent();
  }

  private void await(CompletionStage<T> attempt) {
    attempt.handle((reply, thrown) -> {
      Cleanup.PendingRelease pending = inFlight;
      try {
        onResult(reply, thrown == null ? failureIn(reply) : Stages.unwrap(thrown));
      } catch (RuntimeException | Error e) { // For example, there was no memory for the timer.
        result.completeExceptionally(e);
      } finally {
        if (pending != null) {
          pending.end();
        }
      }
      return null;
    });
  }

  private void onResult(T reply, @Nullable Throwable failure) {
    boolean isLost =
        failure != null && !(failure instanceof BackendException known && known.isWithoutEffect());
    if (isLost) {
      lostReply = failure;
    }
    inFlight = null;
    if (isLost) {
      onLostReply();
    }
    if (failure != null && engine.now() - retryUntil < 0 && isWanted() && mayRetry(failure)) {
      long delayNanos = Math.min(retryUntil - engine.now(), engine.backoff.retryDelay(failures++));
      engine.timers.schedule(Duration.ofNanos(delayNanos), this::send);
    } else {
      Stages.complete(result, reply, failure);
    }
  }
}
