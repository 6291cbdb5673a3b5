package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.internal.call.SharedLease;
import io.holdfast.lock.spring.internal.method.DeclaredTransaction;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A database transaction that a guarded manager has begun on this thread, and has not cleaned up
 * yet. Spring itself shows only the innermost transaction, and not whether that has ended. Used
 * only by that thread. Cannot be loaded without spring-tx.
 */
final class BegunTransaction {

  private enum State {
    OPEN,
    /** The manager may still flush, and so call the listeners of entities, whose writes commit. */
    COMMITTING,
    ENDED
  }

  /** Has no value without a transaction, so that a pooled thread does not keep the application. */
  private static final ThreadLocal<@Nullable BegunTransaction> INNERMOST = new ThreadLocal<>();

  final TransactionExecution execution;
  private final @Nullable BegunTransaction outer;

  /** What the manager has bound to the thread, and under which key. Null for JTA, for example. */
  private final @Nullable Object resource;

  private final @Nullable Object key;

  private final PlatformTransactionManager manager;
  private State state = State.OPEN;

  /** Whether Spring has suspended its callbacks, as it does for another manager's transaction. */
  private boolean isHidden;

  /** The leases of the calls that ran while it was hidden; null if there were none. */
  private @Nullable KeptLeases kept;

  private BegunTransaction(TransactionExecution execution, PlatformTransactionManager manager) {
    this.execution = execution;
    this.manager = manager;
    this.outer = innermost();
    this.key =
        manager instanceof ResourceTransactionManager local ? local.getResourceFactory() : null;
    this.resource = key == null ? null : TransactionSynchronizationManager.getResource(key);
  }

  static void onBegin(TransactionExecution execution, PlatformTransactionManager manager) {
    BegunTransaction begun = new BegunTransaction(execution, manager);
    INNERMOST.set(begun);
    if (TransactionSynchronizationManager.isSynchronizationActive()) {
      TransactionSynchronizationManager.registerSynchronization(begun.new Callbacks());
    }
  }

  /** Notes that a commit begins. */
  static void onCommit(TransactionExecution execution) {
    BegunTransaction found = find(each -> each.execution.equals(execution));
    if (found != null) {
      found.state = State.COMMITTING;
    }
  }

  /** Notes that a rollback begins, after which the application's callbacks run. */
  static void onRollback(TransactionExecution execution) {
    BegunTransaction found = find(each -> each.execution.equals(execution));
    if (found != null) {
      found.state = State.ENDED;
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
    return (last != null && last.state == State.ENDED)
        || (TransactionSynchronizationManager.isActualTransactionActive()
            && !TransactionSynchronizationManager.isSynchronizationActive());
  }

  /** Returns the innermost matching transaction that has neither ended nor been suspended. */
  static @Nullable BegunTransaction findOpen(Predicate<BegunTransaction> condition) {
    return find(each -> each.state == State.OPEN && !each.isSuspended() && condition.test(each));
  }

  /**
   * Returns the hidden transaction that commits the writes of a method; null if there is none. It
   * accepts no callback, so it keeps the method's lease itself.
   */
  static @Nullable BegunTransaction hiddenFor(LockOperation operation) {
    DeclaredTransaction declared = operation.transaction();
    return findOpen(each ->
        each.isHidden
            && each.hasResource()
            && operation.isExclusive()
            && !each.execution.isReadOnly()
            && !TestTransactions.is(each.execution)
            && (!TransactionRecord.isActive()
                || (declared.joinsToWrite()
                    && declared.manager().get() instanceof PlatformTransactionManager own
                    && each.isJoinedBy(own))));
  }

  /** Holds the lease until this transaction has completed. */
  void keep(SharedLease lease) {
    if (kept == null) {
      kept = new KeptLeases();
    }
    lease.join();
    kept.add(lease);
  }

  /** Inserts the leases that this thread's transactions keep, outermost first. */
  static void addKeptLeases(List<KeptLeases> all) {
    for (BegunTransaction each = INNERMOST.get(); each != null; each = each.outer) {
      if (each.kept != null) {
        all.add(0, each.kept);
      }
    }
  }

  private List<SharedLease> keptLeases() {
    List<SharedLease> leases = new ArrayList<>();
    if (kept != null) {
      kept.copyTo(leases);
    }
    return leases;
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

  /** Runs before the callbacks of the application, whatever their order is. */
  private final class Callbacks implements TransactionSynchronization, PriorityOrdered {

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    @Override
    public void suspend() {
      isHidden = true;
    }

    @Override
    public void resume() {
      isHidden = false;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
      for (SharedLease lease : keptLeases()) {
        LeaseLostException loss = lease.loss();
        if (loss != null && lease.request().operation().rollsBackOnLoss()) {
          throw loss;
        }
      }
    }

    @Override
    public void afterCommit() {
      state = State.ENDED;
    }

    @Override
    public void afterCompletion(int status) {
      state = State.ENDED;
      List<SharedLease> leases = keptLeases();
      kept = null;
      for (SharedLease lease : leases) {
        if (status == STATUS_ROLLED_BACK) {
          lease.markRolledBack();
        }
        lease.leave();
      }
    }
  }
}
