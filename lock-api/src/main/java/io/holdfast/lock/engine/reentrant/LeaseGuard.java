package io.holdfast.lock.engine.reentrant;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.ManagedLease;
import io.holdfast.lock.engine.runtime.CallerListener;
import io.holdfast.lock.engine.runtime.ValidLeases;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the commits of a thread that relies on a lost lease. A lease does not belong to a thread,
 * so the way in which the thread holds it decides for how long that is assumed:
 *
 * <pre>
 * the thread holds the lease    its commits are refused
 * in withLease                  until the action has ended
 * by a reentrant lock           until it unlocks, or has seen the loss and may skip the unlock;
 *                               once, if only an inner call has seen the loss
 * by asLock()                   never
 * as a bare lease               once, unless it is closed or another thread has used it
 * </pre>
 *
 * <p>Outside {@code withLease}, a fixed lease may have been left to expire, and the thread may
 * already serve other requests. So it guards only the next writing transaction, with those within
 * it, and only if the lease was still valid when that transaction began.
 */
public final class LeaseGuard implements CallerListener.Guard {

  /** How a thread relies on a lease, from weak to strong. */
  enum Reliance {
    NONE,
    /** The lease is fixed, and may have been left to expire. */
    UNCERTAIN,
    /** An inner call has seen the loss. Its answer may also stand for the enclosing calls. */
    LIKELY,
    CERTAIN
  }

  private final HoldCounts holds;

  /** Weak, because a lease that is dropped without a release is detected by its collection. */
  private final List<WeakReference<LeaseHandle>> parts = new ArrayList<>(1);

  /** Whether the transaction that a fixed lease guards is over; null until it has begun. */
  private @Nullable BooleanSupplier isNextOver;

  private boolean hasRefused;

  /** Creates the guard of a lease that this thread has just acquired. */
  public LeaseGuard(Lease lease, HoldCounts holds) {
    this.holds = holds;
    for (Lease part : lease.parts()) {
      LeaseHandle handle = (LeaseHandle) part;
      handle.bind();
      parts.add(new WeakReference<>(handle));
    }
  }

  /** Begins with the last part, which is released last, because each release causes a call. */
  @Override
  public boolean hasEnded() {
    for (int i = parts.size() - 1; i >= 0; i--) {
      LeaseHandle part = parts.get(i).get();
      if (part != null && mayRefuse(part)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void onBegin(BooleanSupplier isCompleted) {
    if (isNextOver == null) {
      isNextOver = reachable().stream().anyMatch(LeaseGuard::isLost) ? () -> true : isCompleted;
    }
  }

  @Override
  public void beforeCommit() {
    List<LeaseHandle> all = reachable();
    LeaseHandle lost =
        all.stream().filter(part -> isLost(part) && mayRefuse(part)).findFirst().orElse(null);
    if (isNextOver == null) {
      isNextOver = () -> true; // The lease was acquired within this transaction.
    }
    LossReason reason = lost == null ? null : lost.managedLease().lossReason();
    if (lost != null && reason != null) {
      hasRefused = true;
      all.forEach(LeaseHandle::unbind);
      throw lost.managedLease().lossException(reason);
    }
  }

  @Override
  public void addTo(ValidLeases leases) {
    reachable().forEach(part -> part.managedLease().addTo(leases));
  }

  private List<LeaseHandle> reachable() {
    List<LeaseHandle> all = new ArrayList<>(parts.size());
    for (WeakReference<LeaseHandle> reference : parts) {
      LeaseHandle part = reference.get();
      if (part != null) {
        all.add(part);
      }
    }
    return all;
  }

  private static boolean isLost(LeaseHandle part) {
    return part.managedLease().state() == LeaseState.LOST;
  }

  private boolean mayRefuse(LeaseHandle part) {
    ManagedLease lease = part.managedLease();
    return lease.state() != LeaseState.RELEASED
        && switch (relianceOn(part)) {
          case NONE -> false;
          case UNCERTAIN ->
              isNextOver == null
                  ? lease.lossReason() != LossReason.EXPIRED
                  : !isNextOver.getAsBoolean();
          case LIKELY -> !hasRefused;
          case CERTAIN -> true;
        };
  }

  private Reliance relianceOn(LeaseHandle part) {
    if (part.isBoundToCurrentThread()) {
      return part.managedLease().isFixed() ? Reliance.UNCERTAIN : Reliance.CERTAIN;
    }
    return holds.relianceOn(part);
  }
}
