package io.holdfast.lock.spring.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.fail;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.MistakePolicy;
import io.holdfast.lock.spring.internal.call.CallFixture;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Which annotated calls may request their lock inside a transaction. */
class TransactionPolicyTest extends CallFixture {

  static class Methods {
    @Transactional
    public void writes(Runnable body) {
      body.run();
    }

    @Transactional(readOnly = true)
    public void reads(Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock", key = "#{#keys}")
    public void mutex(List<String> keys, Runnable body) {
      body.run();
    }

    @DistributedLock("lock:a")
    @Transactional
    public void joins(Runnable body) {
      body.run();
    }

    @DistributedLock("lock:a")
    @Transactional(propagation = Propagation.SUPPORTS)
    public void supports() {}

    @DistributedLock("lock:a")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void suspends() {}

    @Transactional
    public void suspends(Runnable body) {
      body.run();
    }

    @DistributedLock(name = "lock:a", allowInTransaction = true)
    public void permitted() {}

    @DistributedLock(name = "shared", kind = LockKind.WRITE)
    public void write() {}

    @DistributedLock(name = "shared", kind = LockKind.READ)
    public void read() {}

    @DistributedLock(name = "limit", kind = LockKind.PERMIT, permits = 2)
    public void permit() {}
  }

  private static final String METHODS = Methods.class.getName();

  private final Methods methods = proxy(new Methods());

  TransactionPolicyTest() {
    GuardedManagers.add(manager);
  }

  private Runnable mutex(String keys, Runnable... steps) {
    return () -> methods.mutex(keys(keys), all(steps));
  }

  private Mistakes use(MistakePolicy policy, String... accepted) {
    Mistakes mistakes = new Mistakes(policy, List.of(accepted));
    beans.registerSingleton("mistakes", mistakes);
    return mistakes;
  }

  private void assertRefused(Runnable work) {
    assertThatIllegalStateException()
        .isThrownBy(work::run)
        .withMessageContaining("(lock-in-transaction)");
    assertAllReleased();
  }

  @Test
  void mutex_isRefusedBeforeItsMethodRuns() {
    assertRefused(() -> methods.writes(mutex("a", () -> fail("the method has run"))));
  }

  /** A request would end with a timeout instead. */
  @Test
  void mutex_isRefusedBeforeAnyRequest() {
    mutex(
            "a",
            elsewhere(() ->
                assertThatIllegalStateException().isThrownBy(() -> inTransaction(mutex("a")))))
        .run();
  }

  @Test
  void writeLock_isRefused() {
    assertRefused(() -> methods.writes(methods::write));
  }

  @Test
  void refusal_namesTheOwnerTheFixAndThePermission() {
    assertThatIllegalStateException()
        .isThrownBy(() -> methods.writes(mutex("a")))
        .withMessageContainingAll(
            METHODS
                + ".mutex requests lock 'lock:a' inside the transaction of "
                + METHODS
                + ".writes",
            "Put the lock on " + METHODS + ".writes",
            "or begin that transaction inside the locked method",
            "set allowInTransaction = true on " + METHODS + ".mutex");
  }

  @Test
  void secondLock_ofALockedTransaction_isRefused() {
    assertRefused(() -> methods.joins(mutex("ab")));
  }

  @Test
  void lockOfAnEnclosingCall_isReused() {
    methods.joins(mutex("a"));

    assertThat(ends).containsExactly("commit a");
  }

  @Test
  void lockOfTheTransaction_isReused() {
    methods.writes(all(methods::permitted, mutex("a")));

    assertThat(ends).containsExactly("commit a");
  }

  @Test
  void methodThatSuspendsTheTransaction_releasesAtItsOwnEnd() {
    methods.writes(methods::suspends);

    assertThat(ends).containsExactly("commit a", "commit ");
  }

  /** Spring gives the transactions of both methods the same name. */
  @Test
  void methodThatSuspendsTheTransactionOfItsOverload_releasesAtItsOwnEnd() {
    methods.suspends(methods::suspends);

    assertThat(ends).containsExactly("commit a", "commit ");
  }

  @Test
  void call_whileTheTransactionIsSuspended_releasesAtItsOwnEnd() {
    methods.writes(() -> with(PROPAGATION_NOT_SUPPORTED, mutex("a")));

    assertThat(ends).containsExactly("commit ");
  }

