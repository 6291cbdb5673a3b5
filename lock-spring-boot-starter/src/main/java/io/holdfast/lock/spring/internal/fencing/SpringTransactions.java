package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import io.holdfast.lock.spring.internal.method.DeclaredTransaction;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The transaction that Spring has bound to this thread. Without spring-tx there is none. */
final class SpringTransactions {

  static final boolean ARE_AVAILABLE = DeclaredTransaction.IS_SUPPORTED;
  static final boolean HAS_MYBATIS =
      ARE_AVAILABLE
          && OptionalClasses.isPresent("org.apache.ibatis.session.SqlSession")
          && OptionalClasses.isPresent("org.mybatis.spring.SqlSessionHolder");

  private SpringTransactions() {}

  static boolean isActive() {
    return ARE_AVAILABLE && TransactionSynchronizationManager.isActualTransactionActive();
  }

  /** Sets whether it counts as read-only, and returns whether it did before. */
  static boolean setReadOnly(boolean readOnly) {
    if (!ARE_AVAILABLE) {
      return false;
    }
    boolean before = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
    TransactionSynchronizationManager.setCurrentTransactionReadOnly(readOnly);
    return before;
  }
}
