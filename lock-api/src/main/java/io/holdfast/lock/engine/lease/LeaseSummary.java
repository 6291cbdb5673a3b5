package io.holdfast.lock.engine.lease;

import io.holdfast.lock.LeaseState;
import io.holdfast.lock.engine.runtime.Engine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The state of the parts of a multi-lock while all of them are valid, in constant time.
 * Thread-safe.
 *
 * <p>A reading of all parts leaves a {@link Watch} at the lock of each, which outdates the reading
 * when that part changes. An expiry is no event, so each check still compares the clock with the
 * earliest deadline.
 */
public final class LeaseSummary {

  /** What all parts had in common, after that number of changes. */
  private record Reading(int changes, boolean isAtRisk, long deadline) {}

  /** What a reading has seen of one part. Guarded by the monitor of its lock. */
  record Watch(AtomicInteger changes, ManagedLease lease, boolean isAtRisk, long deadline) {

    boolean isOutdated() {
      return lease.grant().schedule.isAtRisk() != isAtRisk || lease.deadline() != deadline;
    }
  }

  private final Engine engine;
  private final List<LeaseHandle> parts;
  private final AtomicInteger changes = new AtomicInteger();
  private volatile @Nullable Reading last;

  /** Whether a part may still count as owned by the thread that has acquired it. */
  private volatile boolean mayBeBound = true;

  public LeaseSummary(Engine engine, List<LeaseHandle> parts) {
    this.engine = engine;
    this.parts = parts;
  }

  /** Returns the worst state of the parts, or null if one of them may have ended. */
  public @Nullable LeaseState liveState() {
    Reading reading = current();
    if (reading == null || engine.now() - reading.deadline >= 0) {
      return null;
    }
    return reading.isAtRisk ? LeaseState.AT_RISK : LeaseState.HELD;
  }

  /** Returns the shortest validity of the parts, or null if one of them may have ended. */
  public @Nullable Duration liveValidity() {
    Reading reading = current();
    long nanos = reading == null ? 0 : reading.deadline - engine.now();
    return nanos > 0 ? Duration.ofNanos(nanos) : null;
  }

  /** Notes that the current thread uses all parts, as a call of each of them would. */
  public void onUse() {
    int thread = OwnerThread.idOf(Thread.currentThread());
    if (mayBeBound && parts.get(0).managedLease().holderId() != thread) {
      boolean isAnyBound = false;
      for (LeaseHandle part : parts) {
        isAnyBound |= part.used().isBound;
      }
      mayBeBound = isAnyBound;
    }
  }

  private @Nullable Reading current() {
    onUse();
    Reading reading = last;
    return reading != null && reading.changes == changes.get() ? reading : read();
  }

  private @Nullable Reading read() {
    int before = changes.get();
    boolean isAtRisk = false;
    long deadline = 0;
    for (LeaseHandle part : parts) {
      Watch seen = part.managedLease().watch(changes);
      if (seen == null) {
        return null;
      }
      isAtRisk |= seen.isAtRisk;
      deadline = part == parts.get(0) || seen.deadline - deadline < 0 ? seen.deadline : deadline;
    }
    Reading reading = new Reading(before, isAtRisk, deadline);
    last = reading;
    return reading;
  }
}