  /** The method would release its lock before its own commit. */
  @Test
  void methodWhoseOwnTransactionIsOutsideItsLock_isRefused() {
    Methods misordered = proxyWithTransactionsOutside(new Methods());

    assertThatIllegalStateException()
        .isThrownBy(misordered::suspends)
        .withMessageContaining("holdfast.lock.annotation.order");
  }

  @Test
  void readerAndPermit_run() {
    methods.writes(all(methods::read, methods::permit));

    assertThat(ends).containsExactly("commit ");
  }

  @Test
  void readOnlyTransaction_keepsTheLock() {
    methods.reads(all(mutex("a"), methods::supports));

    assertThat(ends).containsExactly("commit a");
  }

  @Test
  void readOnlyTransaction_thatTheLockedMethodJoinsToWrite_isRefused() {
    assertRefused(() -> methods.reads(() -> methods.joins(NOTHING)));
  }

  @Test
  void readOnlyTransaction_thatAnEnclosingMethodHasJoinedToWrite_isRefused() {
    assertRefused(() -> methods.reads(() -> methods.writes(() -> methods.reads(mutex("a")))));
  }

  @Test
  void readOnlyTemplate_thatSuspendsAWriter_isNotRefused() {
    TransactionTemplate reader = new TransactionTemplate(manager);
    reader.setReadOnly(true);
    reader.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);

    methods.writes(
        () -> methods.writes(() -> reader.executeWithoutResult(any -> mutex("a").run())));

    assertThat(ends).containsExactly("commit a", "commit ");
  }

  private static Runnable afterCommit(Runnable action) {
    return () ->
        TransactionSynchronizationManager.registerSynchronization(
            new TransactionSynchronization() {
              @Override
              public void afterCommit() {
                action.run();
              }
            });
  }

  @Test
  void call_afterTheCommit_runs() {
    methods.writes(afterCommit(mutex("a", () -> ends.add("ran"))));

    assertThat(ends).containsExactly("commit ", "ran");
    assertAllReleased();
  }

  @Test
  void call_inANewTransactionAfterTheCommit_isRefused() {
    assertRefused(() -> methods.writes(afterCommit(() -> inTransaction(mutex("a")))));
  }

  @Test
  void transactionWithoutADatabase_isNoReasonToRefuse() {
    PseudoTransactionManager pseudo = new PseudoTransactionManager();
    GuardedManagers.add(pseudo);

    new TransactionTemplate(pseudo).executeWithoutResult(any -> all(mutex("a"), holds("a")).run());

    assertAllReleased();
  }

  @Test
  void acceptedMistake_keepsTheLockUntilTheCommit() {
    Mistakes mistakes = use(MistakePolicy.FAIL, "lock:*");

    methods.writes(mutex("a"));

    assertThat(ends).containsExactly("commit a");
    assertThat(mistakes.findings()).isEmpty();
  }

  @Test
  void policyWarn_warns_andKeepsTheLockUntilTheCommit() {
    Mistakes mistakes = use(MistakePolicy.WARN);

    methods.writes(mutex("a"));

    assertThat(ends).containsExactly("commit a");
    assertThat(mistakes.findings())
        .extracting(Finding::kind)
        .containsExactly("lock-in-transaction");
  }

  @Test
  void policyOff_keepsTheLockUntilTheCommit() {
    use(MistakePolicy.OFF);

    methods.writes(mutex("a"));

    assertThat(ends).containsExactly("commit a");
  }

  @Test
  void refusal_offersTheDeclaredNameWithAStarForItsKey() {
    assertThatIllegalStateException()
        .isThrownBy(() -> methods.writes(mutex("ab")))
        .withMessageEndingWith("accepted-mistakes=lock:*");
    assertThatIllegalStateException()
        .isThrownBy(() -> methods.writes(() -> methods.joins(NOTHING)))
        .withMessageEndingWith("accepted-mistakes=lock:a");
  }

  @Test
  void mutex_afterTheReleaseOfASavepoint_isRefused() {
    assertRefused(
        () -> methods.writes(all(() -> with(TransactionTemplate.PROPAGATION_NESTED), mutex("a"))));
  }
}
