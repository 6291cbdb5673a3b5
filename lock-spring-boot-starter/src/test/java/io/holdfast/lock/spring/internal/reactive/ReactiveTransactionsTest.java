package io.holdfast.lock.spring.internal.reactive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.internal.call.CallFixture;
import java.io.Serial;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The order of locks, calls and commits in reactive transactions. */
class ReactiveTransactionsTest extends CallFixture {

  /** Transactions without a database, which record how they end. */
  private final class ReactiveManager extends AbstractReactiveTransactionManager {
    @Serial private static final long serialVersionUID = 1;

    @Override
    protected Object doGetTransaction(TransactionSynchronizationManager current) {
      return current.isActualTransactionActive();
    }

    @Override
    protected boolean isExistingTransaction(Object transaction) {
      return (Boolean) transaction;
    }

    @Override
    protected Mono<Void> doBegin(
        TransactionSynchronizationManager current, Object transaction, TransactionDefinition any) {
      return Mono.empty();
    }

    @Override
    protected Mono<Object> doSuspend(
        TransactionSynchronizationManager current, Object transaction) {
      return Mono.just(transaction);
    }

    @Override
    protected Mono<Void> doResume(
        TransactionSynchronizationManager current, Object transaction, Object suspended) {
      return Mono.empty();
    }

    @Override
    protected Mono<Void> doCommit(
        TransactionSynchronizationManager current, GenericReactiveTransaction status) {
      return commit.then(Mono.fromRunnable(() -> ends.add("commit " + held())));
    }

    @Override
    protected Mono<Void> doRollback(
        TransactionSynchronizationManager current, GenericReactiveTransaction status) {
      return Mono.fromRunnable(() -> ends.add("rollback " + held()));
    }
  }

  static class Methods {
    @DistributedLock(name = "lock", key = "#{#keys}", allowInTransaction = true)
    public Mono<Void> mutex(List<String> keys, Mono<Void> body) {
      return body;
    }

    @DistributedLock(name = "lock", key = "#{#keys}")
    public Mono<Void> strict(List<String> keys, Mono<Void> body) {
      return body;
    }

    @DistributedLock(name = "lock:a", failOnLoss = false)
    public Mono<Void> lenient(Mono<Void> body) {
      return body;
    }

    @DistributedLock("lock:a")
    @Transactional
    public Mono<Void> joins(Mono<Void> body) {
      return body;
    }

    @DistributedLock("lock:a")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public Mono<Void> suspends() {
      return Mono.empty();
    }

    @DistributedLock(name = "lock:a", leaseTime = "10s")
    @Transactional
    public Mono<Void> withShortLease() {
      return Mono.empty();
    }

    @DistributedLock(name = "lock:a", leaseTime = "45s")
    @Transactional
    public Mono<Void> withLongLease() {
      return Mono.empty();
    }

    @DistributedLock("lock:a")
    public Flux<String> flux(Mono<Void> rest) {
      return Flux.merge(rest.thenReturn("last"), Mono.just("first"));
    }

    @DistributedLock(name = "lock:a", kind = LockKind.READ)
    public Mono<Void> read(Mono<Void> body) {
      return body;
    }

    @DistributedLock(name = "lock:a", kind = LockKind.WRITE)
    public Mono<Void> write(Mono<Void> body) {
      return body;
    }

    @DistributedLock(name = "lock:a", kind = LockKind.PERMIT, permits = 2)
    public Mono<Void> permit(Mono<Void> body) {
      return body;
    }

    @DistributedLock(
        name = "lock:a",
        minHold = "1h",
        releaseOnException = true,
        allowInTransaction = true)
    @Transactional
    public Mono<Void> submit() {
      return Mono.empty();
    }
  }

  private static final Mono<Void> FAILURE = Mono.error(() -> new IllegalStateException("planned"));

  private static final Duration SECOND = Duration.ofSeconds(1);

  private final ReactiveManager reactiveManager = new ReactiveManager();
  private final Methods methods = proxy(new Methods(), reactiveManager);
  private final Map<String, Sinks.Empty<Void>> running = new TreeMap<>();
  private Mono<Void> commit = Mono.empty();

  private Mono<Void> mutex(String keys) {
    return mutex(keys, Mono.empty());
  }

  private Mono<Void> mutex(String keys, Mono<Void> body) {
    return methods.mutex(keys(keys), body);
  }

  private Mono<Void> strict(String keys, Mono<Void> body) {
    return methods.strict(keys(keys), body);
  }

  private Mono<Void> loss(String key) {
    return Mono.fromRunnable(() -> lose(key));
  }

