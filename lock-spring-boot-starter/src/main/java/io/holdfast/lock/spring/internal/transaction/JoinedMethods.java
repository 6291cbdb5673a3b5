package io.holdfast.lock.spring.internal.transaction;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Finds the running {@code @Transactional} methods that have joined the transaction of this thread.
 * Spring shows them only to subclasses of its aspect.
 */
public final class JoinedMethods extends TransactionAspectSupport {

  /**
   * A method that would begin a transaction if its caller had none.
   *
   * @param name its class and name
   */
  public record Joined(String name, boolean declaresWrites) {}

  private JoinedMethods() {}

  /** Returns the methods, the outermost first. */
  public static List<Joined> ofThread() {
    List<Joined> found = new ArrayList<>();
    for (TransactionInfo each = currentTransactionInfo(); each != null; each = outer(each)) {
      TransactionStatus status = each.getTransactionStatus();
      TransactionAttribute declared = each.getTransactionAttribute();
      String name = each.getJoinpointIdentification();
      if (status != null && status.isNewTransaction()) {
        // Otherwise a template has suspended the transaction of these methods.
        boolean isOwner =
            name.equals(TransactionSynchronizationManager.getCurrentTransactionName());
        return isOwner ? found : List.of();
      }
      if (declared != null
          && declared.getPropagationBehavior() != TransactionDefinition.PROPAGATION_SUPPORTS) {
        found.add(0, new Joined(name, !declared.isReadOnly()));
      }
    }
    return found;
  }

  /** Returns whether the innermost running transactional method declares {@code REQUIRES_NEW}. */
  public static boolean isInnermostRequiringNew() {
    TransactionInfo innermost = currentTransactionInfo();
    TransactionAttribute declared = innermost == null ? null : innermost.getTransactionAttribute();
    return declared != null
        && declared.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW;
  }

  private static @Nullable TransactionInfo outer(TransactionInfo inner) {
    return Getters.field(inner, "oldTransactionInfo") instanceof TransactionInfo outer
        ? outer
        : null;
  }
}
