package io.holdfast.lock.engine.reentrant;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.multi.MultiLease;
import io.holdfast.lock.engine.reentrant.LeaseGuard.Reliance;
import io.holdfast.lock.engine.reentrant.LossAwareness.Sightings;
import io.holdfast.lock.engine.reentrant.LossAwareness.State;
import io.holdfast.lock.engine.reentrant.OwnableLock.Part;
import io.holdfast.lock.engine.runtime.Engine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A lock that a thread has locked and not unlocked yet: its leases, its hold count, and the lease
 * times that the calls have asked for. Only that thread changes it. Its size does not depend on the
 * count, because a leader may call {@code tryLock()} for each message and never unlock.
 */
public final class Hold {

  /** The lease of a single lock. Several holds of one thread can share it. */
  static final class PartLease {
    // A downgrade replaces both.
    Part part;
    volatile LeaseHandle lease;

    final Sightings sightings = new Sightings();

    PartLease(Part part, LeaseHandle lease) {
      this.part = part;
      this.lease = lease;
    }

    /** Returns the state, which does not count as seen by the thread. */
    LeaseState state() {
      return lease.managedLease().state();
    }

    boolean isHeld() {
      return state().isLive();
    }

    /** Returns whether only the release has found that the lease was lost. */
    boolean isLostAtRelease() {
      return state() == LeaseState.RELEASED && lease.managedLease().lossReason() != null;
    }

    /** Returns the exception for the loss of the lease, or null if it was not lost. */
    @Nullable LeaseLostException loss() {
      LossReason reason = lease.managedLease().lossReason();
      return reason == null ? null : lease.managedLease().lossException(reason);
    }
  }

  final OwnableLock lock;
  final List<Part> parts;
  final List<PartLease> leases;

  /** False for the hold of an action that runs with a lease. */
  final boolean isView;

  /** Whether a view has locked it whose {@code unlock()} throws after a loss. */
  boolean isStrict;

  final LossAwareness awareness = new LossAwareness();

  /** The position of each name in the parts, and in the leases. */
  private final Map<String, Integer> positions;

  /** Null unless it is the view of a multi-lock. */
  private final @Nullable MultiLease multiLease;

  /** Where {@link #hasEnded} has last found a valid lease. Only a hint, for any thread. */
  private volatile int lastHeld;

  private long count;
  private long until;

  // The options of the outermost call that has asked for a renewed lease, and the count before it.
  private @Nullable LockOptions renewal;
  private long countBeforeRenewal;

  /** Creates a hold whose count is zero. */
  Hold(Engine engine, OwnableLock lock, boolean isView, List<PartLease> leases) {
    this.lock = lock;
    this.parts = lock.parts();
    this.isView = isView;
    this.leases = leases;
    this.until = engine.now();
    this.positions = parts.size() == 1 ? Map.of(parts.get(0).name(), 0) : positionsOf(parts);
    this.multiLease = isView && leases.size() > 1 ? new MultiLease(engine, handles()) : null;
  }

  private static Map<String, Integer> positionsOf(List<Part> parts) {
    Map<String, Integer> positions = new HashMap<>();
    parts.forEach(part -> positions.put(part.name(), positions.size()));
    return positions;
  }

  /** Returns the part that the thread has locked under one of the hold's names. */
  Part part(String name) {
    return parts.get(Objects.requireNonNull(positions.get(name)));
  }

  /** Returns the lease for one of the hold's names. */
  PartLease lease(String name) {
    return leases.get(Objects.requireNonNull(positions.get(name)));
  }

  /** Counts a call that locks with these options. */
  void enter(LockOptions options, long now) {
    if (!options.isRenewed()) {
      until = now + Math.max(until - now, options.leaseTime().toNanos());
    } else if (renewal == null) {
      renewal = options;
      countBeforeRenewal = count;
    }
    count++;
  }

  /** Ends the innermost call. Its fixed lease time still counts, as no call shortens a lease. */
  void exit() {
    if (--count == countBeforeRenewal) {
      renewal = null;
    }
  }

  int count() {
    return (int) Math.min(count, Integer.MAX_VALUE);
  }

  /**
   * Returns the options of a call that needs its lease renewed, or null. After a known loss no view
   * does, because the other parts of a multi-lock would be renewed forever without an unlock.
   */
  @Nullable LockOptions renewal() {
    return isView && isLossKnown() ? null : renewal;
  }

  /** Returns when the last fixed lease time of its calls ends. */
  long until() {
    return until;
  }

  /** Notes that the thread locks again after the loss. Returns whether that attempt has to fail. */
  boolean lockAgain() {
    return awareness.onLockAgain(
        count, renewal != null, leases.stream().map(part -> part.sightings).toList());
  }

  /** Returns whether the thread has seen the loss, so that it may skip {@code unlock()} calls. */
  boolean isLossKnown() {
    return awareness.state(count) != State.UNAWARE;
  }

  /** Returns how the thread's commits rely on the hold. */
  Reliance reliance() {
    if (!isView) {
      return Reliance.CERTAIN;
    }
    if (!isStrict || !awareness.hasUnawareCall(count)) {
      return Reliance.NONE;
    }
    if (renewal == null) {
      return Reliance.UNCERTAIN;
    }
    return isLossKnown() ? Reliance.LIKELY : Reliance.CERTAIN;
  }

  /** Returns whether no {@code unlock()} can be expected any more. */
  boolean isLeft() {
    return awareness.state(count) == State.LEFT;
  }

  /** Returns whether all its leases are valid. */
  boolean isHeld() {
    return (multiLease != null && multiLease.isSurelyLive())
        || leases.stream().allMatch(PartLease::isHeld);
  }

  /** Returns whether none of its leases is valid. Called at the end of each of them. */
  boolean hasEnded() {
    int start = lastHeld;
    for (int i = 0; i < leases.size(); i++) {
      int position = (start + i) % leases.size();
      if (leases.get(position).isHeld()) {
        lastHeld = position;
        return false;
      }
    }
    return true;
  }

  /** Returns the lease of a view. */
  Lease asLease() {
    return multiLease == null ? leases.get(0).lease : multiLease;
  }

  private List<LeaseHandle> handles() {
    return leases.stream().map(part -> part.lease).toList();
  }
}
