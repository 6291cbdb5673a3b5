package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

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
}
