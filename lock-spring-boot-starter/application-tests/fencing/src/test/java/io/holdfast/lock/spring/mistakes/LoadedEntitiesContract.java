package io.holdfast.lock.spring.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Which JPA entities from before a fenced call are mistakes, on a real database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LoadedEntitiesContract {

  private BankApplication app;

  /** Returns a database whose default level is READ COMMITTED, which late claims need. */
  abstract String url();

  @BeforeAll
  void start() {
    app = new BankApplication(url(), Access.JPA, "holdfast.lock.mistakes=fail");
  }

  @AfterAll
  void stop() {
    app.close();
  }

  @BeforeEach
  void reset() {
    app.reset();
  }

  private void fencedDeposit() {
    app.bank.fencedRow(1, app::deposit);
  }

  private void assertDeposits(Runnable work) {
    assertThat(app.findingsOf(work)).isEmpty();
    assertThat(app.balance()).isOne();
  }

  @Test
  void entityOfTheCaller_isRefused() {
    assertThatIllegalStateException()
        .isThrownBy(() -> app.bank.readCommitted(app.afterARead(this::fencedDeposit)))
        .withMessageContaining("entity-before-lock");
  }

  @Test
  void entityThatWasOnlyPersisted_isNoMistake() {
    Runnable work =
        () -> {
          app.open(3);
          fencedDeposit();
        };

    assertDeposits(() -> app.bank.inTransaction(work));
  }

  @Test
  void entityOfAnEnclosingFencedCall_isNoMistake() {
    assertDeposits(() -> app.bank.fencedRow(2, app.afterARead(this::fencedDeposit)));
  }
}
