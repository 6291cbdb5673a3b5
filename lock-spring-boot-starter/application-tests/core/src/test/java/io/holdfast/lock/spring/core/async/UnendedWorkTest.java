package io.holdfast.lock.spring.core.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reactive work that Spring or Reactor never ends keeps its lock. These are the ways out. */
@Tag("ci")
class UnendedWorkTest extends LockFixture {

  static class Work {
    @DistributedLock(name = "work", key = "#{#id}", allowInTransaction = true)
    public <T> Flux<T> locked(int id, Flux<T> work) {
      return work;
    }

    @DistributedLock(name = "work", key = "#{#id}", leaseTime = "30s")
    public <T> Flux<T> withUsualLease(int id, Flux<T> work) {
      return work;
    }

    @DistributedLock(name = "work", key = "#{#id}", maxHold = "500ms", allowInTransaction = true)
    public <T> Flux<T> limited(int id, Flux<T> work) {
      return work;
    }
  }

  /** Takes one value of a {@code Flux}, in a way that does not cancel the {@code Flux}. */
  enum Operator {
    CACHE,
    AUTO_CONNECT,
    GROUP_BY;

    Mono<?> first(Flux<Integer> values) {
      return switch (this) {
        case CACHE -> values.cache().next();
        case AUTO_CONNECT -> values.publish().autoConnect().next();
        case GROUP_BY -> values.groupBy(value -> value).next();
      };
    }
  }

  private static final AtomicInteger IDS = new AtomicInteger();
  private static final Flux<Integer> ENDLESS = Flux.just(1).concatWith(Mono.never());

  private static ConfigurableApplicationContext context;
  private static Work work;

  private final int id = IDS.incrementAndGet();
  private final CompletableFuture<Void> rollbackReply = new CompletableFuture<>();
  private final MemoryTransactions database =
      new MemoryTransactions(Mono.empty(), Mono.empty(), Mono.fromFuture(rollbackReply, true));
  private final TransactionalOperator outer = TransactionalOperator.create(database);
  private final TransactionalOperator inner =
      TransactionalOperator.create(
          database,
          new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW));
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  @BeforeAll
  static void start() {
    context = SharedContext.start(Work.class);
    work = context.getBean(Work.class);
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  /** A release that has begun reaches Redis before the next request of the same client. */
  private void assertStillHeld() throws InterruptedException {
    context.getBean(LockClient.class).lock("other").withLease(lease -> {});
    assertThat(isFree("work:" + id)).as("the lock is free").isFalse();
  }

  private void awaitRelease() {
    await().until(() -> isFree("work:" + id));
  }

  /** Makes the call in the outer transaction, and then runs the rest in an inner transaction. */
  private Flux<Object> callAndThen(Flux<?> call, Mono<Object> rest) {
    return outer.transactional(call.thenMany(inner.transactional(rest)));
  }

  private Mono<Object> slowStatement() {
    return Mono.never().doOnRequest(any -> started.complete(null));
  }

  private void cancelWhenStarted(Flux<?> program) {
    // On a busy machine, maxHold can end the call before the statement starts.
    Disposable subscription = program.subscribe(null, failure -> started.complete(null));
    started.join();
    subscription.dispose();
    rollbackReply.complete(null);
  }

  @Test
  void cancelledInnerTransaction_leavesTheLockOfTheOuterOne() throws InterruptedException {
    cancelWhenStarted(callAndThen(work.locked(id, Flux.empty()), slowStatement()));

    assertStillHeld();
  }

  /** Takes 30 seconds. The lease cannot expire instead, because it is renewed. */
  @Test
  @Tag("slow")
  void cancelledInnerTransaction_withTheLockOutside_freesTheLockAtTheLimit() {
    cancelWhenStarted(
        work.withUsualLease(id, callAndThen(work.locked(id, Flux.empty()), slowStatement())));

    awaitRelease();
  }

  @Test
  void cancelledInnerTransaction_withMaxHold_freesTheLock() {
    cancelWhenStarted(callAndThen(work.limited(id, Flux.empty()), slowStatement()));

    awaitRelease();
  }

  @Test
  void timeoutInsideTheInnerTransaction_freesTheLock() {
    rollbackReply.complete(null);
    Flux<Object> program =
        callAndThen(work.locked(id, Flux.empty()), slowStatement().timeout(Duration.ofMillis(1)));

    assertThat(program.then().toFuture())
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withCauseInstanceOf(TimeoutException.class);
    awaitRelease();
  }

  @ParameterizedTest
  @EnumSource
  void fluxThatIsNotCancelled_keepsItsLock(Operator operator) throws InterruptedException {
    operator.first(work.locked(id, ENDLESS)).block();

    assertStillHeld();
  }

  @ParameterizedTest
  @EnumSource
  void fluxThatIsNotCancelled_withMaxHold_freesItsLock(Operator operator) {
    operator.first(work.limited(id, ENDLESS)).onErrorComplete().block();

    awaitRelease();
  }

  @Test
  void groupsThatAreCollectedFirst_freeTheLock() {
    Flux<List<Integer>> groups =
        work.locked(id, Flux.range(0, 1_000))
            .groupBy(value -> value % 2)
            .flatMap(Flux::collectList);

    assertThat(groups.blockFirst()).hasSize(500);
    awaitRelease();
  }
}
