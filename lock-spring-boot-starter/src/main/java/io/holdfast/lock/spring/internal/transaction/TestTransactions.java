package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Recognizes the transaction that Spring begins around a {@code @Transactional} test. */
public final class TestTransactions {

  /**
   * Not public. {@code TestTransaction} is, but cannot tell this transaction from one within it.
   */
  private static final @Nullable Class<?> HOLDER =
      OptionalClasses.find("org.springframework.test.context.transaction.TransactionContextHolder");

  private TestTransactions() {}

  /** Returns whether the active transaction is a test's own, which production does not have. */
  public static boolean isCurrent() {
    TransactionExecution test = ofTest();
    return test != null
        && test.getTransactionName()
            .equals(TransactionSynchronizationManager.getCurrentTransactionName());
  }

  static boolean is(TransactionExecution transaction) {
    return transaction.equals(ofTest());
  }

  private static @Nullable TransactionExecution ofTest() {
    Object test = HOLDER == null ? null : Getters.getStatic(HOLDER, "getCurrentTransactionContext");
    return Getters.get(test, "getTransactionStatus") instanceof TransactionExecution status
        ? status
        : null;
  }
}
