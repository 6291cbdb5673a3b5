package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a release that a cluster has refused with {@code TRYAGAIN}, within the request timeout.
 * Redis has not run such a script, and moves most slots in a few milliseconds. An acquisition needs
 * none of this, because it retries for its wait time. Thread-safe.
 */
final class MovingSlots {

  private static final Duration PAUSE = Duration.ofMillis(20);

  /**
   * The client limits its releases in flight, and one that pauses still counts. More of them would
   * delay the releases of other slots.
   */
  private static final int MAX_PAUSES = 16;

  private final TimeSource time;
  private final Duration requestTimeout;
  private final Set<Pause> pauses = ConcurrentHashMap.newKeySet();

  MovingSlots(TimeSource time, Duration requestTimeout) {
    this.time = time;
    this.requestTimeout = requestTimeout;
  }

  /** Returns the reply to a request that has just been sent, or to its last repetition. */
  <T> CompletionStage<T> retrying(CompletionStage<T> reply, Supplier<CompletionStage<T>> again) {
    return retrying(reply, again, time.nanoTime() + requestTimeout.minus(PAUSE).toNanos());
  }

  private <T> CompletionStage<T> retrying(
      CompletionStage<T> reply, Supplier<CompletionStage<T>> again, long lastNanos) {
    return reply.exceptionallyCompose(failure ->
        isAboutAMove(failure) && time.nanoTime() - lastNanos < 0 && pauses.size() < MAX_PAUSES
            ? pause().thenCompose(over -> retrying(again.get(), again, lastNanos))
            : reply);
  }

  private static boolean isAboutAMove(@Nullable Throwable failure) {
    return failure != null
        && (String.valueOf(failure.getMessage()).startsWith("TRYAGAIN")
            || isAboutAMove(failure.getCause()));
  }

  private CompletionStage<Void> pause() {
    Pause pause = new Pause();
    pauses.add(pause);
    time.schedule(PAUSE, pause::end);
    return pause.ended;
  }

  private final class Pause {

    final CompletableFuture<Void> ended = new CompletableFuture<>();

    void end() {
      pauses.remove(this);
      ended.complete(null);
    }
  }

  /** Ends the pauses, whose timer may stop. Called when no request can be sent any more. */
  void close() {
    pauses.forEach(Pause::end);
  }
}
