package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.holdfast.lock.Lease;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On MariaDB and MySQL, a query for several rows names the index of the resources. */
interface IndexHintContract {

  Connection connect() throws SQLException;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UNIQUE (resource)",
        "id BIGINT AUTO_INCREMENT PRIMARY KEY, UNIQUE `by resource` (resource)"
      })
  default void compare_ifTheResourceIsNotThePrimaryKey_doesNotWaitForAnotherRow(String keys)
      throws Exception {
    FencingGuard guard = FencingGuard.inTable("own_fence");
    try (Holders holders = new Holders();
        Connection connection = connect();
        Connection other = connect();
        Statement sql = connection.createStatement()) {
      sql.execute("DROP TABLE IF EXISTS own_fence");
      sql.execute(
          "CREATE TABLE own_fence (resource VARCHAR(512) NOT NULL, token BIGINT NOT NULL, %s)"
              .formatted(keys));
      Lease lease = holders.nextOfAll(IntStream.range(0, 20).mapToObj(i -> "item:" + i).toList());
      guard.claim(connection, lease);
      connection.setAutoCommit(false);
      other.setAutoCommit(false);
      guard.check(other, "account", 1);

      assertThatCode(() -> guard.compare(connection, lease)).doesNotThrowAnyException();
    }
  }

  @Test
  default void compare_inTheDocumentedTable_isOneStatementAfterTheFirstCall() throws Exception {
    FencingGuard guard = FencingGuard.create();
    try (Holders holders = new Holders();
        Connection connection = connect()) {
      Lease lease = holders.nextOfAll(List.of("account", "order"));
      guard.claim(connection, lease);
      connection.setAutoCommit(false);
      guard.compare(connection, lease);
      List<String> statements = new ArrayList<>();

      guard.compare(DocumentedDriver.recording(connection, statements), lease);

      assertThat(statements).hasSize(1);
    }
  }
}
