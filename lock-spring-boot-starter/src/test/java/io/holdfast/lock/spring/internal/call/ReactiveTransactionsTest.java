package io.holdfast.lock.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.InsideTransaction;
import io.holdfast.lock.spring.LockKind;
import java.io.Serial;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.TransactionDefinition;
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
    @DistributedLock(name = "lock", key = "#{#keys}")
    public Mono<Void> mutex(List<String> keys, Mono<Void> body) {
      return body;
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

    @DistributedLock(name = "lock:a", minHold = "1h", releaseOnException = true)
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
  void policyFail_rejectsTheCall_whichDoesNotKeepASharedLock() {
    policy = InsideTransaction.FAIL;

    assertThatThrownBy(mutex("a", transaction(mutex("ab")))::block)
        .hasMessageContaining("inside an active transaction");
    assertAllReleased();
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
  void call_thatIsCancelledBeforeItsTurn_doesNotKeepTheLock() {
    Mono<Void> cancelled = mutex("a", work("2")).take(SECOND);
    transaction(Mono.when(mutex("a", work("1")), cancelled)).subscribe();

    reactor.advanceTimeBy(SECOND);
    end("1");

    assertRunning();
    assertAllReleased();
  }

  @Test
  void call_behindAFluxThatIsOnlySlow_waits() {
    transaction(Mono.when(methods.flux(work("1")), mutex("a", work("2")))).subscribe();

    reactor.advanceTimeBy(Duration.ofSeconds(20));

    assertRunning("1");
  }

  @Test
  void call_behindACancelledFluxThatStillCommits_waits() {
    commit = work("commit");
    Flux<String> cancelled = methods.flux(transaction(Mono.empty())).take(1);
    transaction(Mono.when(cancelled, mutex("a", work("2")))).subscribe();

    reactor.advanceTimeBy(Duration.ofSeconds(20));

    assertRunning("commit");
  }

  @Test
  void callsForOneLock_takeTurns_andOthersDoNot() {
    transaction(Mono.when(mutex("a", work("1")), mutex("a", work("2")), mutex("b", work("3"))))
        .subscribe();

    assertRunning("1", "3");
    end("1");
    assertRunning("2", "3");
  }

  @Test
  void calls_whileTheirTransactionIsSuspended_takeTurns() {
    Mono<Void> both = Mono.when(mutex("a", work("1")), mutex("a", work("2")));

    transaction(mutex("a").then(with(PROPAGATION_NOT_SUPPORTED, both))).subscribe();

    assertRunning("1");
  }

  @Test
  void callsInsideACallForTheSameLock_doNotWait() {
    transaction(mutex("a", Mono.when(mutex("a", work("1")), mutex("a", work("2"))))).subscribe();

    assertRunning("1", "2");
  }

  @Test
  void multiLock_waitsForTheCallOfEachLock() {
    transaction(Mono.when(mutex("a", work("1")), mutex("b", work("2")), mutex("ab", work("3"))))
        .subscribe();

    end("2");
    assertRunning("1");
    end("1");
    assertRunning("3");
  }

  @Test
  void readers_overlapWithEachOther_butWithNoWriter() {
    transaction(
            Mono.when(
                methods.write(work("1")),
                methods.read(work("2")),
                methods.read(work("3")),
                methods.write(work("4"))))
        .subscribe();

    assertRunning("1");
    end("1");
    assertRunning("2", "3");
    end("3");
    assertRunning("2");
    end("2");
    assertRunning("4");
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
