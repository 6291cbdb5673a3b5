package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.LockRequest;
import io.holdfast.lock.spring.internal.call.SharedLease.Scope;
import io.holdfast.lock.spring.internal.call.Transactions;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Transactions that Spring manages, with the declarations that {@link TransactionPolicy} reads. */
public interface ManagedTransactions extends Transactions {

  /**
   * Returns whether a method that declares {@code REQUIRES_NEW} may have begun the active
   * transaction.
   *
   * @param method its class and name, which its overloads share
   */
  boolean isNewFor(String method);

  /**
   * Returns the active transaction if it can still write to a database, and otherwise null.
   *
   * @param isWriterJoining whether a method that declares writes is about to join it
   */
  @Nullable WritingTransaction writing(boolean isWriterJoining);

  /** Returns whether the active transaction is that of a {@code @Transactional} test. */
  default boolean isOfTest() {
    return false;
  }

  @Override
  default Scope admit(LockRequest request, @Nullable CallLease outer, Mistakes mistakes) {
    return TransactionPolicy.of(request.operation(), request.names(), outer, this, mistakes);
  }

  /**
   * Returns the transactions of the current thread at each call. Without spring-tx there are none.
   */
  static Transactions ofThreads() {
    return OptionalClasses.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager")
        ? new ThreadTransactions()
        : new Inactive(List.of());
  }
}
