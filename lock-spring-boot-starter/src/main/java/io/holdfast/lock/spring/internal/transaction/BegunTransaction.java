package io.holdfast.lock.spring.internal.transaction;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A database transaction that a guarded manager has begun on this thread, and has not cleaned up
 * yet. Spring itself shows only the innermost transaction, and not whether that has ended. Used
 * only by that thread. Cannot be loaded without spring-tx.
 */
final class BegunTransaction {

  /** Has no value without a transaction, so that a pooled thread does not keep the application. */
  private static final ThreadLocal<@Nullable BegunTransaction> INNERMOST = new ThreadLocal<>();

  final TransactionExecution execution;
  private final @Nullable BegunTransaction outer;

  /** What the manager has bound to the thread, and under which key. Null for JTA, for example. */
  private final @Nullable Object resource;

  private final @Nullable Object key;

  private boolean hasEnded;

  private BegunTransaction(TransactionExecution execution, PlatformTransactionManager manager) {
    this.execution = execution;
    this.outer = innermost();
    this.key =
        manager instanceof ResourceTransactionManager local ? local.getResourceFactory() : null;
    this.resource = key == null ? null : TransactionSynchronizationManager.getResource(key);
  }

  static void onBegin(TransactionExecution execution, PlatformTransactionManager manager) {
    INNERMOST.set(new BegunTransaction(execution, manager));
  }

  /** Notes that a commit or a rollback begins, after which the application's callbacks run. */
  static void onEnd(TransactionExecution execution) {
    BegunTransaction found = find(each -> each.execution.equals(execution));
    if (found != null) {
      found.hasEnded = true;
    }
  }

  static void onCompletion(TransactionExecution execution) {
    BegunTransaction found = find(each -> each.execution.equals(execution));
    if (found != null && found.outer != null) {
      INNERMOST.set(found.outer);
    } else if (found != null) {
      INNERMOST.remove();
    }
  }

  /** Returns whether this thread runs the callbacks after a commit or a rollback. */
  static boolean isAfterTheEnd() {
    BegunTransaction last = innermost();
    // The second condition holds in afterCompletion, also if the manager is not guarded.
    return (last != null && last.hasEnded)
        || (TransactionSynchronizationManager.isActualTransactionActive()
            && !TransactionSynchronizationManager.isSynchronizationActive());
  }

  /** Returns the innermost matching transaction that has neither ended nor been suspended. */
  static @Nullable BegunTransaction findOpen(Predicate<BegunTransaction> condition) {
    return find(each -> !each.hasEnded && !each.isSuspended() && condition.test(each));
  }

  /** Returns false if the manager does not show its resource, so that a suspension is not seen. */
  boolean hasResource() {
    return resource != null;
  }

  @SuppressWarnings("ReferenceEquality") // During a suspension, another holder may have the key.
  private boolean isSuspended() {
    return key != null && TransactionSynchronizationManager.getResource(key) != resource;
  }

  private static @Nullable BegunTransaction innermost() {
    return find(any -> true);
  }

  /** Skips completed transactions, because Spring does not report the end of each failed one. */
  private static @Nullable BegunTransaction find(Predicate<BegunTransaction> condition) {
    BegunTransaction each = INNERMOST.get();
    while (each != null && (each.execution.isCompleted() || !condition.test(each))) {
      each = each.outer;
    }
    return each;
  }
}
