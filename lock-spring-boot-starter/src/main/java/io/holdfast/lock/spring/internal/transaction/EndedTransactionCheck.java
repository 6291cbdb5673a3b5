package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/**
 * Reports a locked method that would write in a transaction that has ended. Spring lets it join
 * that transaction in a {@code @TransactionalEventListener} or an {@code afterCommit} callback.
 * Cannot be loaded without spring-tx.
 */
public final class EndedTransactionCheck {

  private static final Logger LOG = LoggerFactory.getLogger(EndedTransactionCheck.class);

  private EndedTransactionCheck() {}

  /**
   * Checks the call of a method that declares writes, and joins a transaction if there is one.
   *
   * @throws IllegalStateException if the application refuses the call
   */
  public static void run(LockOperation operation, List<String> names, Supplier<Mistakes> found) {
    if (!TransactionRecord.isAfterTheEnd()) {
      return;
    }
    Mistakes mistakes = found.get();
    if (mistakes.search(() -> wouldJoin(operation.transaction().manager().get())).orElse(false)) {
      try {
        mistakes.report(finding(operation, names));
      } catch (IllegalStateException refusal) {
        // Spring may swallow the exception of a callback.
        LOG.error("A call of {} is refused, so its work is not done", operation.method(), refusal);
        throw refusal;
      }
    }
  }

  /** A method with the manager of another database begins a transaction, or joins an open one. */
  private static boolean wouldJoin(@Nullable Object manager) {
    if (!(manager instanceof PlatformTransactionManager own)) {
      return manager == null;
    }
    if (TransactionRecord.findOpen(
            each -> each.begun().hasResource() && each.begun().isJoinedBy(own))
        != null) {
      return false;
    }
    try {
      // With NEVER, the manager only looks for a transaction, and opens no connection.
      own.commit(
          own.getTransaction(
              new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NEVER)));
      return false;
    } catch (IllegalTransactionStateException existing) {
      return true;
    }
  }

  private static Finding finding(LockOperation operation, List<String> names) {
    return new Finding(
            "write-after-commit",
            operation.method().toString(),
            ("%s is called after the end of a transaction, as in a @TransactionalEventListener, and"
                 + " would join that transaction. Its changes would be dropped, or committed only"
                 + " after the release of lock '%s'")
                .formatted(operation.method(), names.get(0)),
            "Make the listener or this method @Async, with @EnableAsync. Or give this method"
                + " @Transactional(propagation = REQUIRES_NEW), which needs a second connection, so"
                + " simultaneous calls can exhaust the pool. If it writes nothing, set readOnly ="
                + " true")
        .ofLocks(names);
  }
}
