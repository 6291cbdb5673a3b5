package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.holdfast.lock.Lease;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On MariaDB and MySQL, rows share a query only if the resource is the table's primary key. */
interface IndexHintContract {

  List<String> ITEMS = IntStream.range(0, 20).mapToObj(i -> "item:" + i).toList();

  Connection connect() throws SQLException;

  /**
   * The same happens if the schemas of two tenants differ, and share their connections. The comment
   * misleads the lookup, as does a migration that ends just after it.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE own_fence DROP PRIMARY KEY, ADD UNIQUE (resource)",
        "ALTER TABLE own_fence DROP PRIMARY KEY, ADD UNIQUE (resource),"
            + " COMMENT 'was PRIMARY KEY (resource)'",
        "ALTER TABLE own_fence DROP PRIMARY KEY, ADD UNIQUE (resource),"
            + " ADD resource_id BIGINT AUTO_INCREMENT PRIMARY KEY"
      })
  default void compare_afterAChangeOfThePrimaryKey_doesNotWaitForAnotherRow(String change)
      throws Exception {
    FencingGuard guard = createOwnTable();
    try (Holders holders = new Holders();
        Connection connection = connect()) {
      Lease lease = holders.nextOfAll(ITEMS);
      guard.claim(connection, lease);

      execute(change);

      assertDoesNotWaitForAnotherRow(guard, lease);
    }
  }

  @Test
  default void compare_throughAView_doesNotWaitForAnotherRow() throws Exception {
    createOwnTable();
    execute("CREATE OR REPLACE VIEW fence_view AS SELECT * FROM own_fence");
    FencingGuard guard = FencingGuard.inTable("fence_view");
    try (Holders holders = new Holders();
        Connection connection = connect()) {
      Lease lease = holders.nextOfAll(ITEMS);
      guard.claim(connection, lease);

      assertDoesNotWaitForAnotherRow(guard, lease);
    }
  }

  @Test
  default void claim_ofRowsThatShareAQuery_doesNotWaitForAClaimedRowAfterAMissingOne()
      throws Exception {
    FencingGuard guard = createOwnTable();
    try (Holders holders = new Holders();
        Connection connection = connect();
        Connection other = connect()) {
      Lease outer = holders.nextOfAll(ITEMS);
      guard.claim(connection, outer);
      connection.setAutoCommit(false);
      guard.compare(connection, outer);

      assertThat(guard.tryClaim(other, List.of(holders.next("account"), outer))).isTrue();
    }
  }

  /**
   * A further statement of the check may wait for an older holder. An earlier snapshot, such as
   * MySQL takes for {@code SHOW INDEX}, would lack that holder's commit.
   */
  @Test
  default void check_ofSeveralLocks_takesNoSnapshot() throws Exception {
    FencingGuard guard = createOwnTable();
    try (Holders holders = new Holders();
        Connection connection = connect();
        Statement sql = connection.createStatement()) {
      connection.setAutoCommit(false);

      guard.check(connection, holders.nextOfAll(ITEMS));

      execute("INSERT INTO own_fence VALUES ('later', 1)");
      try (ResultSet later = sql.executeQuery("SELECT 1 FROM own_fence WHERE resource = 'later'")) {
        assertThat(later.next()).isTrue();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sql_mode = DEFAULT", "sql_mode = ANSI", "sql_quote_show_create = OFF"})
  default void compare_ofSeveralLocks_isOneLookupOfTheKeyAndOneQuery(String setting)
      throws Exception {
    FencingGuard guard = createOwnTable();
    try (Holders holders = new Holders();
        Connection connection = connect();
        Statement sql = connection.createStatement()) {
      sql.execute("SET " + setting);
      Lease lease = holders.nextOfAll(ITEMS);
      guard.claim(connection, lease);
      connection.setAutoCommit(false);
      List<String> statements = new ArrayList<>();

      guard.compare(DocumentedDriver.recording(connection, statements), lease);

      assertThat(statements).hasSize(2);
    }
  }

  private void assertDoesNotWaitForAnotherRow(FencingGuard guard, Lease lease) throws SQLException {
    try (Connection connection = connect();
        Connection other = connect()) {
      connection.setAutoCommit(false);
      other.setAutoCommit(false);
      guard.check(other, "account", 1);

      assertThatCode(() -> guard.compare(connection, lease)).doesNotThrowAnyException();
    }
  }

  private FencingGuard createOwnTable() throws SQLException {
    execute("DROP TABLE IF EXISTS own_fence");
    FencingGuard guard = FencingGuard.inTable("own_fence");
    try (Connection connection = connect()) {
      guard.createTable(connection);
    }
    return guard;
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
