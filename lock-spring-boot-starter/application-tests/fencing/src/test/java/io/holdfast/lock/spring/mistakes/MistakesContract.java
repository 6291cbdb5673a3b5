package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.afterCommit;
import static io.holdfast.lock.spring.mistakes.BankApplication.under;
import static io.holdfast.lock.spring.mistakes.BankApplication.untilCompletion;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Wrong and right transactions on a real database, with the default settings. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MistakesContract {

  private final Access access;
  private BankApplication app;
  private Bank bank;
  private Lock lock;

  MistakesContract(Access access) {
    this.access = access;
  }

  abstract String url();

  @BeforeAll
  void start() {
    app = new BankApplication(url(), access);
    bank = app.bank;
    lock = app.locks.reentrantLock("account");
  }

  @AfterAll
  void stop() {
    app.close();
  }

  @BeforeEach
  void reset() {
    app.reset();
  }

  private void assertRefused(String kind, Runnable work) {
    assertThatIllegalStateException()
        .isThrownBy(work::run)
        .withMessageContainingAll(kind, "accepted-mistakes=account");
    assertThat(app.balance()).isZero();
  }

  private void assertDeposits(Runnable work) {
    List<Finding> before = app.findings();
    work.run();
    assertThat(app.findings()).isEqualTo(before);
    assertThat(app.balance()).isOne();
  }

  /**
   * Runs a transaction twice. Each run reads the account before it deposits, and the second run
   * begins directly after the first run's read.
   */
  private void assertBothDeposit(Consumer<Runnable> transaction, Runnable deposit) {
    AtomicReference<CompletableFuture<?>> second = new AtomicReference<>();
    Runnable startSecond =
        () -> {
          second.set(CompletableFuture.runAsync(() -> transaction.accept(afterBalance(deposit))));
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> second.get().isDone() || !app.locks.admin().localWaiters().isEmpty());
          deposit.run();
        };

    List<Finding> found =
        app.findingsOf(() -> {
          transaction.accept(afterBalance(startSecond));
          second.get().join();
        });

    assertThat(found).isEmpty();
    assertThat(app.balance()).isEqualTo(2);
  }

  private Runnable afterBalance(Runnable work) {
    return () -> {
      app.balance();
      work.run();
    };
  }

  private void depositWithAuditLog() {
    app.deposit();
    bank.inNewTransaction(() -> app.jdbc.update("UPDATE account SET balance = 7 WHERE id = 2"));
  }

  private void assertRolledBack(Runnable work) {
    assertThatThrownBy(work::run).isInstanceOf(LeaseLostException.class);
    assertThat(app.balance()).isZero();
  }

  private void lockedDeposit() {
    bank.locked(app::deposit);
  }

  private void depositAndLoseLock() {
    app.deposit();
    app.loseLock();
  }

  @Test
  void lockInCode_insideATransaction_isRefusedBeforeItsWorkRuns() {
    assertRefused(
        "lock-in-transaction",
        () -> bank.inTransaction(() -> under(lock, () -> fail("the work has run"))));
  }

  @Test
  void lockInCode_untilTheCompletion_isRefused() {
    assertRefused(
        "lock-in-transaction", () -> bank.inTransaction(() -> untilCompletion(lock, app::deposit)));
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // The transaction unlocks.
  void unlock_ofAnOlderLockBeforeTheCommit_refusesTheCommit() {
    lock.lock();

    assertRefused(
        "release-before-commit",
        () ->
            bank.inTransaction(() -> {
              app.deposit();
              lock.unlock();
            }));
  }

  @Test
  void unlock_afterTheTransaction_isRight() {
    assertDeposits(() -> under(lock, () -> bank.inTransaction(app::deposit)));
  }

  @Test
  void tryHoldFor_afterARead_isRight() {
    Runnable guarded =
        () -> {
          assertThat(app.locks.lock("guard").tryHoldFor(Duration.ofHours(1))).isTrue();
          app.deposit();
        };

    assertDeposits(() -> bank.repeatable(app.afterARead(guarded)));
  }

  @Test
  void adviceForALockInCode_withTheAnnotation_losesNoUpdate() {
    assertBothDeposit(bank::locked, app::deposit);
  }

  @Test
  void adviceForALockInCode_withALockInCode_losesNoUpdate() {
    assertBothDeposit(work -> under(lock, () -> bank.inTransaction(work)), app::deposit);
  }

  @Test
  void adviceForALockInCode_withAnAuditLog_losesNoUpdate() {
    assertBothDeposit(bank::locked, this::depositWithAuditLog);
  }

  @Test
  void adviceForACall_atRepeatableRead_losesNoUpdate() {
    assertBothDeposit(bank::lockedRepeatable, this::lockedDeposit);
  }

  @Test
  void adviceForACall_atSerializable_losesNoUpdate() {
    assertBothDeposit(bank::lockedSerializable, this::lockedDeposit);
  }

  @Test
  void adviceForACall_ofAFencedMethod_losesNoUpdate() {
    assertBothDeposit(
        work -> bank.fencedRepeatableRow(1, work), () -> bank.fencedRow(1, app::deposit));
  }

  @Test
  void adviceForALoadedEntity_losesNoUpdate() {
    assertBothDeposit(work -> bank.fencedRow(1, work), () -> bank.fencedRow(1, app::deposit));
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // The callback unlocks.
  void unlock_inAfterCommit_isRight() {
    Runnable work =
        () -> {
          afterCommit(() -> lock.unlock());
          app.deposit();
        };
    lock.lock();

    assertDeposits(() -> bank.inTransaction(work));
  }

  @Test
  void call_insideATransaction_isRefusedBeforeItRuns_atEachLevel() {
    Runnable call = () -> bank.locked(() -> fail("the method has run"));

    assertRefused("lock-in-transaction", () -> bank.readCommitted(call));
    assertRefused("lock-in-transaction", () -> bank.repeatable(call));
    assertRefused("lock-in-transaction", () -> bank.serializable(call));
  }

  @Test
  void call_insideATransaction_namesItsCaller() {
    String type = Bank.class.getName();

    assertThatIllegalStateException()
        .isThrownBy(() -> bank.repeatable(this::lockedDeposit))
        .withMessageContainingAll(
            type + ".locked requests", "Put the lock on " + type + ".repeatable");
  }

  @Test
  void callWithoutTransactional_insideATransaction_isRefused() {
    assertRefused(
        "lock-in-transaction", () -> bank.inTransaction(() -> bank.onlyLocked(app::deposit)));
  }

  @Test
  void call_thatIsPermitted_keepsItsLockUntilTheCommit() {
    Runnable work =
        () -> {
          bank.permitted(app::deposit);
          afterCommit(() -> assertThat(app.locks.admin().localLeases()).hasSize(1));
        };

    assertDeposits(() -> bank.inTransaction(work));
  }

  @Test
  void call_afterTheCommit_isRight() {
    Runnable call = () -> bank.onlyLocked(() -> bank.inNewTransaction(app::deposit));

    assertDeposits(() -> bank.inTransaction(() -> afterCommit(call)));
  }

  @Test
  void call_ofAReader_isRight() {
    assertDeposits(() -> bank.inTransaction(() -> bank.reading(app::deposit)));
  }

  @Test
  void call_withATransactionOfItsOwn_isRight() {
    assertDeposits(
        () -> bank.repeatable(app.afterARead(() -> bank.lockedInNewTransaction(app::deposit))));
  }

  @Test
  void call_whoseLockIsOlderThanTheTransaction_isRight() {
    assertDeposits(
        () -> bank.onlyLocked(() -> bank.repeatable(app.afterARead(this::lockedDeposit))));
  }

  @Test
  void call_thatOnlyNeedsAPermit_isRight() {
    assertDeposits(() -> bank.repeatable(app.afterARead(() -> bank.limited(app::deposit))));
  }

  @Test
  void call_inAReadOnlyTransaction_isRight() {
    assertThatNoException()
        .isThrownBy(
            () -> bank.repeatableReadOnly(app.afterARead(() -> bank.onlyLocked(app::balance))));
  }

  @Test
  void loss_byDefault_rollsBack() {
    assertRolledBack(() -> bank.locked(this::depositAndLoseLock));
  }

  @Test
  void failOnLoss_lossBeforeTheCommit_rollsBack() {
    assertRolledBack(() -> bank.failingOnLoss(this::depositAndLoseLock));
  }

  @Test
  void failOnLoss_transactionOfAnotherMethodWithin_rollsBack() {
    assertRolledBack(() -> bank.onlyFailingOnLoss(() -> bank.locked(this::depositAndLoseLock)));
  }

  @Test
  void failOnLoss_lossAfterTheCall_rollsBackTheCallersTransaction() {
    assertRolledBack(() ->
        bank.inTransaction(() -> {
          bank.failingOnLoss(app::deposit);
          app.loseLock();
        }));
  }

  @Test
  void failOnLoss_lossAfterTheCommit_doesNotFail() {
    assertDeposits(() ->
        bank.failingOnLoss(() -> {
          app.deposit();
          afterCommit(app::loseLock);
        }));
  }

  @Test
  void failOnLoss_lossAfterItsOwnTransaction_doesNotFailTheCaller() {
    assertDeposits(() ->
        bank.inTransaction(() -> {
          bank.failingOnLossInNewTransaction(app::deposit);
          app.loseLock();
        }));
  }

  @Test
  void failOnLoss_lossAfterAReadOnlyTransaction_fails() {
    assertRolledBack(() ->
        bank.onlyFailingOnLoss(() -> {
          bank.readOnly(app::balance);
          app.loseLock();
        }));
  }

  /** Returns the steps that a catch block has completed after a refused commit. */
  private List<String> stepsAfterARefusedCommit() {
    List<String> steps = new ArrayList<>();
    Runnable read =
        () -> {
          steps.add("read " + app.balance());
          afterCommit(() -> steps.add("committed"));
        };
    Runnable work =
        () -> {
          try {
            bank.inTransaction(this::depositAndLoseLock);
          } catch (LeaseLostException lost) {
            bank.readOnly(read);
            steps.add("refunded");
            bank.inTransaction(app::deposit);
            steps.add("wrote");
          }
        };
    assertRolledBack(() -> bank.onlyFailingOnLoss(work));
    return steps;
  }

  @Test
  void failOnLoss_catchBlock_canReadButNotWrite() {
    assertThat(stepsAfterARefusedCommit()).startsWith("read 0").endsWith("refunded");
  }

  /** A rollback would detach the entities of an open session, and skip the callbacks. */
  @Test
  void failOnLoss_readInACatchBlock_commits() {
    assertThat(stepsAfterARefusedCommit()).contains("committed");
  }

  /** MySQL's driver rejects the write itself. */
  @Test
  void failOnLoss_readOnlyTransactionThatHasEnabledWrites_rollsBack() {
    Runnable work =
        () -> {
          app.jdbc.execute("SET TRANSACTION READ WRITE");
          app.jdbc.update("UPDATE account SET balance = 1");
          app.loseLock();
        };

    assertThatThrownBy(() -> bank.onlyFailingOnLoss(() -> bank.readOnly(work)))
        .isInstanceOf(
            url().startsWith("jdbc:mysql")
                ? TransientDataAccessResourceException.class
                : LeaseLostException.class);

    assertThat(app.balance()).isZero();
  }

  @Test
  void failOnLoss_lossAfterTheCall_doesNotFailACallerThatCannotWrite() {
    Runnable work =
        () -> {
          bank.failingOnLoss(app::balance);
          app.loseLock();
        };

    assertThatNoException().isThrownBy(() -> bank.readOnly(work));
  }

  @Test
  void failOnLoss_lossAfterTheCall_doesNotFailAReadOnlyCallerWithASecondDatabase() {
    JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:"));
    Runnable work =
        () -> {
          other.execute("SELECT 1");
          bank.failingOnLoss(app::balance);
          app.loseLock();
        };

    assertThatNoException().isThrownBy(() -> bank.readOnly(work));
  }
}
