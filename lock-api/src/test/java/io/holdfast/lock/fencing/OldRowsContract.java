package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the statements with which docs/fencing.md deletes old rows. */
interface OldRowsContract {

  int BATCH = 10_000;

  Connection connect() throws SQLException;

  @Test
  default void oldRows_areDeletedInBatches_thatBlockNoCall() throws Exception {
    assertCleanup(2 * BATCH);
  }

  @Test
  @Tag("slow")
  default void oldRows_ofALargeTable_areDeletedInBatches_thatBlockNoCall() throws Exception {
    assertCleanup(30 * BATCH);
  }

  /** Each batch keeps its row locks until the calls have run, as if it took very long. */
  private void assertCleanup(int oldRows) throws Exception {
    FencingGuard guard = FencingGuard.create().withTimeout(Duration.ofSeconds(10));
    try (Connection operator = connect();
        Connection service = connect();
        Statement sql = operator.createStatement()) {
      long recent = daysAgo(sql, 6);
      insertRows(sql, oldRows, daysAgo(sql, 8));
      sql.execute(
          "INSERT INTO holdfast_fence VALUES ('a', %s), ('unused', %s)".formatted(recent, recent));
      List<String> statements = documented(operator.getMetaData().getDatabaseProductName());
      operator.setAutoCommit(false);
      service.setAutoCommit(false);

      for (int left = oldRows; left >= 0; left -= BATCH) {
        for (String statement : statements) {
          sql.execute(statement);
        }
        assertThat(sql.getUpdateCount()).isEqualTo(Math.min(left, BATCH));
        guard.check(service, "a", ++recent);
        guard.check(service, "new:" + left, recent);
        service.commit();
        operator.commit();
      }
    }
  }

  private static List<String> documented(String database) throws IOException {
    String page = Files.readString(Path.of("..", "docs", "fencing.md"));
    Matcher block = Pattern.compile("```sql\\R-- .*" + database + ".*\\R([^`]*)").matcher(page);
    assertThat(block.find()).isTrue();
    return List.of(block.group(1).strip().split(";"));
  }

  private static long daysAgo(Statement sql, int days) throws SQLException {
    try (ResultSet now = sql.executeQuery("SELECT CURRENT_TIMESTAMP")) {
      assertThat(now.next()).isTrue();
      return now.getTimestamp(1).toInstant().minus(Duration.ofDays(days)).toEpochMilli() * 1_000;
    }
  }

  private static void insertRows(Statement sql, int count, long token) throws SQLException {
    for (int from = 0; from < count; from += BATCH) {
      sql.execute(
          IntStream.range(from, from + BATCH)
              .mapToObj(i -> "('old:" + i + "', " + token + ")")
              .collect(Collectors.joining(",", "INSERT INTO holdfast_fence VALUES ", "")));
    }
  }
}
