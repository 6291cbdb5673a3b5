package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.fencing.MySqlServer;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Runs the contract on a real MySQL server, with MySQL's own driver. */
@DisplayName("[mysql]")
@Tag("ci")
@DirtiesContext
@EnabledIf(
    value = "io.holdfast.lock.fencing.MySqlServer#isAvailable",
    disabledReason = "MySQL is not installed")
class MySqlFencedTransactionIT extends MySqlContract {

  private static MySqlServer server;

  @DynamicPropertySource
  static void start(DynamicPropertyRegistry properties) {
    server = MySqlServer.start();
    createDatabases(server, properties);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  String waitingSessions() {
    return "SELECT COUNT(*) FROM performance_schema.data_lock_waits";
  }

  /** The manual has these numbers. The server counts them. */
  @ParameterizedTest
  @CsvSource({"false, false, 2", "false, true, 7", "true, false, 5", "true, true, 9"})
  void readAndUpdate_sendThisManyStatements(boolean inTransaction, boolean fenced, int expected) {
    HikariDataSource single = poolOfOne(ledger.getJdbcUrl());
    DataSource database = asBean(single);
    Consumer<JdbcTemplate> work =
        own -> {
          own.queryForList("SELECT text FROM entry WHERE text = ?", "a");
          own.update("UPDATE entry SET text = ? WHERE text = ?", "b", "a");
        };
    Runnable call =
        inTransaction
            ? () -> inTransaction(database, work)
            : () -> work.accept(new JdbcTemplate(database));
    Consumer<Runnable> method = fenced ? books::locked : Runnable::run;
    method.accept(call); // The first claim of a lock name needs one more query.
    long before = statementsOf(single);

    method.accept(call);

    assertThat(statementsOf(single) - before - 1).isEqualTo(expected);
  }

  private static long statementsOf(DataSource session) {
    return new JdbcTemplate(session)
        .queryForObject("SHOW SESSION STATUS LIKE 'Questions'", (row, index) -> row.getLong(2));
  }

  @Test
  void pausedHolder_withTheAdvisedTimeout_failsAndUnblocksTheNextOne() {
    assertPausedHolderIsEnded("SET wait_timeout = 1", DataAccessException.class);
  }
}
