package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.transaction.JoinedMethods.Joined;
import java.util.List;
import java.util.Map;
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
    WritingTransaction shown = innermost(isWriterJoining);
    return shown == null ? hidden(isWriterJoining) : shown;
  }

  /** Finds one behind the transaction of another manager, such as Kafka's, which leaves it open. */
  private static @Nullable WritingTransaction hidden(boolean isWriterJoining) {
    if (!isWriterJoining && TransactionRecord.isAfterTheEnd()) {
      return null;
    }
    TransactionRecord open =
        TransactionRecord.findOpen(each -> each.begun().canWrite(isWriterJoining));
    return open == null
        ? null
        : new WritingTransaction(
            CallStack.asMethod(open.begun().execution().getTransactionName()), true);
  }

  /**
   * Recognizes Spring Batch's default manager, which is no bean and so has no guard. It binds
   * itself to the thread as a key.
   */
  private static boolean isOnlyResourceless() {
    Map<Object, Object> resources = TransactionSynchronizationManager.getResourceMap();
    return resources.keySet().stream().anyMatch(CommitGuard::isManagerWithoutDatabase)
        && TransactionRecord.findOpen(any -> true) == null
        && resources.values().stream()
            .noneMatch(holder -> Boolean.TRUE.equals(Getters.get(holder, "isTransactionActive")));
  }

  private static @Nullable WritingTransaction innermost(boolean isWriterJoining) {
    if (!TransactionRecord.isOpenInDatabase() || isOnlyResourceless()) {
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
