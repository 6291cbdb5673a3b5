package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.afterCommit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Locked methods that a listener or a callback calls after the commit. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class AfterCommitTest {

  private static final String URL = "jdbc:h2:mem:ended;DB_CLOSE_DELAY=-1";
  private static final String REFUSAL = "Bank.locked is refused, so its work is not done";

  private static BankApplication app;
  private final Bank bank = app.bank;

  @BeforeAll
  static void start() {
    app = new BankApplication(URL, Access.JPA);
    app.context.addApplicationListener(
        TransactionalApplicationListener.forPayload(payload -> {
          if (payload instanceof Runnable work) {
            work.run();
          }
        }));
  }

  @AfterAll
  static void stop() {
    app.close();
  }

  @BeforeEach
  void reset() {
    app.reset();
  }

  private void inListener(Runnable work) {
    bank.inTransaction(() -> app.context.publishEvent(work));
  }

  private void lockedDeposit() {
    bank.locked(app::deposit);
  }

  @Test
  void writer_inACallback_isRefusedWithAllFixes() {
    assertThatIllegalStateException()
        .isThrownBy(() -> bank.inTransaction(() -> afterCommit(this::lockedDeposit)))
        .withMessageContainingAll(
            "@Async", "REQUIRES_NEW", "readOnly", "accepted-mistakes=write-after-commit:");
  }

  @Test
  void writer_inAListener_isLoggedEachTime(CapturedOutput log) {
    inListener(this::lockedDeposit);
    inListener(this::lockedDeposit);

    assertThat(log.getAll().lines())
        .filteredOn(line -> line.contains(REFUSAL))
        .hasSize(2)
        .allMatch(line -> line.contains("ERROR"));
  }

  /** The end of the first method makes Spring forget the transaction, which is still bound. */
  @Test
  void writer_afterAnotherTransactionalMethod_isRefused(CapturedOutput log) {
    inListener(() -> {
      bank.readOnly(app::balance);
      lockedDeposit();
    });

    assertThat(log).contains(REFUSAL);
  }

  @Test
  void writer_thatReusesTheLockOfTheEndedTransaction_isRefused() {
    assertThatIllegalStateException()
        .isThrownBy(() -> bank.locked(() -> afterCommit(this::lockedDeposit)))
        .withMessageContaining("write-after-commit");
  }

  @Test
  void writer_onAnotherThreadOrWithANewTransaction_deposits() {
    inListener(() -> CompletableFuture.runAsync(this::lockedDeposit).join());
    inListener(() -> bank.lockedInNewTransaction(app::deposit));

    assertThat(app.balance()).isEqualTo(2);
  }

  @Test
  void writer_afterTheCommitOfAnotherDatabase_deposits() {
    JdbcTransactionManager other =
        new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));

    new TransactionTemplate(other)
        .executeWithoutResult(any -> app.context.publishEvent((Runnable) this::lockedDeposit));

    assertThat(app.balance()).isOne();
  }

  @Test
  void listener_thatReadsAndSendsAMailUnderALock_runs() {
    List<String> mails = new ArrayList<>();
    Runnable send = () -> mails.add("balance " + app.balance());

    inListener(() -> bank.onlyLocked(send));
    inListener(() -> bank.lockedReadOnly(send));

    assertThat(mails).containsExactly("balance 0", "balance 0");
  }

  @Test
  void writer_withTheOfferedEntry_runs() {
    String entry =
        "holdfast.lock.accepted-mistakes=write-after-commit:" + Bank.class.getName() + ".locked";
    try (BankApplication lenient = new BankApplication(URL, Access.JDBC, entry)) {
      lenient.bank.inTransaction(() -> afterCommit(() -> lenient.bank.locked(lenient::deposit)));

      assertThat(lenient.balance()).isOne();
    }
  }

  /** Hibernate calls such listeners, like those of entities, while it flushes for the commit. */
  @Test
  void writer_duringTheFlushOfTheCommit_deposits() {
    EntityManager entities =
        SharedEntityManagerCreator.createSharedEntityManager(
            app.context.getBean(EntityManagerFactory.class));
    SessionEventListener onFlush =
        new SessionEventListener() {
          @Override
          public void flushStart() {
            bank.permitted(() -> app.jdbc.update("UPDATE account SET balance = 7 WHERE id = 2"));
          }
        };

    bank.inTransaction(() -> {
      app.deposit();
      entities.unwrap(Session.class).addEventListeners(onFlush);
    });

    assertThat(List.of(app.balance(1), app.balance(2))).containsExactly(1, 7);
  }

  @Test
  void writer_inTheFirstOfAllCallbacks_isRefused() {
    TransactionSynchronization first =
        new TransactionSynchronization() {
          @Override
          public int getOrder() {
            return HIGHEST_PRECEDENCE;
          }

          @Override
          public void afterCommit() {
            lockedDeposit();
          }
        };

    assertThatIllegalStateException()
        .isThrownBy(() ->
            bank.inTransaction(
                () -> TransactionSynchronizationManager.registerSynchronization(first)))
        .withMessageContaining("write-after-commit");
  }
}
