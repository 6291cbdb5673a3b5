package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.Lease;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leases that the transactions of a thread have inherited up to one moment. This is an
 * immutable linked list, so that a connection can look at only those leases that were added since
 * its last statement.
 */
final class InheritedLeases {

  private final List<Lease> newest;
  private final @Nullable InheritedLeases earlier;

  InheritedLeases(List<Lease> newest, @Nullable InheritedLeases earlier) {
    this.newest = newest;
    this.earlier = earlier;
  }

  /**
   * Copies the leases that were added after an earlier moment.
   *
   * @param known if it is null, or no earlier state of this list, all leases are copied
   */
  void copyTo(Collection<Lease> target, @Nullable InheritedLeases known) {
    for (InheritedLeases each = this; each != null && each != known; each = each.earlier) {
      target.addAll(each.newest);
    }
  }
}
