package io.holdfast.lock.engine.moving;

import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LockId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Force-releases both halves of a lock. A holder that loses one half releases the other half
 * itself, so that half can have its next holder before the forced release arrives. This class
 * therefore finds the holders first, and then releases only what their owners hold.
 *
 * <p>Both sides get their requests at once, so that the same owner has no time to acquire the lock
 * again in between.
 */
record MovingForcedRelease(Sides sides, LockId lock) {

  private static final List<@Nullable String> ANY_OWNER = Collections.singletonList(null);

  /** Releases what this owner holds, or what all present holders hold if the owner is null. */
  CompletionStage<ForcedRelease> run(@Nullable String owner) {
    // A latch has no holders, which the sides report as an error.
    if (owner != null || lock.type() == LockType.LATCH) {
      List<@Nullable String> only = Collections.singletonList(owner);
      return release(only, only);
    }
    CompletionStage<LockReport> ofPrevious =
        inspect(sides.previous()).exceptionallyCompose(this::failAfterReleasingCurrent);
    return ofPrevious
        .thenCombine(inspect(sides.current()), this::releaseHolders)
        .thenCompose(Function.identity());
  }

  private CompletionStage<LockReport> inspect(Side side) {
    return side.send(any -> side.backend().inspect(side.translate(lock)));
  }

  /** New clients need only the current half, so they can work while the previous side is down. */
  private CompletionStage<LockReport> failAfterReleasingCurrent(Throwable failure) {
    return release(sides.current(), ANY_OWNER)
        .thenCompose(released -> CompletableFuture.failedStage(failure));
  }

  private CompletionStage<ForcedRelease> releaseHolders(LockReport first, LockReport second) {
    if (first.holders().isEmpty() && second.holders().isEmpty()) {
      return release(ANY_OWNER, ANY_OWNER); // A minority of a quorum can still have a key.
    }
    return release(
        owners(first.holders().stream().filter(half -> !isWaiter(half, second))),
        owners(second.holders().stream()));
  }

  private static List<String> owners(Stream<LockHolder> holders) {
    return holders.map(LockHolder::owner).distinct().toList();
  }

  /** Returns whether the holder of a previous half still waits for the current half. */
  private static boolean isWaiter(LockHolder half, LockReport current) {
    return current.waiters().stream().anyMatch(waiter -> waiter.owner().equals(half.owner()))
        && !owners(current.holders().stream()).contains(half.owner());
  }

  private CompletionStage<ForcedRelease> release(
      List<? extends @Nullable String> ofPrevious, List<? extends @Nullable String> ofCurrent) {
    return release(sides.previous(), ofPrevious)
        .thenCombine(release(sides.current(), ofCurrent), this::merge);
  }

  /** Returns the results for those owners that held a half on this side. */
  private CompletionStage<List<ForcedRelease>> release(
      Side side, List<? extends @Nullable String> owners) {
    List<CompletableFuture<ForcedRelease>> results = new ArrayList<>();
    for (String owner : owners) {
      results.add(
          side.send(any -> side.backend().forceRelease(side.translate(lock), owner))
              .toCompletableFuture());
    }
    return Stages.allOf(results.stream())
        .thenApply(all ->
            results.stream().map(CompletableFuture::join).filter(ForcedRelease::wasHeld).toList());
  }

  /**
   * Returns the smallest token, because only it is below all later grants. If one side had more
   * holders, they are old or new clients, and only that side's counter is above their tokens.
   */
  private ForcedRelease merge(List<ForcedRelease> first, List<ForcedRelease> second) {
    List<ForcedRelease> all = Stream.concat(first.stream(), second.stream()).toList();
    List<ForcedRelease> complete = all;
    if (hasOtherOwners(second, first)) {
      complete = second;
    } else if (hasOtherOwners(first, second)) {
      complete = first;
    }
    boolean isHandedOver = all.stream().anyMatch(ForcedRelease::handedOver);
    return complete.stream()
        .min(Comparator.comparingLong(ForcedRelease::fencingToken))
        .map(
            one -> new ForcedRelease(one.lockName(), one.owner(), one.fencingToken(), isHandedOver))
        .orElse(new ForcedRelease(lock.lockName(), null, 0, false));
  }

  private static boolean hasOtherOwners(List<ForcedRelease> side, List<ForcedRelease> other) {
    return side.stream()
        .anyMatch(one -> other.stream().noneMatch(any -> Objects.equals(any.owner(), one.owner())));
  }
}
