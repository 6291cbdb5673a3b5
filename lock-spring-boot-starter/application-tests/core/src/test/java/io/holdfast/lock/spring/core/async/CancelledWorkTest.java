package io.holdfast.lock.spring.core.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.coroutines.SuspendingTransactions;
import io.holdfast.lock.spring.coroutines.TransactionCalls;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.reactor.MonoKt;
import kotlinx.coroutines.reactor.ReactorFlowKt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Work that goes on after the cancellation of its call keeps the lock. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class CancelledWorkTest extends LockFixture {

  private static final String LOCK = "account:1";

  /** Calls what it is given. */
  static class Work {

    @DistributedLock(name = "account", key = "#{#id}")
    public Mono<String> mono(int id, Supplier<Mono<String>> method) {
      return method.get();
    }

    @DistributedLock(name = "account", key = "#{#id}", allowInTransaction = true)
    public Mono<String> permitted(int id, Supplier<Mono<String>> method) {
      return method.get();
    }

    @DistributedLock(name = "account", key = "#{#id}")
    public Flux<Integer> endless(int id) {
      return Flux.generate(sink -> sink.next(id));
    }
  }

  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<String> end = new CompletableFuture<>();

  private static ApplicationContextRunner working() {
    return application().withBean(Work.class).withBean(SuspendingTransactions.class);
  }

  private static TransactionCalls kotlin(ApplicationContext context) {
    return new TransactionCalls(context.getBean(SuspendingTransactions.class));
  }

  private void start() {
    started.complete(null);
  }

  private String block() {
    start();
    return end.join();
  }

  /** Reports the start at the request, from which on a cancellation reaches each transaction. */
  private Mono<String> pause() {
    return Mono.fromFuture(end, true).doOnRequest(any -> start());
  }

  private void assertKeptUntilTheEnd(Function<ApplicationContext, Disposable> call) {
    working()
        .run(context -> {
          Disposable subscription = call.apply(context);
          started.join();
          subscription.dispose();
          try {
            assertStillHeld(context);
          } finally {
            end.complete("done");
          }
          await().until(() -> isFree(LOCK));
        });
  }

  /** A release that has begun reaches Redis before the next request of the same client. */
  private static void assertStillHeld(ApplicationContext context) throws InterruptedException {
    context.getBean(LockClient.class).lock("other").withLease(lease -> {});
    assertThat(isFree(LOCK)).as("the lock is free").isFalse();
  }

  @Test
  void methodThatBlocks_keepsTheLockUntilItReturns() {
    assertKeptUntilTheEnd(
        context -> context.getBean(Work.class).mono(1, () -> Mono.just(block())).subscribe());
  }

  @Test
  void callableThatBlocks_keepsTheLockUntilItReturns() {
    assertKeptUntilTheEnd(context ->
        context.getBean(Work.class).mono(1, () -> Mono.fromCallable(this::block)).subscribe());
  }

  @Test
  void suspendingFunction_keepsTheLockDuringItsFinallyBlock() {
    assertKeptUntilTheEnd(
        context -> kotlin(context).cleaningUp(1, this::start, Mono.fromFuture(end)).subscribe());
  }

  @Test
  void flow_keepsTheLockDuringItsFinallyBlock() {
    assertKeptUntilTheEnd(context ->
        kotlin(context).cleaningUpFlow(1, this::start, Mono.fromFuture(end)).subscribe());
  }

  @Test
  void flow_keepsTheLockOfAnEnclosingCallDuringItsFinallyBlock() {
    assertKeptUntilTheEnd(context -> {
      Flux<String> inner =
          ReactorFlowKt.asFlux(
              context
                  .getBean(SuspendingTransactions.class)
                  .cleaningUpFlow(2, this::start, Mono.fromFuture(end, true)));
      return context.getBean(Work.class).mono(1, inner::next).subscribe();
    });
  }

  @Test
  void deferred_keepsTheLockUntilItHasCompleted() {
    assertKeptUntilTheEnd(context -> {
      kotlinx.coroutines.Job result = kotlin(context).deferred(1, pause());
      return () -> result.cancel(null);
    });
  }

  @Test
  void coroutineThatTheCancellationDoesNotReach_doesNotKeepTheLock() {
    Mono<String> shared =
        MonoKt.<String>mono(
                Dispatchers.getUnconfined(),
                (scope, continuation) -> MonoKt.awaitSingle(pause(), continuation))
            .cache();

    working()
        .run(context -> {
          Disposable call = context.getBean(Work.class).mono(1, () -> shared).subscribe();
          started.join();
          call.dispose();

          await().until(() -> isFree(LOCK));
        });
  }

  /** Takes 30 seconds. */
  @Tag("slow")
  @Test
  void sourceThatBlocksForEver_losesTheLockWithAWarning(CapturedOutput log) {
    try {
      assertReleasedAfterTheLimit(bean -> bean.mono(1, () -> Mono.fromCallable(this::block)));
    } finally {
      end.complete("done");
    }

    assertThat(log).contains("CancelledWorkTest$Work.mono still runs 30 s after its cancellation");
  }

  @Test
  void cancellationByAnOperatorOfTheSubscriber_releasesWhileThatSubscriberRuns() {
    working()
        .run(context -> {
          Mono<Integer> first =
              context
                  .getBean(Work.class)
                  .endless(1)
                  .next()
                  .doOnNext(any -> await().until(() -> isFree(LOCK)));

          assertThat(first.block()).isOne();
        });
  }

  /** Has a lock of its own, because that lock is still held when the test ends. */
  @Test
  void innerTransactionThatCommits_keepsTheLockAfterTheRollbackOfTheOuterOne() {
    MemoryTransactions database = new MemoryTransactions(Mono.empty(), pause().then());
    Mono<String> both =
        TransactionalOperator.create(database).transactional(inNew(database, Mono.just("done")));

    working()
        .withPropertyValues("holdfast.lock.shutdown.wait-for-holders=0s")
        .run(context -> {
          Disposable call = context.getBean(Work.class).mono(3, () -> both).subscribe();
          started.join();
          call.dispose();

          context.getBean(LockClient.class).lock("other").withLease(lease -> {});
          assertThat(isFree("account:3")).isFalse();
        });
  }

  @Test
  void innerTransactionThatRollsBack_releasesTheLock() {
    MemoryTransactions database = new MemoryTransactions(Mono.empty(), Mono.empty());
    Mono<String> both =
        TransactionalOperator.create(database).transactional(inNew(database, pause()));

    working()
        .run(context -> {
          Disposable call = context.getBean(Work.class).mono(1, () -> both).subscribe();
          started.join();
          call.dispose();

          await().until(() -> isFree(LOCK));
        });
  }

  private static Mono<String> inNew(MemoryTransactions database, Mono<String> work) {
    return TransactionalOperator.create(
            database,
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW))
        .transactional(work);
  }

  /** Takes 30 seconds. */
  @Test
  void commitThatNeverEnds_losesTheLockWithAWarning(CapturedOutput log) {
    MemoryTransactions database = new MemoryTransactions(Mono.empty(), pause().then());
    Mono<String> work = TransactionalOperator.create(database).transactional(Mono.just("done"));

    assertReleasedAfterTheLimit(bean -> bean.mono(1, () -> work));

    assertThat(log)
        .contains("CancelledWorkTest$Work.mono is still open 30 s after its cancellation");
  }

  /** Spring never runs the callbacks of the caller's transaction in this case. */
  @Tag("slow")
  @Test
  void cancellationWhileTheCallersTransactionIsSuspended_doesNotKeepTheLockForEver() {
    MemoryTransactions database = new MemoryTransactions(Mono.empty(), pause().then());

    assertReleasedAfterTheLimit(bean ->
        TransactionalOperator.create(database)
            .transactional(bean.permitted(1, () -> inNew(database, Mono.just("done")))));
  }

  private void assertReleasedAfterTheLimit(Function<Work, Mono<String>> call) {
    working()
        .withPropertyValues("holdfast.lock.lease-time=30s")
        .run(context -> {
          Disposable subscription =
              call.apply(context.getBean(Work.class))
                  .subscribe(null, started::completeExceptionally);
          started.join();
          subscription.dispose();

          assertStillHeld(context);
          await().until(() -> isFree(LOCK));
        });
  }
}
