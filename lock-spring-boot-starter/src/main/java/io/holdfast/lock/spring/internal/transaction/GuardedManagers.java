package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.method.DeclaredTransaction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the transaction managers of an application, and adds the {@link CommitGuard} to them. Does
 * nothing without spring-tx.
 *
 * <p>Spring does not show which manager runs a transaction. So a manager that is no bean is found
 * only if a template bean, an interceptor bean, or a field of a bean with locked methods refers to
 * it.
 */
public final class GuardedManagers {

  private GuardedManagers() {}

  /** Guards a bean if it is a transaction manager, or a template or interceptor that has one. */
  public static void add(@Nullable Object bean) {
    if (bean != null && DeclaredTransaction.IS_SUPPORTED) {
      CommitGuard.addTo(bean);
    }
  }

  /** Guards the managers and templates in the fields of an initialized bean with locked methods. */
  public static void addFieldsOf(Object bean) {
    if (DeclaredTransaction.IS_SUPPORTED) {
      CommitGuard.addFieldsOf(bean);
    }
  }
}
