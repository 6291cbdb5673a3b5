package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.Lease;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The code that uses a connection at one moment. This is the only place where the package looks at
 * the calls of the current thread.
 *
 * @param call the innermost fenced call; null if there is none
 * @param listed leases in the order of their names; at first, those of the running calls
 * @param inherited the further leases that a transaction has inherited; null if there are none
 */
record Caller(@Nullable FencedCall call, List<Lease> listed, @Nullable InheritedLeases inherited) {

  static final Caller UNFENCED = new Caller(null, List.of());

  Caller(@Nullable FencedCall call, List<Lease> leases) {
    this(call, leases, null);
  }

  static Caller current() {
    FencedCall call = FencedCalls.current();
    return call == null
        ? UNFENCED
        : new Caller(call, FencedCalls.leases(), FencedCalls.inherited());
  }

  /** Returns the current caller without the leases of calls that have returned. */
  static Caller running() {
    return new Caller(FencedCalls.current(), FencedCalls.leases());
  }

  /** Returns all leases, in the order of their names. Takes time if leases are inherited. */
  List<Lease> leases() {
    return since(UNFENCED).listed;
  }

  /**
   * Returns a caller that lists at least the leases that an earlier caller did not have, and
   * inherits none. The cost does not grow with the leases that both have inherited.
   */
  @SuppressWarnings("ReferenceEquality") // Comparing the elements is the cost that this avoids.
  Caller since(Caller earlier) {
    List<Lease> changed = listed == earlier.listed ? List.of() : listed;
    if (inherited == null) {
      return changed == listed ? this : new Caller(call, changed);
    }
    Set<Lease> added = new LinkedHashSet<>(changed);
    inherited.copyTo(added, earlier.inherited);
    return new Caller(call, added.stream().sorted(Comparator.comparing(Lease::lockName)).toList());
  }

  boolean isFenced() {
    return call != null;
  }

  /** Returns false for a lease whose method has returned, and which a transaction has inherited. */
  boolean isRunning(Lease lease) {
    return FencedCalls.isRunning(lease);
  }

  Caller without(Collection<Lease> others) {
    if (others.isEmpty()) {
      return this;
    }
    Set<Lease> excluded = Set.copyOf(others);
    return new Caller(call, leases().stream().filter(lease -> !excluded.contains(lease)).toList());
  }

  /** Returns whether a transaction manager has begun a transaction for it. */
  boolean isInTransaction() {
    return SpringTransactions.isActive();
  }

  /** Logs what follows "is fenced, but", once for each method. */
  void warn(String problem) {
    if (call != null) {
      call.warn(problem);
    }
  }

  /** Notes that its active transaction has used the leases. */
  void onStatement() {
    if (call != null) {
      FencedCalls.onStatement();
    }
  }

  void onWritesDiscarded(Exception cause) {
    FencedCall.onWritesDiscarded(call, cause);
  }
}
