package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.SharedLease.Scope;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an active transaction does with a lock that a call acquires. It is decided from declarations
 * alone, before any request:
 *
 * <pre>
 * the call                                    scope of its lease
 * takes a read lock or a permit               TRANSACTION
 * suspends the transaction, as REQUIRES_NEW   CALL
 * is permitted by the application             TRANSACTION
 * is in a transaction that cannot write       TRANSACTION
 * is directly in the transaction of a test    TEST
 * is any other call                           TRANSACTION, unless {@link LockOrder} refuses it
 * </pre>
 */
final class TransactionPolicy {

  private TransactionPolicy() {}

  /**
   * Returns for how long a call inside the active transaction would hold these locks.
   *
   * @throws IllegalStateException if the call is refused
   */
  static Scope of(
      LockOperation operation,
      List<String> names,
      @Nullable CallLease outer,
      ManagedTransactions transactions,
      Mistakes mistakes) {
    if (!operation.isExclusive()) {
      return Scope.TRANSACTION;
    }
    if (operation.transaction().suspends() && !hasBegun(operation, outer, transactions)) {
      return Scope.CALL;
    }
    if (operation.allowInTransaction() || !mistakes.isEnabled() || mistakes.acceptsLocks(names)) {
      return Scope.TRANSACTION;
    }
    WritingTransaction writing = transactions.writing(operation.transaction().joinsToWrite());
    if (writing == null) {
      return transactions.isOfTest() ? Scope.TEST : Scope.TRANSACTION;
    }
    LockOrder.reportCall(operation, names, writing, mistakes);
    return Scope.TRANSACTION;
  }

  /** Returns whether the transaction is the call's own, because its advice is outside the lock. */
  private static boolean hasBegun(
      LockOperation operation, @Nullable CallLease outer, ManagedTransactions transactions) {
    for (CallLease call = outer; call != null; call = call.outer()) {
      if (call.operation().method().equals(operation.method())) {
        return false;
      }
    }
    return transactions.isNewFor(operation.method().toString());
  }
}
