package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.Lease;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.SharedLease;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of a {@linkplain DistributedLock#fenced() fenced} method, as its connections see it. */
public final class FencedCall {

  /** The leases of a call and its enclosing calls: in the order of their names, and as a set. */
  private record Running(List<Lease> sorted, Set<Lease> all) {
    static final Running NONE = new Running(List.of(), Set.of());

    /** Returns the same object if nothing is added, so that connections can compare identities. */
    Running with(List<Lease> added) {
      if (all.containsAll(added)) {
        return this;
      }
      List<Lease> joined =
          Stream.concat(added.stream(), sorted.stream())
              .distinct()
              .sorted(Comparator.comparing(Lease::lockName))
              .toList();
      return new Running(joined, Set.copyOf(joined));
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(FencedCall.class);

  private final LockedMethod method;
  private final List<String> lockNames;
  private final boolean suspendsTransaction;
  private final List<Lease> leases = new ArrayList<>(1);
  private final Running running;
  private final boolean isNested;
  private final boolean addsLeases;
  private final Set<String> warned;
  private volatile boolean hasReturned;
  private volatile @Nullable RuntimeException unnoticed;

  /**
   * Creates a running call.
   *
   * @param warned the problems that have been logged for its method
   */
  FencedCall(CallLease call, Set<String> warned) {
    this.method = call.operation().method();
    this.suspendsTransaction = call.operation().transaction().suspends();
    this.lockNames = call.names();
    this.warned = warned;
    for (SharedLease shared : call.leases()) {
      // A call that has joined a multi-lock may need only some of its locks.
      if (call.names().equals(shared.request().names())) {
        leases.addAll(shared.lease().parts());
      } else {
        call.names().stream()
            .filter(shared::has)
            .sorted()
            .distinct()
            .forEach(name -> partOf(shared.lease(), name).ifPresent(leases::add));
      }
    }
    FencedCall outer = innermost(call.outer());
    this.isNested = outer != null;
    Running before = outer == null ? Running.NONE : outer.running;
    this.running = before.with(leases);
    this.addsLeases = running.all().size() > before.all().size();
  }

  /** Holdfast's own parts are in the order of their names, so a large lease is not read in full. */
  private static Optional<Lease> partOf(Lease lease, String name) {
    List<Lease> parts = lease.parts();
    for (int low = 0, high = parts.size() - 1; low <= high; ) {
      int middle = (low + high) >>> 1;
      int order = parts.get(middle).lockName().compareTo(name);
      if (order == 0) {
        return Optional.of(parts.get(middle));
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle - 1;
    }
    return parts.stream().filter(part -> part.lockName().equals(name)).findFirst();
  }

  /** Returns the innermost fenced call among a call and its enclosing calls; null if none is. */
  static @Nullable FencedCall innermost(@Nullable CallLease call) {
    for (CallLease each = call; each != null; each = each.outer()) {
      FencedCall fenced = each.find(FencedCall.class);
      if (fenced != null) {
        return fenced;
      }
    }
    return null;
  }

  /** Returns whether another fenced call encloses this call. */
  boolean isNested() {
    return isNested;
  }

  /** Returns whether this call has a lease that no enclosing fenced call has. */
  boolean addsLeases() {
    return addsLeases;
  }

  /** Returns the leases of this call and its enclosing calls, in the order of their names. */
  List<Lease> runningLeases() {
    return running.sorted();
  }

  /** Returns whether this call or an enclosing call has the lease. */
  boolean isRunning(Lease lease) {
    return running.all().contains(lease);
  }

  LockedMethod method() {
    return method;
  }

  List<String> lockNames() {
    return lockNames;
  }

  /** Returns whether all of the method's code runs outside its caller's transaction. */
  boolean suspendsTransaction() {
    return suspendsTransaction;
  }

  /** Returns the leases of its single locks. */
  List<Lease> leases() {
    return leases;
  }

  /**
   * Logs a warning, once for each method.
   *
   * @param problem what follows "is fenced, but"
   */
  void warn(String problem) {
    if (warned.add(problem)) {
      method.warnOfFencing(problem);
    }
  }

  /**
   * Lets the call fail when it returns, because writes without a commit of their own were rolled
   * back, such as those of an {@code afterCommit} callback. If it has returned, logs the failure.
   *
   * @param call null if the thread has none
   * @param cause why they were not committed
   */
  static void onWritesDiscarded(@Nullable FencedCall call, Exception cause) {
    String message = "Writes of a fenced call that had no commit of their own were rolled back";
    if (call == null || call.hasReturned) {
      LOG.warn(message, cause);
    } else {
      call.unnoticed =
          cause instanceof StaleFencingTokenException stale
              ? stale
              : new IllegalStateException(message, cause);
    }
  }

  /** Throws the failure of a commit that the method has not noticed, if there was one. */
  void requireCommitted() {
    RuntimeException failure = unnoticed;
    if (failure != null) {
      throw failure;
    }
  }

  void onReturn() {
    hasReturned = true;
  }
}
