package io.holdfast.lock.spring.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.fencing.MySqlServer;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import java.sql.ResultSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.StatementCallback;

/** Runs the contracts on a real MySQL server. */
@DisplayName("[mysql]")
@Tag("ci")
@EnabledIf(
    value = "io.holdfast.lock.fencing.MySqlServer#isAvailable",
    disabledReason = "MySQL is not installed")
class MySqlMistakesIT {

  private static final String READ_COMMITTED =
      "&sessionVariables=transaction_isolation='READ-COMMITTED'";

  private static MySqlServer server;
  private static String url;

  @BeforeAll
  static void start() {
    server = MySqlServer.start();
    url = server.createDatabase("bank");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Nested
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

  @Nested
  @Tag("slow")
  class AcceptedMistakes extends AcceptedMistakesContract {
    @Override
    String url() {
      return url;
    }
  }

  @Nested
  class LoadedEntities extends LoadedEntitiesContract {
    @Override
    String url() {
      return url + READ_COMMITTED;
    }
  }

  @Nested
  @Tag("slow")
  class LongTransactions extends LongTransactionContract {
    @Override
    String url() {
      return url + READ_COMMITTED;
    }
  }

  /** With this option, the driver closes a stream for any other query. */
  @ParameterizedTest
  @ValueSource(strings = {"warn", "fail"})
  void firstCalls_duringAStream_leaveTheStreamAlone(String policy) {
    try (BankApplication app =
        new BankApplication(
            url + "&clobberStreamingResults=true",
            Access.JDBC,
            "holdfast.lock.mistakes=" + policy)) {
      StatementCallback<Void> stream =
          statement -> {
            statement.setFetchSize(Integer.MIN_VALUE);
            try (ResultSet rows = statement.executeQuery("SELECT id FROM account ORDER BY id")) {
              assertThat(rows.next()).isTrue();
              app.bank.permitted(() -> {});
              app.bank.fencedRow(1, () -> {});

              assertThat(rows.next()).isTrue();
              assertThat(rows.getInt(1)).isEqualTo(2);
            }
            return null;
          };

      app.bank.inTransaction(
          app.afterARead(() -> {
            app.jdbc.execute(stream);
          }));

      assertThat(app.findings()).isEmpty();
    }
  }

  /** The driver does not see the writes of a function, so only the server can reject them. */
  @ParameterizedTest
  @CsvSource({"false, SELECT 1", "true, SET TRANSACTION READ WRITE"})
  void failOnLoss_readOnlyTransactionThatTheServerLetsWrite_rollsBack(
      boolean propagates, String firstStatement) {
    try (BankApplication app =
        new BankApplication(url + "&readOnlyPropagatesToServer=" + propagates, Access.JDBC)) {
      app.jdbc.execute(
          "CREATE FUNCTION IF NOT EXISTS deposit() RETURNS INT DETERMINISTIC"
              + " BEGIN UPDATE account SET balance = 1; RETURN 1; END");
      Runnable work =
          () -> {
            app.jdbc.execute(firstStatement);
            app.jdbc.execute("SELECT deposit()");
            app.loseLock();
          };

      assertThatThrownBy(() -> app.bank.onlyFailingOnLoss(() -> app.bank.readOnly(work)))
          .isInstanceOf(LeaseLostException.class);

      assertThat(app.balance()).isZero();
    }
  }
}