  private Mono<Void> readOnly(Mono<Void> body) {
    DefaultTransactionDefinition reading = new DefaultTransactionDefinition();
    reading.setReadOnly(true);
    return TransactionalOperator.create(reactiveManager, reading).transactional(body);
  }

  private void assertRefused(String kind, Mono<Void> work) {
    assertThatIllegalStateException()
        .isThrownBy(work::block)
        .withMessageContaining("(" + kind + ")");
    assertAllReleased();
  }

  private Mono<Void> transaction(Mono<Void> body) {
    return with(PROPAGATION_REQUIRES_NEW, body);
  }

  private Mono<Void> with(int propagation, Mono<Void> body) {
    return TransactionalOperator.create(
            reactiveManager, new DefaultTransactionDefinition(propagation))
        .transactional(body);
  }

  /** Returns a body that runs until the test ends it. */
  private Mono<Void> work(String name) {
    return Mono.defer(() -> running.computeIfAbsent(name, any -> Sinks.empty()).asMono());
  }

  private void end(String name) {
    running.remove(name).tryEmitEmpty().orThrow();
  }

  private void assertRunning(String... names) {
    assertThat(running.keySet()).containsExactly(names);
  }

  @Test
  void locks_areReleasedAfterTheCommit() {
    transaction(mutex("a").then(mutex("ab"))).block();

    assertThat(ends).containsExactly("commit ab");
    assertAllReleased();
  }

  @Test
  void innerTransaction_releasesOnlyItsOwnLocks() {
    transaction(mutex("a").then(transaction(mutex("ab"))).then(mutex("c"))).block();

    assertThat(ends).containsExactly("commit ab", "commit ac");
    assertAllReleased();
  }

  @Test
  void call_insideATransaction_isRefused_andDoesNotKeepASharedLock() {
    assertRefused("lock-in-transaction", strict("a", transaction(strict("ab", Mono.empty()))));
  }

  @Test
  void call_thatSuspendsTheTransaction_releasesAtItsOwnEnd() {
    transaction(methods.suspends()).block();

    assertThat(ends).containsExactly("commit a", "commit ");
  }

  @Test
  void call_insideAReadOnlyTransaction_keepsTheLock() {
    readOnly(strict("a", Mono.empty())).block();

    assertThat(ends).containsExactly("commit a");
  }

  @Test
  void call_thatJoinsAReadOnlyTransactionToWrite_isRefused() {
    assertRefused("lock-in-transaction", readOnly(methods.joins(Mono.empty())));
  }

  @Test
  void loss_rollsBackTheTransactionOfTheMethod() {
    assertThatThrownBy(methods.joins(loss("a"))::block).isInstanceOf(LeaseLostException.class);

    assertThat(ends).containsExactly("rollback ");
  }

  @Test
  void loss_rollsBackTheTransactionOfANestedCall() {
    assertThatThrownBy(strict("a", strict("b", transaction(loss("a"))))::block)
        .isInstanceOf(LeaseLostException.class);

    assertThat(ends).containsExactly("rollback b");
  }

  @Test
  void loss_afterAPermittedCall_rollsBackTheTransactionOfTheCaller() {
    assertThatThrownBy(transaction(mutex("a").then(loss("a")))::block)
        .isInstanceOf(LeaseLostException.class);

    assertThat(ends).containsExactly("rollback ");
  }

  @Test
  void loss_withoutAWritingTransaction_failsNothing() {
    strict("a", loss("a").then(readOnly(Mono.empty()))).block();

    assertThat(ends).containsExactly("commit ");
  }

  @Test
  void loss_withFailOnLossFalse_commits() {
    methods.lenient(transaction(loss("a"))).block();

    assertThat(ends).containsExactly("commit ");
  }

  @Test
  void releaseOnException_afterACommit_keepsTheLock() {
    transaction(methods.submit()).block();

    assertThat(held()).isEqualTo("a");
  }

  @Test
  void releaseOnException_afterARollback_freesTheLock() {
    assertThatThrownBy(transaction(methods.submit().then(FAILURE))::block).hasMessage("planned");

    assertAllReleased();
  }

  /** The next holder would otherwise read what the commit is about to change. */
  @ParameterizedTest
  @ValueSource(strings = {"a", "ab"})
  void cancellation_duringTheCommit_keepsTheLocksOfAllCallsAroundIt(String keys) {
    commit = work("commit");
    Mono<Void> body = transaction(Mono.empty());

    mutex("a", keys.equals("a") ? body : mutex("b", body)).subscribe().dispose();
    reactor.advanceTimeBy(SECOND);
    end("commit");
    reactor.advanceTimeBy(SECOND);

    assertThat(ends).containsExactly("commit " + keys);
    assertAllReleased();
  }

