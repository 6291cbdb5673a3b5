package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.under;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** One helper serves a harmless lock on a cache and a lock on the stock, in one transaction. */
abstract class AcceptedMistakesContract {

  abstract String url();

  private BankApplication accepting(String entry) {
    return new BankApplication(url(), Access.JDBC, "holdfast.lock.accepted-mistakes=" + entry);
  }

  /** Calls a second helper, so that the lines that matter are two frames above the request. */
  private static void withLock(BankApplication app, String name) {
    under(app.locks.reentrantLock(name), () -> {});
  }

  private static void order(BankApplication app) {
    app.bank.inTransaction(() -> {
      withLock(app, "cache:1");
      withLock(app, "stock:1");
    });
  }

  private List<Finding> findings() {
    try (BankApplication app =
        new BankApplication(url(), Access.JDBC, "holdfast.lock.mistakes=warn")) {
      return app.findingsOf(() -> order(app));
    }
  }

  private static void assertOnlyTheStockIsRefused(BankApplication app, Runnable work) {
    assertThatIllegalStateException().isThrownBy(work::run).withMessageContaining("'stock:1'");
    assertThat(app.findings()).hasSize(1);
  }

  @Test
  void eachCallOfTheHelper_hasAFindingThatNamesItsLine() {
    List<Finding> found = findings();

    assertThat(found)
        .hasSize(2)
        .allSatisfy(each ->
            assertThat(each.problem())
                .containsPattern("\\.order\\(AcceptedMistakesContract.java:\\d+\\)"));
    assertThat(found).extracting(Finding::id).containsExactly("cache:*", "stock:*");
  }

  @Test
  void entryOfTheCache_leavesTheStockReported() {
    Finding ofCache =
        findings().stream()
            .filter(each -> each.problem().contains("'cache:1'"))
            .findAny()
            .orElseThrow();

    try (BankApplication app = accepting(ofCache.id())) {
      assertOnlyTheStockIsRefused(app, () -> order(app));
    }
  }

  @Test
  void nameOfTheCache_leavesTheStockReported() {
    try (BankApplication app = accepting("cache:*")) {
      assertOnlyTheStockIsRefused(app, () -> order(app));
    }
  }

  @Test
  void nameOfTheCache_leavesTheStockReportedAtTheSameLine() {
    try (BankApplication app = accepting("cache:*")) {
      Runnable both = () -> List.of("cache:1", "stock:1").forEach(name -> withLock(app, name));

      assertOnlyTheStockIsRefused(app, () -> app.bank.inTransaction(both));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lock-in-transaction:a.Locks.run@a.Shop.order:52",
        "release-before-commit:a.Locks.run@a.Shop.order",
        "snapshot-before-lock:a.Shop.order:52"
      })
  void entryWithACallerOrALine_failsTheStart(String entry) {
    assertThatThrownBy(() -> accepting(entry))
        .rootCause()
        .hasMessageContainingAll(entry, "Replace it with the name of the lock");
  }

  @Test
  void name_acceptsAnAnnotatedMethod() {
    try (BankApplication app = accepting("account")) {
      app.bank.repeatable(app.afterARead(() -> app.bank.locked(app::deposit)));

      assertThat(app.findings()).isEmpty();
    }
  }

  private static void inOwnTransaction(BankApplication app) {
    new TransactionTemplate(app.context.getBean(PlatformTransactionManager.class))
        .executeWithoutResult(status -> app.locks.reentrantLock("own").lock());
  }

  @Test
  void placeOfALockInCode_isAcceptedOnlyByAnEntryOfItsKind() {
    String place = AcceptedMistakesContract.class.getName() + ".inOwnTransaction";
    try (BankApplication app = accepting("release-before-commit:" + place)) {
      assertThatIllegalStateException().isThrownBy(() -> inOwnTransaction(app));
    }
    try (BankApplication app = accepting("lock-in-transaction:" + place)) {
      assertThat(app.findingsOf(() -> inOwnTransaction(app))).isEmpty();
      app.locks.reentrantLock("own").unlock();
    }
  }
}
