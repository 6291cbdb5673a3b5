package io.holdfast.lock.spring.internal.transaction;

import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * What a guarded manager has shown of a database transaction at its beginning. Cannot be loaded
 * without spring-tx.
 *
 * @param resource what the manager has bound to the thread under the key. Null for JTA, for example
 */
record BegunTransaction(
    TransactionExecution execution,
    PlatformTransactionManager manager,
    @Nullable Object key,
    @Nullable Object resource) {

  static BegunTransaction of(TransactionExecution execution, PlatformTransactionManager manager) {
    Object key =
        manager instanceof ResourceTransactionManager local ? local.getResourceFactory() : null;
    Object resource = key == null ? null : TransactionSynchronizationManager.getResource(key);
    return new BegunTransaction(execution, manager, key, resource);
  }

  /** Returns whether a method with that manager would join this transaction. */
  boolean isJoinedBy(PlatformTransactionManager other) {
    return manager.equals(other)
        || (key != null
            && other instanceof ResourceTransactionManager local
            && key.equals(local.getResourceFactory()));
  }

  /** Returns false if the manager does not show its resource, so that a suspension is not seen. */
  boolean hasResource() {
    return resource != null;
  }

  /**
   * Returns whether it is known to commit writes. That of a test does not count.
   *
   * @param isWriterJoining whether a method that declares writes is about to join it
   */
  boolean canWrite(boolean isWriterJoining) {
    return hasResource()
        && (isWriterJoining || !execution.isReadOnly())
        && !TestTransactions.is(execution);
  }

  @SuppressWarnings("ReferenceEquality") // During a suspension, another holder may have the key.
  boolean isSuspended() {
    return key != null && TransactionSynchronizationManager.getResource(key) != resource;
  }
}
