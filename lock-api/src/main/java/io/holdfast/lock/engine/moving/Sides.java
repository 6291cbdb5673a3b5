package io.holdfast.lock.engine.moving;

import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.LockBackend;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Both places of a move.
 *
 * @param previousEngine the engine of the previous client. It has no leases, and lends its clock,
 *     its timers and its retries of a release
 */
record Sides(Side previous, Side current, Engine previousEngine) {

  static Sides of(Engine previous, LockBackend current) {
    return new Sides(
        new Side("previous", previous.backend), new Side("current", current), previous);
  }

  /** Sends a request to both sides at once. The stage fails if either side fails. */
  <T extends @Nullable Object, R extends @Nullable Object> CompletionStage<R> both(
      Function<Side, CompletionStage<T>> request, BiFunction<T, T, R> merge) {
    return previous.send(request).thenCombine(current.send(request), merge);
  }

  Stream<Side> stream() {
    return Stream.of(previous, current);
  }
}
