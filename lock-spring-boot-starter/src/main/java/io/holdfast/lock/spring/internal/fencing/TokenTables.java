package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.fencing.FencingGuard;
import io.holdfast.lock.spring.autoconfigure.LockProperties.SchemaInitialization;
import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;

/** Creates the table for the fencing tokens, or fails the start with the statement that does. */
public final class TokenTables {

  private static final Logger LOG = LoggerFactory.getLogger(TokenTables.class);

  private static final String TABLES_WITHOUT_ROLLBACK =
      "SELECT t.table_name FROM information_schema.tables t"
          + " JOIN information_schema.engines e ON e.engine = t.engine"
          + " WHERE t.table_schema = DATABASE() AND e.transactions = 'NO' ORDER BY 1 LIMIT 20";

  private final FencingGuard guard;
  private final SchemaInitialization initialization;

  public TokenTables(FencingGuard guard, SchemaInitialization initialization) {
    this.guard = guard;
    this.initialization = initialization;
  }

  /**
   * Prepares a database that fenced methods use.
   *
   * @param user what uses it, for messages
   * @throws LockSetupException if transactions could not check their tokens there
   */
  public void require(String user, DataSource database) {
    prepare(
        user,
        database,
        connection -> {
          requireProxy(user, connection);
          SQLException missing = create(connection);
          if (missing != null) {
            throw new LockSetupException(
                "%s needs the table for fencing tokens, which cannot be used: %s."
                    .formatted(user, missing.getMessage()),
                "Create it with this statement, or set"
                    + " holdfast.lock.fencing.initialize-schema=always:%n%n%s;"
                        .formatted(guard.tableDefinition(connection)),
                missing);
          }
          warnOfTablesWithoutRollback(user, connection);
        });
  }

  /** Prepares a database that fenced methods may use. Perhaps none does, so it only warns. */
  void offer(String name, DataSource database) {
    prepare(
        name,
        database,
        connection -> {
          SQLException missing = create(connection);
          if (missing != null) {
            LOG.warn(
                "The data source '{}' has no table for fencing tokens ({}). A fenced method that"
                    + " writes to it will fail. If one does, create the table: {};",
                name,
                missing.getMessage(),
                guard.tableDefinition(connection));
          } else {
            warnOfTablesWithoutRollback(name, connection);
          }
        });
  }

  /**
   * Creates the table behind each route of a data source, if it is always to be created. Otherwise
   * the start must not open the pools of all tenants.
   */
  void offerToTargets(String name, DataSource database) {
    if (initialization != SchemaInitialization.ALWAYS) {
      return;
    }
    // By their properties, because spring-jdbc is optional.
    BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(database);
    if (properties.isReadableProperty("resolvedDataSources")
        && properties.getPropertyValue("resolvedDataSources") instanceof Map<?, ?> targets) {
      targets.forEach((key, target) -> offer(name + "[" + key + "]", (DataSource) target));
    } else if (properties.isReadableProperty("targetDataSource")
        && properties.getPropertyValue("targetDataSource") instanceof DataSource target) {
      offerToTargets(name, target);
    }
  }

  /** MySQL and MariaDB keep what is written to such tables, and lock none of their rows. */
  private static void warnOfTablesWithoutRollback(String user, Connection connection)
      throws SQLException {
    if (!connection.getMetaData().getDatabaseProductName().matches("(?i).*(mysql|mariadb).*")) {
      return;
    }
    List<String> tables = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(TABLES_WITHOUT_ROLLBACK)) {
      while (rows.next()) {
        tables.add(rows.getString(1));
      }
    }
    if (!tables.isEmpty()) {
      LOG.warn(
          "The database of {} has tables that cannot roll back, so fencing does not protect them:"
              + " {}. Convert them with ALTER TABLE ... ENGINE = InnoDB",
          user,
          tables);
    }
  }

  @FunctionalInterface
  private interface Preparation {
    void run(Connection connection) throws SQLException;
  }

  private static void prepare(String user, DataSource database, Preparation preparation) {
    try (Connection connection = database.getConnection()) {
      boolean autoCommit = connection.getAutoCommit();
      connection.setAutoCommit(true); // A failed query must not abort what follows.
      preparation.run(connection);
      connection.setAutoCommit(autoCommit);
    } catch (LockSetupException e) {
      throw e;
    } catch (SQLException | RuntimeException e) {
      // A database may be down during the start, and a router may know no tenant yet.
      LOG.warn(
          "The table for fencing tokens could not be checked in the database of {}: {}",
          user,
          e.toString());
    }
  }

  /** Returns whether the connections of a data source certainly come from no fenced bean. */
  static boolean isUnfenced(DataSource database) {
    try (Connection connection = database.getConnection()) {
      return !connection.isWrapperFor(FencedSession.class);
    } catch (SQLException | RuntimeException e) {
      LOG.debug("A data source could not be checked", e);
      return false;
    }
  }

  private static void requireProxy(String user, Connection connection) throws SQLException {
    if (!connection.isWrapperFor(FencedSession.class)) {
      throw withoutProxy(user);
    }
  }

  /** Returns the exception for a method whose data source has no proxy. */
  static LockSetupException withoutProxy(String user) {
    return new LockSetupException(
        "The transactions of %s would not check its fencing token, because its data source was created before this method was known."
            .formatted(user),
        "Define the data source as a bean. Let each @Bean method return the class that has the"
            + " annotated methods, not an interface.");
  }

  /**
   * Creates the table if it is missing and wanted. Returns why there is none; null if it exists.
   */
  private @Nullable SQLException create(Connection connection) throws SQLException {
    try {
      guard.requireTable(connection);
      return null;
    } catch (SQLException missing) {
      if (!isToBeCreated(connection)) {
        return missing;
      }
    } catch (RuntimeException e) {
      // ShardingSphere reports a missing table in this way.
      if (!isToBeCreated(connection)) {
        throw e;
      }
    }
    try {
      guard.createTable(connection);
      return null;
    } catch (SQLException refused) {
      return refused;
    }
  }

  private boolean isToBeCreated(Connection connection) throws SQLException {
    return switch (initialization) {
      case ALWAYS -> true;
      case NEVER -> false;
      case EMBEDDED -> {
        String url = connection.getMetaData().getURL();
        yield Stream.of(":h2:mem:", ":hsqldb:mem:", ":derby:memory:").anyMatch(url::contains);
      }
    };
  }
}
