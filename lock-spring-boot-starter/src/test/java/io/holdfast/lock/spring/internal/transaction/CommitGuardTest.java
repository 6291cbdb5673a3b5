package io.holdfast.lock.spring.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockType;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.internal.call.CallFixture;
import io.holdfast.lock.spring.internal.fencing.FencedCalls;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionTemplate;

/** What a known loss does to the transactions and the result of a call. */
class CommitGuardTest extends CallFixture {

  static class Methods {
    Runnable ofJob = NOTHING;

    @DistributedLock(name = "lock", key = "#{#keys}", failOnLoss = true, allowInTransaction = true)
    public void guarded(List<String> keys, Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock", key = "#{#keys}", allowInTransaction = true)
    public void plain(List<String> keys, Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock:a", failOnLoss = false)
    public void lenient(Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock:a", kind = LockKind.READ)
    public void read(Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock:a", kind = LockKind.PERMIT, permits = 2)
    public void permit(Runnable body) {
      body.run();
    }

    @DistributedJob(name = "lock:a")
    @Scheduled(fixedRate = 1000)
    public void job() {
      ofJob.run();
    }

    @DistributedJob(name = "lock:a", fenced = true)
    @Scheduled(fixedRate = 1000)
    public void fencedJob() {
      ofJob.run();
    }

    @DistributedLock(name = "lock:a", failOnLoss = true)
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void inOwnTransaction() {}
  }

  private record WithManager(PlatformTransactionManager manager) {}

  private record WithTemplate(TransactionTemplate template) {}

  private final Methods target = new Methods();
  private final Methods methods = proxy(target);

  CommitGuardTest() {
    GuardedManagers.add(manager);
  }

  private Runnable guarded(String keys, Runnable... steps) {
    return () -> methods.guarded(keys(keys), all(steps));
  }

  private Runnable plain(String keys, Runnable... steps) {
    return () -> methods.plain(keys(keys), all(steps));
  }

  private Runnable loss(String key) {
    return () -> lose(key);
  }

  private Runnable writing(Runnable... steps) {
    return () -> inTransaction(steps);
  }

  private Runnable readOnly(Runnable... steps) {
    TransactionTemplate template = new TransactionTemplate(manager);
    template.setReadOnly(true);
    return () -> template.executeWithoutResult(status -> all(steps).run());
  }

  private static void assertLost(Runnable call) {
    assertThatThrownBy(call::run).isInstanceOf(LeaseLostException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void loss_ofAnyLeaseOfACall_failsIt(String lost) {
    assertLost(plain("a", guarded("ab", loss(lost))));
  }

  @Test
  void loss_rollsBackATransactionWithinTheCall() {
    assertLost(guarded("a", writing(loss("a"))));

    assertThat(ends).containsExactly("rollback ");
  }

  @Test
  void loss_rollsBackTheTransactionOfANestedCall() {
    assertLost(guarded("a", plain("b", writing(loss("a")))));

    assertThat(ends).containsExactly("rollback b");
  }

  @Test
  void loss_afterTheCall_rollsBackTheTransactionOfTheCaller() {
    assertLost(writing(guarded("a"), loss("a")));

    assertThat(ends).containsExactly("rollback ");
  }

  @Test
  void loss_afterACallWithItsOwnTransaction_leavesTheCallerAlone() {
    inTransaction(methods::inOwnTransaction, loss("a"));

    assertThat(ends).containsExactly("commit a", "commit ");
  }

  @Test
  void byDefault_loss_rollsBack() {
    assertLost(plain("a", writing(loss("a"))));

    assertThat(ends).containsExactly("rollback ");
  }

  @Test
  void byDefault_lossAfterAPermittedCall_rollsBackTheTransactionOfTheCaller() {
    assertLost(writing(plain("a"), loss("a")));

    assertThat(ends).containsExactly("rollback ");
  }

  /** A retry would repeat what the method has done. */
  @Test
  void byDefault_lossWithoutAWritingTransaction_failsNothing() {
    plain("a", loss("a"), readOnly()).run();

    assertThat(ends).containsExactly("commit ");
  }

  private Runnable lossOfShared(LockType type) {
    return () -> {
      store.delete(type, "lock:a");
      time.advance(Duration.ofMinutes(1));
      assertLost(LockAssert::assertHeld);
    };
  }

  @Test
  void byDefault_lossOfAReadLock_commits() {
    methods.read(writing(lossOfShared(LockType.READ_WRITE)));

    assertThat(ends).containsExactly("commit ");
  }

  @Test
  void byDefault_lossOfAPermit_commits() {
    methods.permit(writing(lossOfShared(LockType.SEMAPHORE)));

    assertThat(ends).containsExactly("commit ");
  }

  @Test
  void byDefault_lossOfAJob_rollsBack() {
    target.ofJob = writing(loss("a"));

    assertLost(methods::job);

    assertThat(ends).containsExactly("rollback ");
  }

  @Test
  void byDefault_lossOfAFencedJob_rollsBack() {
    beans.registerSingleton("databases", (FencedCalls.Databases) call -> {});
    target.ofJob = writing(loss("a"));

    assertLost(methods::fencedJob);

    assertThat(ends).containsExactly("rollback ");
  }

  @Test
  void loss_withFailOnLossFalse_commits() {
    methods.lenient(writing(loss("a")));

    assertThat(ends).containsExactly("commit ");
  }

  /** The caller would repeat work that has been done. */
  @Test
  void loss_afterACommit_doesNotFailTheCall() {
    guarded("a", writing(), loss("a"), readOnly()).run();

    assertThat(ends).containsExactly("commit a", "commit ");
  }

  @Test
  void loss_afterACommit_rollsBackTheNextTransaction() {
    assertLost(guarded("a", writing(), writing(loss("a"))));

    assertThat(ends).containsExactly("commit a", "rollback ");
  }

  @Test
  void loss_afterAReadOnlyCommit_failsTheCall() {
    assertLost(guarded("a", readOnly(), loss("a")));
  }

  @Test
  void loss_afterTheReleaseOfASavepoint_failsTheCall() {
    Runnable call = guarded("a", () -> with(PROPAGATION_NESTED), loss("a"));

    assertLost(writing(call, FAILING));
  }

  @Test
  void loss_afterAFailedCommit_failsTheCall() {
    duringCommit =
        () -> {
          throw new TransactionSystemException("planned");
        };

    assertLost(guarded("a", () -> catchThrowable(writing()::run), loss("a")));
  }

  /** Read-only is only a hint for many drivers. */
  @Test
  void loss_rollsBackAReadOnlyTransaction() {
    assertLost(guarded("a", readOnly(loss("a"))));

    assertThat(ends).containsExactly("rollback ");
  }

  @Test
  void readOnlyTransaction_thatBeginsAfterTheLoss_isRolledBackWithoutAnException() {
    assertLost(guarded("a", loss("a"), readOnly(), () -> ends.add("goes on")));

    assertThat(ends).containsExactly("rollback ", "goes on");
  }

  @ParameterizedTest
  @ValueSource(strings = {"template", "interceptor", "manager field", "template field"})
  void manager_thatIsNoBean_isFoundThrough(String way) {
    manager.setTransactionExecutionListeners(List.of());
    TransactionTemplate template = new TransactionTemplate(manager);
    TransactionInterceptor interceptor = new TransactionInterceptor();
    interceptor.setTransactionManager(manager);
    switch (way) {
      case "template" -> GuardedManagers.add(template);
      case "interceptor" -> GuardedManagers.add(interceptor);
      case "manager field" -> GuardedManagers.addFieldsOf(new WithManager(manager));
      default -> GuardedManagers.addFieldsOf(new WithTemplate(template));
    }

    assertLost(guarded("a", writing(loss("a"))));

    assertThat(ends).containsExactly("rollback ");
  }
}
