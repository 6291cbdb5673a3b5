package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.fencing.FencingGuard;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the SQL in the documents. OldRowsContract runs the statements that need a real database. */
class SqlSamplesTest {

  private Connection connection;

  @BeforeEach
  void createTables() throws SQLException {
    connection = DriverManager.getConnection("jdbc:h2:mem:");
    FencingGuard.create().createTable(connection);
    update("CREATE TABLE orders (id BIGINT PRIMARY KEY, state VARCHAR(20))");
    update("INSERT INTO orders VALUES (42, 'new')");
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
  }

  private int update(String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      return statement.executeUpdate();
    }
  }

  private static List<String> statements(Document document) {
    return document.code("sql").stream()
        .filter(
            block -> !block.matches("(?s)-- (PostgreSQL|MariaDB).*DELETE FROM holdfast_fence.*"))
        .flatMap(block -> Stream.of(block.split(";")))
        .filter(statement -> !statement.isBlank())
        .toList();
  }

  @Test
  void statementsOfThePages_run() throws SQLException {
    int count = 0;
    for (Document document : Document.all()) {
      for (String statement : statements(document)) {
        long parameters = statement.chars().filter(letter -> letter == '?').count();
        update(statement, Stream.generate(() -> 1).limit(parameters).toArray());
        count++;
      }
    }
    assertThat(count).isPositive();
  }

  @Test
  void tableOfThePage_isThatOfTheGuard() {
    assertThat(statements(Document.named("docs/fencing.md")).get(0).strip())
        .isEqualTo(FencingGuard.create().tableDefinition());
  }

  @Test
  void ownColumn_refusesOlderHolder() throws Exception {
    List<String> statements =
        Files.readAllLines(
                Repository.ROOT.resolve(
                    "lock-api/src/main/java/io/holdfast/lock/fencing/FencingGuard.java"))
            .stream()
            .filter(line -> line.matches(" \\* (ALTER TABLE|UPDATE) orders .*"))
            .map(line -> line.substring(" * ".length()))
            .toList();
    update(statements.get(0));
    String write = statements.get(1);

    assertThat(update(write, "paid", 2, 42, 2)).isOne();
    assertThat(update(write, "late", 1, 42, 1)).isZero();
    assertThat(update(write, "sent", 2, 42, 2)).isOne();
  }
}
