package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.internal.transaction.TransactionRecord;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The fenced calls that have returned, but whose leases still apply to their caller's transaction.
 * The transaction may write for a call after the call has returned, as JPA does at the commit:
 *
 * <pre>
 * during the call, the transaction         afterwards, the call's leases
 * has executed a statement                 apply until the transaction ends
 * has never been suspended                 apply until the transaction ends
 * was suspended, and executed nothing      no longer apply: the call had its own transaction
 * </pre>
 *
 * <p>Used by the transaction's thread, except that another thread may complete the transaction.
 * Cannot be loaded without spring-tx.
 */
final class InheritedCalls implements TransactionRecord.Part {

  /** The counters of a transaction at the start of a call. */
  record Mark(InheritedCalls calls, long statements, long suspensions) {}

  private final TransactionRecord transaction;
  private final Set<Lease> ownLeases = new HashSet<>();
  private @Nullable FencedCall first;
  // Includes the leases of the suspended transactions.
  private @Nullable InheritedLeases allLeases;
  private volatile boolean hasEnded;

  private InheritedCalls(TransactionRecord transaction) {
    this.transaction = transaction;
    transaction.afterCompletion(status -> hasEnded = true);
  }

  /** Notes the start of a call. A transaction must be active. */
  static Mark mark() {
    TransactionRecord active = TransactionRecord.current();
    InheritedCalls calls = active.part(InheritedCalls.class, () -> new InheritedCalls(active));
    return new Mark(calls, active.statements(), active.suspensions());
  }

  /**
   * Notes the end of a call.
   *
   * @param keepsLock whether a transaction holds its lock from now on
   */
  static void onReturn(Mark start, FencedCall call, boolean keepsLock) {
    TransactionRecord transaction = start.calls().transaction;
    boolean hasExecuted = transaction.statements() > start.statements();
    if (keepsLock && (hasExecuted || transaction.suspensions() == start.suspensions())) {
      start.calls().add(call);
    } else if (!hasExecuted && hasEntities() && !call.suspendsTransaction()) {
      call.warn(
          "runs in a JPA transaction of its caller without executing a statement in it. What it"
              + " changes in the entities of that transaction is not protected: acquire the lock"
              + " before the transaction begins");
    }
  }

  private static boolean hasEntities() {
    return TransactionSynchronizationManager.getResourceMap().values().stream()
        .anyMatch(holder -> holder.getClass().getName().startsWith("org.springframework.orm."));
  }

  private void add(FencedCall call) {
    InheritedCalls newest = find(transaction);
    allLeases = new InheritedLeases(call.leases(), newest == null ? null : newest.allLeases);
    ownLeases.addAll(call.leases());
    if (first == null) {
      first = call;
    }
  }

  /** Returns the first call of the innermost transaction that has inherited any; null if none. */
  static @Nullable FencedCall firstOfThread() {
    InheritedCalls calls = find(TransactionRecord.innermost());
    return calls == null ? null : calls.first;
  }

  /** Returns the leases that the transactions of this thread have inherited; null if none. */
  static @Nullable InheritedLeases leasesOfThread() {
    InheritedCalls calls = find(TransactionRecord.innermost());
    return calls == null ? null : calls.allLeases;
  }

  /** Returns whether a transaction of this thread has inherited the lease. */
  static boolean contains(Lease lease) {
    InheritedCalls calls = find(TransactionRecord.innermost());
    while (calls != null && !calls.ownLeases.contains(lease)) {
      calls = find(calls.transaction.outer());
    }
    return calls != null;
  }

  /** Returns the calls of the first transaction, from this one outwards, that has any. */
  private static @Nullable InheritedCalls find(@Nullable TransactionRecord start) {
    for (TransactionRecord each = start; each != null; each = each.outer()) {
      InheritedCalls calls = each.find(InheritedCalls.class);
      if (calls != null && calls.first != null && !calls.hasEnded) {
        return calls;
      }
    }
    return null;
  }
}
