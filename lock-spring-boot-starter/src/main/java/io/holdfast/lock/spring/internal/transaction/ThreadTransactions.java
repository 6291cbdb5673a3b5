package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.LockRequest;
import io.holdfast.lock.spring.internal.call.SharedLease;
import io.holdfast.lock.spring.internal.call.SharedLease.Scope;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.method.DeclaredTransaction;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The transactions that Spring binds to threads. */
final class ThreadTransactions implements ManagedTransactions {

  @Override
  public boolean isActive() {
    return TransactionRecord.isActive();
  }

  @Override
  public boolean mayBeOpen() {
    return isActive() || TransactionRecord.findOpen(each -> each.begun().hasResource()) != null;
  }

  @Override
  public Scope admit(LockRequest request, @Nullable CallLease outer, Mistakes mistakes) {
    Scope scope = ManagedTransactions.super.admit(request, outer, mistakes);
    return isActive() || hiddenFor(request.operation()) != null ? scope : Scope.CALL;
  }

  @Override
  public boolean isNewFor(String method) {
    return method.equals(TransactionSynchronizationManager.getCurrentTransactionName())
        && JoinedMethods.isInnermostRequiringNew();
  }

  @Override
  public @Nullable WritingTransaction writing(boolean isWriterJoining) {
    return WritingTransaction.ofThread(isWriterJoining);
  }

  @Override
  public boolean isOfTest() {
    return TestTransactions.isCurrent();
  }

  @Override
  public void keep(SharedLease lease) {
    TransactionRecord hidden = hiddenFor(lease.request().operation());
    if (hidden != null) {
      KeptLeases.keep(hidden, lease);
    } else if (isActive()) {
      KeptLeases.keep(TransactionRecord.current(), lease);
    }
  }

  /** Returns the hidden transaction that commits the writes of a method; null if there is none. */
  private static @Nullable TransactionRecord hiddenFor(LockOperation operation) {
    DeclaredTransaction declared = operation.transaction();
    return TransactionRecord.findOpen(each ->
        each.isHidden()
            && operation.isExclusive()
            && each.begun().canWrite(/* isWriterJoining= */ false)
            && (!TransactionRecord.isActive()
                || (declared.joinsToWrite()
                    && declared.manager().get() instanceof PlatformTransactionManager own
                    && each.begun().isJoinedBy(own))));
  }

  @Override
  public List<SharedLease> kept() {
    return collect(KeptLeases::copyTo);
  }

  @Override
  public List<SharedLease> kept(List<String> names) {
    return collect((kept, found) -> kept.copyTo(found, names));
  }

  @Override
  public boolean keepsAny() {
    return !KeptLeases.ofThread().isEmpty();
  }

  private static List<SharedLease> collect(BiConsumer<KeptLeases, Set<SharedLease>> copy) {
    List<KeptLeases> transactions = KeptLeases.ofThread();
    if (transactions.isEmpty()) {
      return List.of();
    }
    Set<SharedLease> found = new LinkedHashSet<>();
    transactions.forEach(kept -> copy.accept(kept, found));
    return List.copyOf(found);
  }
}
