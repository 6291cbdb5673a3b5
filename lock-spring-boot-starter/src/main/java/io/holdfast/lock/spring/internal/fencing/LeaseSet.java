package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Leases in the order of their names, which is the order in which their rows must be locked. Not
 * thread-safe.
 */
final class LeaseSet {

  private final Map<String, List<Lease>> byName = new TreeMap<>();

  boolean isEmpty() {
    return byName.isEmpty();
  }

  boolean contains(Lease lease) {
    return byName.getOrDefault(lease.lockName(), List.of()).contains(lease);
  }

  void add(Lease lease) {
    if (!contains(lease)) {
      byName.computeIfAbsent(lease.lockName(), any -> new ArrayList<>(1)).add(lease);
    }
  }

  /** Returns the other leases that have the name of this lease. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  List<Lease> othersOfName(Lease lease) {
    return byName.getOrDefault(lease.lockName(), List.of()).stream()
        .filter(other -> other != lease)
        .toList();
  }

  /** Adds a lease, and removes the other leases that have its name. */
  void replace(Lease lease) {
    byName.remove(lease.lockName());
    add(lease);
  }

  List<Lease> toList() {
    return byName.values().stream().flatMap(List::stream).toList();
  }

  void clear() {
    byName.clear();
  }
}
