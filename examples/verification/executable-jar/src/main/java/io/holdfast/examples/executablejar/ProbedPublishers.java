package io.holdfast.examples.executablejar;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;

/** A locked reactive method, which runs on a callback thread or on one of Reactor's. */
@Lazy
@Import(ProbedPublishers.Calls.class)
class ProbedPublishers {

  private static final String LOCK = "publisher";

  /** The permission lets two calls of one transaction overlap. */
  @DistributedLock(name = LOCK, allowInTransaction = true)
  public Mono<Void> run(Runnable action, Mono<Void> result) {
    action.run();
    return result;
  }

  /** Calls the method in each way that leads to another thread. */
  @Lazy
  record Calls(ProbedPublishers bean, LockClient locks, Journal journal) {

    void probe() {
      Probe afterWaiting = new Probe(journal, "Mono that has waited");
      ThreadProbes.afterWaiting(
          locks.lock(LOCK), () -> bean.run(afterWaiting, Mono.empty()).toFuture());
      probeEarlyReply();
      probeSecondCallOfTransaction();
    }

    /** Slows down the subscriber, so that Redis replies before the call waits for the reply. */
    private void probeEarlyReply() {
      Thread subscriber = Thread.currentThread();
      Hooks.onEachOperator(operator -> {
        if (Thread.currentThread() == subscriber) {
          LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        return operator;
      });
      Probe probe;
      do {
        probe = new Probe(journal, "Mono with an early reply");
        bean.run(probe, Mono.empty()).block();
      } while (!probe.await().getName().startsWith("boundedElastic"));
      Hooks.resetOnEachOperator();
    }

    private void probeSecondCallOfTransaction() {
      CompletableFuture<Void> firstEnds = new CompletableFuture<>();
      Mono<Void> calls =
          Mono.when(
              bean.run(() -> {}, Mono.fromFuture(firstEnds)),
              bean.run(new Probe(journal, "second Mono of a transaction"), Mono.empty()),
              Mono.fromRunnable(() -> firstEnds.complete(null)));
      TransactionalOperator.create(new NoDatabase()).transactional(calls).block();
    }
  }

  private static final class NoDatabase extends AbstractReactiveTransactionManager {
    private static final long serialVersionUID = 1;

    @Override
    protected Object doGetTransaction(TransactionSynchronizationManager manager) {
      return new Object();
    }

    @Override
    protected Mono<Void> doBegin(
        TransactionSynchronizationManager manager, Object transaction, TransactionDefinition any) {
      return Mono.empty();
    }

    @Override
    protected Mono<Void> doCommit(
        TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
      return Mono.empty();
    }

    @Override
    protected Mono<Void> doRollback(
        TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
      return Mono.empty();
    }
  }
}
