package io.holdfast.lock.spring.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.fencing.MariaDbServer;
import io.holdfast.lock.spring.internal.mistakes.Finding;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import java.sql.ResultSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.client.result.Result;
import org.springframework.jdbc.core.StatementCallback;

/** Runs the contract on a real MariaDB server. */
@DisplayName("[mariadb]")
@Tag("ci")
@EnabledIf(
    value = "io.holdfast.lock.fencing.MariaDbServer#isAvailable",
    disabledReason = "MariaDB is not installed")
class MariaDbMistakesIT {

  private static MariaDbServer server;
  private static String url;

  @BeforeAll
  static void start() {
    server = MariaDbServer.start();
    url = server.createDatabase("bank");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Nested
  @Tag("slow")
  class WithJdbc extends MistakesContract {
    WithJdbc() {
      super(Access.JDBC);
    }

    @Override
    String url() {
      return url;
    }
  }

  @Nested
  @Tag("slow")
  class WithJpa extends MistakesContract {
    WithJpa() {
      super(Access.JPA);
    }

    @Override
    String url() {
      return url;
    }
  }

  @Nested
  @Tag("slow")
  class WithMyBatis extends MistakesContract {
    WithMyBatis() {
      super(Access.MYBATIS);
    }

    @Override
    String url() {
      return url;
    }
  }

  /** Only the driver's internal state shows whether the transaction has a snapshot yet. */
  @Test
  void call_isReportedOnlyAfterTheFirstStatement() {
    try (BankApplication app = new BankApplication(url, Access.JDBC)) {
      Runnable call = () -> app.bank.locked(app::deposit);

      assertThat(app.findingsOf(() -> app.bank.repeatable(call))).isEmpty();
      assertThat(app.findingsOf(() -> app.bank.repeatable(app.afterARead(call))))
          .extracting(Finding::kind)
          .containsExactly("snapshot-before-lock");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"warn", "fail"})
  void firstCalls_duringAStream_leaveTheStreamAlone(String policy) {
    try (BankApplication app =
        new BankApplication(url, Access.JDBC, "holdfast.lock.mistakes=" + policy)) {
      StatementCallback<Void> stream =
          statement -> {
            statement.setFetchSize(1);
            try (ResultSet rows = statement.executeQuery("SELECT id FROM account ORDER BY id")) {
              assertThat(rows.next()).isTrue();
              app.bank.locked(() -> {});
              assertThat(rows.unwrap(Result.class).loaded()).isFalse();
              assertThat(rows.next()).isTrue();
              assertThat(rows.getInt(1)).isEqualTo(2);
            }
            return null;
          };

      app.bank.inTransaction(
          app.afterARead(
              () -> {
                app.jdbc.execute(stream);
                app.balance();
              }));

      assertThat(app.findings()).extracting(Finding::kind).contains("snapshot-before-lock");
    }
  }
}
