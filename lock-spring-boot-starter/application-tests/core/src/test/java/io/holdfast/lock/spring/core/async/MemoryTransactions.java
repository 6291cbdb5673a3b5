package io.holdfast.lock.spring.core.async;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/** Reactive transactions on balances in memory. It binds its resource as R2DBC's manager does. */
public class MemoryTransactions extends AbstractReactiveTransactionManager {

  private static final long serialVersionUID = 1;

  private static final class Transaction {
    final Map<Integer, Integer> writes = new ConcurrentHashMap<>();
    final Map<Integer, Integer> writeCounts = new ConcurrentHashMap<>();
    boolean hasOuter;
  }

  private final transient Map<Integer, Integer> balances = new ConcurrentHashMap<>();
  private final transient Map<Integer, Integer> writeCounts = new ConcurrentHashMap<>();
  private final transient Mono<Void> beforeBegin;
  private final transient Mono<Void> duringRollback;
  private final transient Mono<Void> duringCommit;

  public MemoryTransactions(Mono<Void> beforeBegin, Mono<Void> duringCommit) {
    this(beforeBegin, duringCommit, Mono.empty());
  }

  MemoryTransactions(Mono<Void> beforeBegin, Mono<Void> duringCommit, Mono<Void> duringRollback) {
    this.duringRollback = duringRollback;
    this.beforeBegin = beforeBegin;
    this.duringCommit = duringCommit;
  }

  Mono<Integer> read(int account) {
    return current()
        .mapNotNull(transaction -> transaction.writes.get(account))
        .onErrorComplete(NoTransactionException.class)
        .switchIfEmpty(Mono.fromSupplier(() -> balances.getOrDefault(account, 0)));
  }

  Mono<Void> write(int account, int balance) {
    return current()
        .doOnNext(transaction -> transaction.writes.put(account, balance))
        .doOnNext(transaction -> transaction.writeCounts.merge(account, 1, Integer::sum))
        .then();
  }

  /** Returns the number of committed writes. */
  int writeCount(int account) {
    return writeCounts.getOrDefault(account, 0);
  }

  private Mono<Transaction> current() {
    return TransactionSynchronizationManager.forCurrentTransaction()
        .mapNotNull(current -> (Transaction) current.getResource(this));
  }

  @Override
  protected Object doGetTransaction(TransactionSynchronizationManager current) {
    Transaction transaction = new Transaction();
    transaction.hasOuter = current.hasResource(this);
    return transaction;
  }

  @Override
  protected boolean isExistingTransaction(Object transaction) {
    return ((Transaction) transaction).hasOuter;
  }

  @Override
  protected Mono<Void> doBegin(
      TransactionSynchronizationManager current, Object transaction, TransactionDefinition any) {
    return beforeBegin.then(Mono.fromRunnable(() -> current.bindResource(this, transaction)));
  }

  @Override
  protected Mono<Object> doSuspend(TransactionSynchronizationManager current, Object transaction) {
    return Mono.fromSupplier(() -> current.unbindResource(this));
  }

  @Override
  protected Mono<Void> doResume(
      TransactionSynchronizationManager current, Object transaction, Object suspended) {
    return Mono.fromRunnable(() -> current.bindResource(this, suspended));
  }

  @Override
  protected Mono<Void> doCommit(
      TransactionSynchronizationManager current, GenericReactiveTransaction status) {
    Transaction transaction = (Transaction) status.getTransaction();
    return duringCommit.then(Mono.fromRunnable(() -> apply(transaction)));
  }

  private void apply(Transaction transaction) {
    balances.putAll(transaction.writes);
    transaction.writeCounts.forEach(
        (account, count) -> writeCounts.merge(account, count, Integer::sum));
  }

  @Override
  protected Mono<Void> doRollback(
      TransactionSynchronizationManager current, GenericReactiveTransaction status) {
    return duringRollback;
  }

  /** The caller's transaction goes on, so that its later calls can be tested too. */
  @Override
  protected Mono<Void> doSetRollbackOnly(
      TransactionSynchronizationManager current, GenericReactiveTransaction status) {
    return Mono.empty();
  }

  @Override
  protected Mono<Void> doCleanupAfterCompletion(
      TransactionSynchronizationManager current, Object transaction) {
    return Mono.fromRunnable(() -> current.unbindResource(this));
  }
}
