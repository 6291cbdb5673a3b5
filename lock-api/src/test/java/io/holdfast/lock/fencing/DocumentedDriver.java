package io.holdfast.lock.fencing;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An H2 database behind a driver that behaves as those of databases that tests cannot start. It
 * gives their product name, speaks their dialect as far as H2 knows it, and has no savepoints: SQL
 * Server and Oracle cannot release them, and a JTA transaction has none at all.
 *
 * <p>It rejects reserved words without quotes. Of each list in Doctrine DBAL, it has the words that
 * begin as the names of the guard do: with HO, RE or TO.
 */
enum DocumentedDriver {
  SQL_SERVER(
      "Microsoft SQL Server",
      "MSSQLServer",
      "HOLDLOCK READ READTEXT RECONFIGURE REFERENCES REPLICATION RESTORE RESTRICT RETURN REVERT"
          + " REVOKE TO TOP"),
  ORACLE("Oracle", "Oracle", "RENAME RESOURCE REVOKE TO"),
  DB2(
      "DB2/LINUXX8664",
      "DB2",
      "HOLD HOUR HOURS READ READS RECOVERY REFERENCES REFERENCING REFRESH RELEASE RENAME REPEAT"
          + " RESET RESIGNAL RESTART RESTRICT RESULT RESULT_SET_LOCATOR RETURN RETURNS REVOKE TO");

  private final String product;
  private final String mode;
  private final Pattern reserved;

  DocumentedDriver(String product, String mode, String reservedWords) {
    this.product = product;
    this.mode = mode;
    this.reserved = Pattern.compile("(?i)(?<!\")\\b(" + reservedWords.replace(' ', '|') + ")\\b");
  }

  private void rejectReservedWords(Object sql) throws SQLException {
    Matcher word = reserved.matcher((String) sql);
    if (word.find()) {
      throw new SQLException(word.group() + " is a reserved word of " + product);
    }
  }

  Connection connect() throws SQLException {
    Connection connection =
        DriverManager.getConnection(
            "jdbc:h2:mem:%s;MODE=%s;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000".formatted(name(), mode));
    return proxy(
        Connection.class,
        connection,
        (method, arguments, result) -> {
          if (method.endsWith("Savepoint")) {
            throw new SQLFeatureNotSupportedException("This operation is not supported.");
          }
          if (method.equals("prepareStatement")) {
            rejectReservedWords(arguments[0]);
          }
          return switch (method) {
            case "getMetaData" -> metaData(result.get());
            case "createStatement" -> statement(result.get());
            default -> result.get();
          };
        });
  }

  /** Returns a connection that reports another version of its server. */
  static Connection withVersion(Connection connection, String version) {
    Behaviour reporting =
        (method, arguments, result) ->
            method.equals("getDatabaseProductVersion") ? version : result.get();
    return proxy(
        Connection.class,
        connection,
        (method, arguments, result) ->
            method.equals("getMetaData")
                ? proxy(DatabaseMetaData.class, result.get(), reporting)
                : result.get());
  }

  /** Returns a connection that adds each statement that it prepares to the list. */
  static Connection recording(Connection connection, List<String> statements) {
    return proxy(
        Connection.class,
        connection,
        (method, arguments, result) -> {
          if (method.equals("prepareStatement")) {
            statements.add((String) arguments[0]);
          }
          return result.get();
        });
  }

  /** Returns a connection whose transaction only its owner can end. */
  static Connection withoutControl(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    return proxy(
        Connection.class,
        connection,
        (method, arguments, result) ->
            method.matches("commit|rollback|close|setAutoCommit") ? null : result.get());
  }

  private Object metaData(Object metaData) {
    return proxy(
        DatabaseMetaData.class,
        metaData,
        (method, arguments, result) ->
            method.equals("getDatabaseProductName") ? product : result.get());
  }

  /** H2 does not know the collation and the kind of index of SQL Server. */
  private Object statement(Object statement) {
    return proxy(
        Statement.class,
        statement,
        (method, arguments, result) -> {
          if (method.equals("execute")) {
            rejectReservedWords(arguments[0]);
            arguments[0] =
                ((String) arguments[0])
                    .replace(" COLLATE Latin1_General_100_BIN2", "")
                    .replace(" NONCLUSTERED", "");
          }
          return result.get();
        });
  }

  @FunctionalInterface
  private interface Result {
    Object get() throws Throwable;
  }

  @FunctionalInterface
  private interface Behaviour {
    Object call(String method, Object[] arguments, Result result) throws Throwable;
  }

  private static <T> T proxy(Class<T> type, Object target, Behaviour behaviour) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                behaviour.call(
                    method.getName(),
                    arguments,
                    () -> {
                      try {
                        return method.invoke(target, arguments);
                      } catch (InvocationTargetException e) {
                        throw e.getCause();
                      }
                    })));
  }
}
