package io.holdfast.lock.engine.lease;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.internal.Durations;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The steps of {@link io.holdfast.lock.DistributedLock#tryHoldFor}: a lease is acquired, and ended
 * at once without a release, so that only the backend has the lock.
 *
 * <p>If the time of the hold can be a lease time, the acquisition sets it. Otherwise a {@link
 * DelayedRelease} does.
 */
public final class ExpiringHold {

  private final Engine engine;
  private final Duration time;
  private final boolean isLeaseTime;

  /**
   * Creates a hold that has not been acquired yet.
   *
   * @throws IllegalArgumentException if the time is out of range
   */
  public ExpiringHold(Engine engine, Duration time) {
    DelayedRelease.requireDelay("time", time);
    this.engine = engine;
    this.time = time;
    this.isLeaseTime = firstLeaseTime(time, /* fallback= */ Duration.ZERO).equals(time);
  }

  /** Returns the options with which to acquire the lease. */
  public LockOptions options(LockOptions ofLock) {
    return ofLock.toBuilder()
        .fixedLease(isLeaseTime ? time : interimTime(ofLock))
        .interruptOnLoss(false)
        .build();
  }

  /** Returns a lease time for two requests. A crash between them blocks others for that time. */
  private Duration interimTime(LockOptions ofLock) {
    return firstLeaseTime(Duration.ofNanos(engine.replyLimitNanos()), ofLock.leaseTime());
  }

  private Duration firstLeaseTime(Duration wanted, Duration fallback) {
    return TimedLease.accepts(engine, wanted)
        ? TimedLease.firstLeaseTime(wanted, fallback)
        : fallback;
  }

  /**
   * Ends a lease that was acquired with these options, and leaves its lock to expire.
   *
   * @throws LockUnavailableException if that was not confirmed; then the lock is released
   */
  public void replace(Lease lease) {
    List<LeaseHandle> parts = lease.parts().stream().map(LeaseHandle.class::cast).toList();
    CompletionStage<ReleaseResult> all = CompletableFuture.completedStage(ReleaseResult.RELEASED);
    for (LeaseHandle part : parts) {
      all =
          all.thenCombine(
              isLeaseTime ? part.endWithoutRelease() : part.beginReleaseAfter(time),
              (before, next) -> before == ReleaseResult.RELEASED ? next : before);
    }
    if (engine.cleanup.await(all) != ReleaseResult.RELEASED) {
      parts.forEach(part -> engine.cleanup.release(part.managedLease().grant().releaseKey()));
      throw new LockUnavailableException(
          lease.lockName(),
          engine.backend.description(),
          BackendException.transientFailure(
              "the hold for " + Durations.rounded(time) + " was not confirmed", null));
    }
  }
}