  @Test
  void cancellation_duringTheCommitOfAnInnerTransaction_keepsTheLock() {
    commit = work("commit");

    mutex("a", transaction(transaction(Mono.empty()))).subscribe().dispose();
    reactor.advanceTimeBy(SECOND);

    assertThat(held()).isEqualTo("a");
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 45})
  void commitThatNeverEnds_keepsTheLockForTheLeaseTime_butAtLeastThirtySeconds(int seconds) {
    commit = work("commit");

    (seconds == 30 ? methods.withShortLease() : methods.withLongLease()).subscribe().dispose();

    reactor.advanceTimeBy(Duration.ofSeconds(seconds - 1));
    assertThat(held()).isEqualTo("a");
    reactor.advanceTimeBy(SECOND);
    assertAllReleased();
  }

  /** Spring never runs the callbacks of the caller's transaction in this case. */
  @Test
  void cancellation_whileTheCallersTransactionIsSuspended_doesNotKeepTheLockForEver() {
    commit = work("commit");

    transaction(mutex("a", transaction(Mono.empty()))).subscribe().dispose();
    reactor.advanceTimeBy(Duration.ofSeconds(31));

    assertAllReleased();
  }

  @Test
  void callsThatReuseOneLease_andWouldOverlap_refuseTheSecond() {
    assertRefused(
        "overlapping-calls",
        strict("a", Mono.when(strict("a", work("1")), strict("a", work("2")))));

    assertRunning("1");
  }

  @Test
  void callsThatReuseTheLeaseOfATransaction_andWouldOverlap_refuseTheSecond() {
    assertRefused(
        "overlapping-calls", readOnly(Mono.when(strict("a", work("1")), strict("a", work("2")))));
  }

  @Test
  void callsThatReuseOneLease_oneAfterTheOther_run() {
    Mono<Void> calls = Flux.range(0, 1000).concatMap(i -> strict("a", Mono.empty())).then();

    methods.joins(calls).block();

    assertThat(ends).containsExactly("commit a");
  }

  @Test
  void callsThatReuseDifferentPartsOfAMultiLock_overlap() {
    strict("ab", Mono.when(strict("a", work("1")), strict("b", work("2")))).subscribe();

    assertRunning("1", "2");
  }

  @Test
  void call_ofTheSubscriberOfALockedFlux_isRefused() {
    Flux<Void> calls = methods.flux(work("1")).concatMap(any -> strict("a", Mono.empty()));

    assertRefused("overlapping-calls", strict("a", calls.then()));
  }

  @Test
  void call_afterALockedFluxIsCollected_runs() {
    Mono<Void> calls =
        methods.flux(Mono.empty()).collectList().flatMap(all -> strict("a", work("1")));

    strict("a", calls).subscribe();

    assertRunning("1");
  }

  @Test
  void call_behindACancelledFluxThatStillCommits_waitsForIt() {
    commit = work("commit");
    Flux<String> cancelled = methods.flux(transaction(Mono.empty())).take(1);
    strict("a", cancelled.then(strict("a", work("2")))).subscribe();

    reactor.advanceTimeBy(Duration.ofSeconds(20));
    assertRunning("commit");
    end("commit");
    reactor.advanceTimeBy(SECOND);
    assertRunning("2");
  }

  @Test
  void permittedCalls_overlap_andDoNotWaitForTheirOwnTransaction() {
    transaction(Mono.when(mutex("a", work("1")), mutex("ab", work("2")))).subscribe();

    assertRunning("1", "2");
  }

  @Test
  void readers_thatReuseAWriteLock_overlap() {
    methods.write(Mono.when(methods.read(work("1")), methods.read(work("2")))).subscribe();

    assertRunning("1", "2");
  }

  @Test
  void writer_besideAReaderOfItsLease_isRefused() {
    assertRefused(
        "overlapping-calls",
        methods.write(Mono.when(methods.read(work("1")), methods.write(work("2")))));
  }

  @Test
  void callForASemaphore_whoseTransactionUsesAllPermits_timesOut() {
    Mono<Void> calls = Flux.just("1", "2", "3").flatMap(name -> methods.permit(work(name))).then();
    CompletableFuture<Void> result = transaction(calls).toFuture();

    reactor.advanceTimeBy(Duration.ofSeconds(30));

    assertThatThrownBy(result::join).hasCauseInstanceOf(LockTimeoutException.class);
    assertAllReleased();
  }

  @Test
  void callsForASemaphore_stayWithinItsLimit() {
    transaction(Flux.just("1", "2", "3").flatMap(name -> methods.permit(work(name))).then())
        .subscribe();

    assertRunning("1", "2");
    end("1");
    assertRunning("2", "3");
  }
}
