package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.datasource.SimpleConnectionHandle;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Finds the open JDBC connections that Spring has bound to this thread. Opens no connection,
 * because that would choose a tenant before the application does. Finds nothing without Spring's
 * JDBC or JPA support.
 */
public final class OpenConnections {

  /**
   * An open connection.
   *
   * @param source the key under which Spring has bound it, usually its data source
   */
  public record Bound(Object source, DriverConnection driver) {}

  private static final boolean HAS_JDBC =
      OptionalClasses.isPresent("org.springframework.jdbc.datasource.ConnectionHolder");

  /** Whether {@link JpaSession} can be loaded. */
  public static final boolean HAS_JPA =
      OptionalClasses.isPresent("jakarta.persistence.EntityManager")
          && OptionalClasses.isPresent("org.springframework.orm.jpa.EntityManagerHolder");

  private OpenConnections() {}

  /**
   * Returns the thread's connection to a database, with its proxies; null if there is none. If a
   * JPA provider does not tell whether it is connected, a transaction is assumed to be connected.
   */
  public static @Nullable Connection of(DataSource database) throws SQLException {
    JpaSession jpa = HAS_JPA ? JpaSession.find(database) : null;
    boolean isJpaConnected =
        jpa == null || Objects.requireNonNullElse(jpa.isConnected(), jpa.isInTransaction());
    if (HAS_JDBC
        && TransactionSynchronizationManager.getResource(database)
            instanceof ConnectionHolder holder
        && holder.getConnectionHandle() != null) {
      return of(holder, isJpaConnected);
    }
    return jpa != null && isJpaConnected ? unlessLazy(jpa.connection()) : null;
  }

  /** Returns the connections of this thread that are certainly open. */
  public static List<Bound> all() throws SQLException {
    if (!HAS_JDBC) {
      return List.of();
    }
    List<Bound> all = new ArrayList<>(1);
    boolean isJpaConnected = HAS_JPA && areJpaTransactionsConnected();
    for (Map.Entry<Object, Object> resource :
        TransactionSynchronizationManager.getResourceMap().entrySet()) {
      Connection connection =
          resource.getValue() instanceof ConnectionHolder holder
              ? of(holder, isJpaConnected)
              : null;
      if (connection != null) {
        all.add(new Bound(resource.getKey(), DriverConnection.of(connection)));
      }
    }
    return Collections.unmodifiableList(all);
  }

  /** Returns the connection of a transaction; null unless it has one that is certainly open. */
  public static @Nullable DriverConnection ofTransaction(TransactionExecution transaction)
      throws SQLException {
    Connection connection =
        HAS_JDBC
                && transaction instanceof DefaultTransactionStatus status
                && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                && jdbc.hasConnectionHolder()
            ? of(jdbc.getConnectionHolder(), HAS_JPA && areJpaTransactionsConnected())
            : null;
    return connection == null ? null : DriverConnection.of(connection);
  }

  private static boolean areJpaTransactionsConnected() {
    List<JpaSession> sessions = JpaSession.ofThread().filter(JpaSession::isInTransaction).toList();
    return !sessions.isEmpty()
        && sessions.stream().allMatch(session -> Boolean.TRUE.equals(session.isConnected()));
  }

  /** The handle of a JPA transaction gets its connection from the entity manager, on demand. */
  private static @Nullable Connection of(ConnectionHolder holder, boolean isJpaConnected) {
    ConnectionHandle handle = holder.getConnectionHandle();
    return handle != null && (handle instanceof SimpleConnectionHandle || isJpaConnected)
        ? unlessLazy(handle.getConnection())
        : null;
  }

  /** Only {@code toString()} shows whether Spring's lazy proxy has connected. */
  static @Nullable Connection unlessLazy(@Nullable Connection connection) {
    return connection == null || connection.toString().contains("Lazy Connection proxy")
        ? null
        : connection;
  }
}
