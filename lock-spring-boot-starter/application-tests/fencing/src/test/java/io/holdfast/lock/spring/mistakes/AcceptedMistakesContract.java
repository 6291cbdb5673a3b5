package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.under;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
    app.bank.inTransaction(
        () -> {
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
        .allSatisfy(
            each ->
                assertThat(each.problem())
                    .containsPattern("\\.order\\(AcceptedMistakesContract.java:\\d+\\)"));
    assertThat(found.get(0).id()).isNotEqualTo(found.get(1).id());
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
  @ValueSource(strings = {"lock-in-transaction", "release-before-commit", "snapshot-before-lock"})
  void entryWithoutLines_acceptsAllCallsOfTheHelperInThatTransaction(String kind) {
    String entry =
        "%s:%s.under@%s.inTransaction"
            .formatted(kind, BankApplication.class.getName(), Bank.class.getName());

    try (BankApplication app = accepting(entry)) {
      assertThat(app.findingsOf(() -> order(app))).isEmpty();
    }
  }

  @Test
  void name_acceptsAnAnnotatedMethod() {
    try (BankApplication app = accepting("account")) {
      app.bank.repeatable(app.afterARead(() -> app.bank.locked(app::deposit)));

      assertThat(app.findings()).isEmpty();
    }
  }

  /** Locks in one method, and unlocks in another. */
  private record Helper(Lock lock) {
    void begin() {
      lock.lock();
    }

    void end() {
      lock.unlock();
    }
  }

  @Test
  void entryOfARelease_acceptsTheRequestOfTheSameHelper() {
    String entry =
        "release-before-commit:%s.end@%s.inTransaction"
            .formatted(Helper.class.getName(), Bank.class.getName());

    try (BankApplication app = accepting(entry)) {
      Helper cache = new Helper(app.locks.reentrantLock("cache:1"));
      Runnable work =
          () -> {
            cache.begin();
            cache.end();
            withLock(app, "stock:1");
          };

      assertOnlyTheStockIsRefused(app, () -> app.bank.inTransaction(work));
    }
  }
}
