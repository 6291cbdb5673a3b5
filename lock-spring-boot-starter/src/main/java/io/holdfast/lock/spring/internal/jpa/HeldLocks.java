package io.holdfast.lock.spring.internal.jpa;

import io.holdfast.lock.Lease;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.ManagedLease;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The locks of a session or thread. Each has a holder, which is an annotated call or the state of a
 * lease. Not thread-safe.
 */
final class HeldLocks {

  /** Weak, because a pooled thread must not keep a lease that is left to expire. */
  private final Set<Object> holders = Collections.newSetFromMap(new WeakHashMap<>());

  /**
   * Returns a holder for each part of a lease. The lease itself does not serve: reading its state
   * counts as the application's use, and a reference to it would hide a leak.
   */
  static List<Object> holdersOf(Lease lease) {
    return lease.parts().stream().<Object>map(part -> ((LeaseHandle) part).managedLease()).toList();
  }

  void add(List<Object> added) {
    holders.addAll(added);
  }

  /** Returns whether this was the last holder. */
  boolean remove(Object holder) {
    return holders.remove(holder) && isEmpty();
  }

  /** Also notices the leases that have expired, or that another thread has released. */
  boolean isEmpty() {
    for (Iterator<Object> each = holders.iterator(); each.hasNext(); each.remove()) {
      if (!(each.next() instanceof ManagedLease lease) || lease.state().isLive()) {
        return false;
      }
    }
    return true;
  }
}
