package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.under;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import java.io.Serial;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** What is still bound to a thread although Spring shows no transaction. */
@Tag("ci")
class HiddenTransactionTest {

  /** Has no synchronization, like Kafka's manager, so Spring shows no transaction within it. */
  private static final class Broker extends AbstractPlatformTransactionManager {
    @Serial private static final long serialVersionUID = 1;

    Broker() {
      setTransactionSynchronization(SYNCHRONIZATION_NEVER);
    }

    @Override
    protected Object doGetTransaction() {
      return this;
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {}

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  private static BankApplication app;
  private final Bank bank = app.bank;

  @BeforeAll
  static void start() {
    app = new BankApplication("jdbc:h2:mem:hidden;DB_CLOSE_DELAY=-1", Access.MYBATIS);
  }

  @AfterAll
  static void stop() {
    app.close();
  }

  @BeforeEach
  void reset() {
    app.reset();
  }

  private static Runnable inBroker(Runnable work) {
    return () -> new TransactionTemplate(new Broker()).executeWithoutResult(any -> work.run());
  }

  private void lockedDeposit() {
    bank.locked(app::deposit);
  }

  private void depositUnderALockInCode() {
    under(app.locks.reentrantLock("account"), app::deposit);
  }

  private void assertRefused(Runnable work) {
    assertThatIllegalStateException()
        .isThrownBy(() -> bank.inTransaction(inBroker(work)))
        .withMessageContainingAll("lock-in-transaction", "Bank.inTransaction");
    assertThat(app.balance()).isZero();
  }

  @Test
  void call_behindATransactionOfABroker_isRefused() {
    assertRefused(this::lockedDeposit);
  }

  @Test
  void lockInCode_behindATransactionOfABroker_isRefused() {
    assertRefused(this::depositUnderALockInCode);
  }

  @Test
  void call_whoseLockIsOlderThanBothTransactions_runs() {
    bank.locked(inBroker(this::lockedDeposit));

    assertThat(app.balance()).isOne();
  }

  /** The read binds another connection to the thread. */
  @Test
  void call_whileTheDatabaseTransactionIsSuspended_runs() {
    bank.inTransaction(
        () -> bank.suspending(app.afterARead(inBroker(() -> bank.onlyLocked(app::deposit)))));

    assertThat(app.balance()).isOne();
  }

  private void assertSeesARival(Runnable deposit) {
    bank.supporting(() -> {
      app.balance();
      app.jdbc.update("UPDATE account SET balance = 10");
      deposit.run();
    });
    assertThat(app.balance()).isEqualTo(11);
  }

  @Test
  void call_underSupports_doesNotReadFromTheCacheOfMyBatis() {
    assertSeesARival(() -> bank.onlyLocked(app::deposit));
  }

  @Test
  void lockInCode_underSupports_doesNotReadFromTheCacheOfMyBatis() {
    assertSeesARival(this::depositUnderALockInCode);
  }

  private boolean isLocked() {
    return !app.locks.admin().localLeases().isEmpty();
  }

  @Test
  void permittedCall_behindABroker_keepsItsLockUntilTheDatabaseCommits() {
    bank.inTransaction(() -> {
      inBroker(() -> bank.permitted(app::deposit)).run();
      assertThat(isLocked()).isTrue();
      inBroker(() -> bank.permitted(app::deposit)).run();
      bank.permitted(app::deposit);
    });

    assertThat(app.balance()).isEqualTo(3);
    assertThat(isLocked()).isFalse();
  }

  @Test
  void permittedCall_inAMethodThatJoinsBehindABroker_keepsItsLockToo() {
    bank.inTransaction(() -> {
      inBroker(() -> bank.inTransaction(() -> bank.permitted(app::deposit))).run();
      assertThat(isLocked()).isTrue();
    });

    assertThat(isLocked()).isFalse();
  }

  @Test
  void lossOfALockThatIsKeptBehindABroker_rollsBack() {
    assertThatExceptionOfType(LeaseLostException.class)
        .isThrownBy(() ->
            bank.inTransaction(() -> {
              inBroker(() -> bank.permitted(app::deposit)).run();
              app.loseLock();
            }));

    assertThat(app.balance()).isZero();
  }
}
