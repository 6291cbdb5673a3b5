package io.holdfast.lock.spring.internal.fencing;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The settings of a connection that decide which table of tokens it finds, and may use. */
sealed interface Namespace {

  /** Returns the current settings. */
  static Namespace of(Connection connection, SqlSyntax syntax) throws SQLException {
    return switch (syntax) {
      case POSTGRESQL ->
          new Postgres(
              select(connection, "current_setting('search_path')"),
              select(connection, "current_setting('role')"));
      case MYSQL -> new MySql(select(connection, "DATABASE()"));
      case OTHER, TRANSACT_SQL -> new Standard(connection.getCatalog(), connection.getSchema());
    };
  }

  private static String select(Connection connection, String expression) throws SQLException {
    try (PreparedStatement select = connection.prepareStatement("SELECT " + expression);
        ResultSet row = select.executeQuery()) {
      row.next();
      return Objects.toString(row.getString(1), "");
    }
  }

  /** Gives the connection these settings, at least until its transaction ends. */
  void applyTo(Connection connection) throws SQLException;

  /** The settings of PostgreSQL. */
  record Postgres(String searchPath, String role) implements Namespace {
    @Override
    public void applyTo(Connection connection) throws SQLException {
      try (PreparedStatement set =
          connection.prepareStatement(
              "SELECT set_config('search_path', ?, true), set_config('role', ?, true)")) {
        set.setString(1, searchPath);
        set.setString(2, role);
        set.execute();
      }
    }
  }

  /** The database of MySQL, whose driver does not notice a USE statement. */
  record MySql(String database) implements Namespace {
    @Override
    public void applyTo(Connection connection) throws SQLException {
      if (!database.isEmpty()) {
        // The driver obeys one of them, depending on its settings.
        connection.setCatalog(database);
        connection.setSchema(database);
      }
    }
  }

  /** The settings that JDBC knows. */
  record Standard(@Nullable String catalog, @Nullable String schema) implements Namespace {
    @Override
    public void applyTo(Connection connection) throws SQLException {
      if (!Objects.equals(catalog, connection.getCatalog())) {
        connection.setCatalog(catalog);
      }
      if (!Objects.equals(schema, connection.getSchema())) {
        connection.setSchema(schema);
      }
    }
  }
}
