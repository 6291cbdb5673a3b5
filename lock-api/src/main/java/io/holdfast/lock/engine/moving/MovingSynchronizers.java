package io.holdfast.lock.engine.moving;

import io.holdfast.lock.Leader;
import io.holdfast.lock.LockType;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.JobOrder;
import io.holdfast.lock.spi.JobReply;
import io.holdfast.lock.spi.JobUpdate;
import io.holdfast.lock.spi.LatchKey;
import io.holdfast.lock.spi.LatchReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.PermitCount;
import io.holdfast.lock.spi.SynchronizerBackend;
import io.holdfast.lock.spi.TimeSource.Cancellable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations of a {@link MovingBackend} for other locks than mutexes. One side has seen every
 * client, so the reply that is further on counts.
 */
record MovingSynchronizers(Sides sides, MovingAcquisitions acquisitions, MovingJobRecords records)
    implements SynchronizerBackend {

  /** An election needs only one side that has elections. On the other side it is a mutex. */
  @Override
  public boolean supports(LockType type) {
    return type == LockType.ELECTION
        ? sides.stream().anyMatch(Side::hasElections)
        : sides.stream().allMatch(side -> side.synchronizers().supports(type));
  }

  @Override
  public boolean supportsCapacityChange() {
    return sides.stream().allMatch(side -> side.synchronizers().supportsCapacityChange());
  }

  @Override
  public int maxCapacity() {
    return sides.stream().mapToInt(side -> side.synchronizers().maxCapacity()).min().orElseThrow();
  }

  @Override
  public CompletionStage<AcquireReply> exchange(LeaseKey held, LeaseKey replacement) {
    return acquisitions.exchange(held, replacement);
  }

  @Override
  public CompletionStage<PermitCount> permits(String lockName, int capacity) {
    return sides.both(
        side -> side.synchronizers().permits(lockName, capacity), MovingSynchronizers::fewerFree);
  }

  @Override
  public CompletionStage<PermitCount> changeCapacity(String lockName, int capacity) {
    return sides.both(
        side -> side.synchronizers().changeCapacity(lockName, capacity),
        MovingSynchronizers::fewerFree);
  }

  private static PermitCount fewerFree(PermitCount first, PermitCount second) {
    return first.capacity() - first.held() < second.capacity() - second.held() ? first : second;
  }

  @Override
  public CompletionStage<LatchReply> countDown(LatchKey latch, String party) {
    return sides.both(
        side -> side.synchronizers().countDown(latch, party),
        (first, second) -> furtherOn(latch, first, second));
  }

  @Override
  public CompletionStage<LatchReply> latch(LatchKey latch, Duration watchFor) {
    return sides.both(
        side -> side.synchronizers().latch(latch, watchFor),
        (first, second) -> furtherOn(latch, first, second));
  }

  /** A latch with another count comes first, so that the engine reports the mistake. */
  private static LatchReply furtherOn(LatchKey latch, LatchReply first, LatchReply second) {
    if (first.count() != second.count()) {
      return first.count() == latch.count() ? second : first;
    }
    return first.missing() < second.missing() ? first : second;
  }

  @Override
  public CompletionStage<Optional<Leader>> leader(String electionName, Duration watchFor) {
    return sides.both(side -> leader(side, electionName, watchFor), MovingSynchronizers::merge);
  }

  /** The mutex of a quorum has an owner, but no term. */
  private static CompletionStage<Optional<Leader>> leader(
      Side side, String electionName, Duration watchFor) {
    return side.hasElections()
        ? side.synchronizers().leader(electionName, watchFor)
        : side.backend()
            .inspect(electionName)
            .thenApply(mutex -> Optional.ofNullable(mutex.owner()).map(one -> new Leader(one, 0)));
  }

  /** The term of a moving leader is the greater of its two fencing tokens. */
  private static Optional<Leader> merge(Optional<Leader> first, Optional<Leader> second) {
    if (first.isEmpty() || second.isEmpty()) {
      return second.or(() -> first);
    }
    boolean isSameOwner = first.get().owner().equals(second.get().owner());
    return isSameOwner && first.get().term() > second.get().term() ? first : second;
  }

  @Override
  public Cancellable watch(LockType type, String name, Runnable listener) {
    List<Cancellable> subscriptions =
        sides.stream()
            .map(Side::synchronizers)
            .filter(side -> side.supports(type))
            .map(side -> side.watch(type, name, listener))
            .toList();
    return () -> subscriptions.forEach(Cancellable::cancel);
  }

  @Override
  public CompletionStage<JobReply> job(String name, @Nullable JobUpdate update, JobOrder order) {
    return records.send(name, update, order);
  }
}
