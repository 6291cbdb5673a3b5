package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the contract on a real MariaDB server, at its default isolation level. */
@DisplayName("[mariadb]")
@EnabledIf(
    value = "io.holdfast.lock.fencing.MariaDbServer#isAvailable",
    disabledReason = "MariaDB is not installed")
@Tag("ci")
class MariaDbFencingGuardIT extends FencingGuardContract
    implements CheckTimeoutContract, IndexHintContract, OldRowsContract {

  private static MariaDbServer server;

  @BeforeAll
  static void start() {
    server = MariaDbServer.start();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  public Connection connect() throws SQLException {
    return DriverManager.getConnection(server.url());
  }

  /** With this setting, an update that changes nothing counts no row. */
  @Test
  void sameToken_withAffectedRows_isAcceptedAgain() throws SQLException {
    try (Connection connection =
        DriverManager.getConnection(server.url() + "&useAffectedRows=true")) {
      connection.setAutoCommit(false);
      FencingGuard guard = FencingGuard.create();
      guard.check(connection, "affected", 7);
      guard.check(connection, "affected", 7);
      connection.commit();

      assertThatCode(() -> guard.check(connection, "affected", 7)).doesNotThrowAnyException();
      connection.rollback();
    }
  }

  /** Row a is stale. With system versioning it counts 3, and a new row counts 1. */
  @ParameterizedTest
  @CsvSource({
    "'', false, a, a",
    "'', false, ab, ab",
    "'', false, a, ab",
    "WITH SYSTEM VERSIONING, false, a, a",
    "WITH SYSTEM VERSIONING, false, ab, ab",
    "WITH SYSTEM VERSIONING, false, a, ab",
    "WITH SYSTEM VERSIONING, true, a, a",
    "WITH SYSTEM VERSIONING, true, a, ab"
  })
  void check_withOneStaleToken_isRejectedHoweverRowsAreCounted(
      String option, boolean useAffectedRows, String stored, String locked) throws Exception {
    FencingGuard guard = FencingGuard.inTable("own.counted");
    try (Holders holders = new Holders();
        Connection connection =
            DriverManager.getConnection(server.url() + "&useAffectedRows=" + useAffectedRows);
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE OR REPLACE DATABASE own");
      sql.execute(guard.tableDefinition(connection) + " " + option);
      guard.claim(connection, holders.nextOfAll(List.of(stored.split(""))));
      Lease lease = holders.nextOfAll(List.of(locked.split("")));
      sql.execute("UPDATE own.counted SET token = " + Long.MAX_VALUE + " WHERE resource = 'a'");
      connection.setAutoCommit(false);

      assertThatThrownBy(() -> guard.check(connection, lease))
          .isInstanceOf(StaleFencingTokenException.class);
    }
  }
}
