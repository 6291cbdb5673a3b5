package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Runs the contract on a real MySQL server, at its default isolation level. */
@DisplayName("[mysql]")
@EnabledIf(
    value = "io.holdfast.lock.fencing.MySqlServer#isAvailable",
    disabledReason = "MySQL is not installed")
@Tag("ci")
class MySqlFencingGuardIT extends FencingGuardContract
    implements CheckTimeoutContract, IndexHintContract, OldRowsContract {

  private static MySqlServer server;
  private static String url;

  @BeforeAll
  static void start() {
    server = MySqlServer.start();
    url = server.createDatabase("shop");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  public Connection connect() throws SQLException {
    return DriverManager.getConnection(url);
  }

  @Test
  void tryClaim_onAServerThatIsReadOnly_returnsFalse() throws Exception {
    try (Holders holders = new Holders();
        Connection connection = connect();
        Statement settings = connection.createStatement()) {
      settings.execute("SET GLOBAL super_read_only = ON");
      try {
        assertThat(FencingGuard.create().tryClaim(connection, holders.next("books"))).isFalse();
      } finally {
        settings.execute("SET GLOBAL read_only = OFF");
      }
    }
  }

  @Test
  void claim_withPrivilegesOnlyOnTheColumns_storesSeveralTokens() throws Exception {
    FencingGuard guard = FencingGuard.create();
    try (Holders holders = new Holders();
        Connection connection = connect();
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE USER narrow");
      sql.execute(
          "GRANT SELECT (resource, token), INSERT (resource, token), UPDATE (token)"
              + " ON holdfast_fence TO narrow");

      try (Connection narrow = DriverManager.getConnection(url.replace("=root", "=narrow"))) {
        assertThat(guard.tryClaim(narrow, holders.nextOfAll(ITEMS))).isTrue();
      }
    }
  }

  /** The server returns the second name as the first. */
  @Test
  void compare_withResultsInLatin1_findsANewerClaim() throws Exception {
    FencingGuard guard = FencingGuard.create();
    try (Holders holders = new Holders();
        Connection connection =
            DriverManager.getConnection(url + "&characterSetResults=ISO8859_1")) {
      Lease older = holders.nextOfAll(List.of("a?", "a注", "b", "c"));
      guard.claim(connection, older);
      guard.claim(connection, holders.next("a?"));
      connection.setAutoCommit(false);

      assertThatThrownBy(() -> guard.compare(connection, older))
          .isInstanceOf(StaleFencingTokenException.class);
    }
  }

  /** TiDB itself is not run: this shows only which lock the guard asks it for. */
  @Test
  void compare_onAServerThatCallsItselfTiDb_locksTheRowExclusively() throws Exception {
    FencingGuard guard = FencingGuard.create().withTimeout(Duration.ofSeconds(1));
    try (Holders holders = new Holders();
        Connection first = DocumentedDriver.withVersion(connect(), "8.0.11-TiDB-v8.5.0");
        Connection second = connect()) {
      Lease lease = holders.next("books");
      first.setAutoCommit(false);
      second.setAutoCommit(false);
      FencingGuard.create().withTimeout(Duration.ofMinutes(1)).claim(first, lease);

      FencingGuard.create().withTimeout(Duration.ofMinutes(1)).compare(first, lease);

      assertThatThrownBy(() -> guard.compare(second, lease))
          .isInstanceOf(SQLTimeoutException.class);
    }
  }
}
