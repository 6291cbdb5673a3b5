package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.transaction.JoinedMethods.Joined;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A transaction that is still to commit, and whose declarations let it write to a database.
 *
 * @param owner the method that has begun it; null if that is unknown
 * @param isCertain false if only a template within a test shows it, which may be read-only
 */
public record WritingTransaction(@Nullable String owner, boolean isCertain) {

  /**
   * Returns that of this thread; null if it has none. Needs spring-tx.
   *
   * <p>A read-only transaction counts if a method that declares writes has joined it, because some
   * drivers commit those writes.
   *
   * @param isWriterJoining whether such a method is about to join
   */
  public static @Nullable WritingTransaction ofThread(boolean isWriterJoining) {
    if (!TransactionRecord.isOpenInDatabase()) {
      return null;
    }
    if (TestTransactions.isCurrent()) {
      return withoutTheTest(isWriterJoining);
    }
    boolean writes =
        !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
            || isWriterJoining
            || JoinedMethods.ofThread().stream().anyMatch(Joined::declaresWrites);
    return writes ? new WritingTransaction(CallStack.transactionOwner(), true) : null;
  }

  /** Returns the transaction that the thread would have in production. */
  private static @Nullable WritingTransaction withoutTheTest(boolean isWriterJoining) {
    List<Joined> joined = JoinedMethods.ofThread();
    if (joined.isEmpty()) {
      String owner = CallStack.templateCaller();
      return owner == null ? null : new WritingTransaction(owner, false);
    }
    return isWriterJoining || joined.stream().anyMatch(Joined::declaresWrites)
        ? new WritingTransaction(joined.get(0).name(), true)
        : null;
  }
}
