package io.holdfast.lock.spring.internal.fencing;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Refuses the statements of MySQL and MariaDB that a comparison would break, before they run. */
final class MySqlLimits {

  private static final Pattern LOCK_TABLES = Pattern.compile("(^|;)\\s*LOCK\\s+TABLES?\\b");
  private static final Pattern ROW_COUNT = Pattern.compile("\\bROW_COUNT\\s*\\(");
  private static final Pattern DIAGNOSTICS =
      Pattern.compile(
          "\\bFOUND_ROWS\\s*\\(|@@(SESSION\\.)?(WARNING|ERROR)_COUNT"
              + "|^\\s*(SHOW\\s+(COUNT\\S*\\s+)?(WARNINGS|ERRORS)|GET\\s+(CURRENT\\s+)?DIAGNOSTICS)");

  private MySqlLimits() {}

  /** After LOCK TABLES, a session can use no other table. A later failure would keep the locks. */
  static void requireTokenTable(Sql sql, String table) throws SQLException {
    String name = table.substring(table.indexOf('.') + 1).toUpperCase(Locale.ROOT);
    if (sql.kind().writes()
        && LOCK_TABLES.matcher(sql.keywords()).find()
        && !sql.text().toUpperCase(Locale.ROOT).contains(name)) {
      throw new SQLFeatureNotSupportedException(
          ("After this LOCK TABLES, a fenced method could not check its token in %s. Use SELECT ..."
                  + " FOR UPDATE in a transaction instead, or add '%s WRITE' to the statement,"
                  + " which blocks all other fenced methods")
              .formatted(table, table));
    }
  }

  /** Returns whether the statement asks about the one before it on its connection. */
  static boolean readsDiagnostics(Sql sql) {
    return DIAGNOSTICS.matcher(sql.keywords()).find();
  }

  /**
   * Refuses a statement of auto-commit mode that would describe a comparison or a commit.
   *
   * @param followsComparison whether the last statement had a transaction of its own, as each write
   *     has
   */
  static void requireDiagnostics(Sql sql, boolean followsComparison) throws SQLException {
    if (ROW_COUNT.matcher(sql.keywords()).find() || (followsComparison && readsDiagnostics(sql))) {
      throw new SQLFeatureNotSupportedException(
          "In auto-commit mode, a fenced method checks its token after each statement that may"
              + " write, so ROW_COUNT(), FOUND_ROWS() and SHOW WARNINGS would not describe that"
              + " statement. Make the method @Transactional, or use the update count and"
              + " Statement.getWarnings()");
    }
  }
}
