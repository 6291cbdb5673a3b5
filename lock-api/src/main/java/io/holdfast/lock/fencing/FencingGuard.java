package io.holdfast.lock.fencing;

import io.holdfast.lock.Lease;
import io.holdfast.lock.internal.Durations;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

/**
 * Protects a database against writes by a client that has lost a lock without noticing. <b>Once a
 * new holder of a lock has read or written anything, the previous holder cannot commit.</b> This
 * holds whether a holder uses a single transaction or several.
 *
 * <pre>{@code
 * try (Lease lease = locks.lock("order:42").acquire()) {
 *   guard.inTransaction(dataSource, lease, connection -> orders.save(connection, order));
 * }
 * }</pre>
 *
 * <p>A table stores the highest fencing token of each resource. A holder {@linkplain #claim claims}
 * the resource before reading anything, and {@linkplain #compare compares} the token before each
 * commit. READ COMMITTED is sufficient.
 *
 * <p>If the database rejects a lease that Redis still confirms, the tokens in Redis have gone
 * backwards. The guard then {@linkplain Lease#raiseFencingTokensAbove raises the tokens}, so that
 * the next lease is accepted.
 *
 * <p>Immutable and thread-safe, if threads do not share connections. The guard does not protect
 * against writes that bypass the check, so every holder that writes must use it. The leases of a
 * read lock and the permits of a semaphore have several holders at once, so their tokens must not
 * be checked.
 *
 * <p>Instead of using a guard, you can store the token of the last writer in each row of your data:
 *
 * <pre>{@code
 * ALTER TABLE orders ADD COLUMN fence BIGINT NOT NULL DEFAULT 0;
 * UPDATE orders SET state = ?, fence = ? WHERE id = ? AND fence <= ?;
 * }</pre>
 *
 * <p>Pass {@code lease.fencingToken()} for both {@code fence} parameters, and roll back if the
 * update changes no row. This protection is weaker than the token table, because nothing is claimed
 * before the read. An older holder can still write between the newer holder's read and write, and
 * that update is lost.
 *
 * <p>By default, HSQLDB ignores trailing blanks. Two locks whose names differ only in trailing
 * blanks share a row there, and can reject each other's holders.
 */
public final class FencingGuard {

  /** The default table. */
  public static final String DEFAULT_TABLE = "holdfast_fence";

  static final String SERIALIZATION_FAILURE = "40001";
  static final String READ_ONLY = "25006";
  static final String NO_TABLE = "42S02";

  private static final int LONGEST_RESOURCE = 512;
  private static final int DEFAULT_TIMEOUT_SECONDS = 5;

  private final String table;
  // Zero if none was set.
  private final int timeoutSeconds;

  private FencingGuard(String table, int timeoutSeconds) {
    this.table = table;
    this.timeoutSeconds = timeoutSeconds;
  }

  /** Returns a guard that uses the table {@value #DEFAULT_TABLE}. */
  public static FencingGuard create() {
    return inTable(DEFAULT_TABLE);
  }

  /**
   * Returns a guard that uses another table.
   *
   * @param table 1 to 128 letters, digits and underscores that do not start with a digit;
   *     optionally prefixed with a schema and a dot
   * @throws IllegalArgumentException if the name is invalid
   */
  public static FencingGuard inTable(String table) {
    if (table.length() > 128 || !table.matches("([A-Za-z_]\\w*\\.)?[A-Za-z_]\\w*")) {
      throw new IllegalArgumentException(
          "table must be 1..128 letters, digits or _, optionally with a schema, was '%s'"
              .formatted(table));
    }
    return new FencingGuard(table, 0);
  }

  /**
   * Returns a copy of this guard with another timeout. The timeout limits the wait for the row of a
   * resource, which a paused holder may have locked, and the wait for a replica. The default is 5
   * seconds, except for {@link #check(Connection, String, long) check}, which has no default
   * timeout.
   *
   * @param timeout 1 second to 1 day, rounded up to seconds
   * @throws IllegalArgumentException if the timeout is out of range
   */
  public FencingGuard withTimeout(Duration timeout) {
    Durations.requireWithin("timeout", timeout, Duration.ofSeconds(1), Duration.ofDays(1));
    return new FencingGuard(table, (int) timeout.plusNanos(999_999_999).toSeconds());
  }

  /**
   * Returns the SQL statement that creates the table in H2, HSQLDB or PostgreSQL.
   *
   * @see #tableDefinition(Connection)
   */
  public String tableDefinition() {
    return Dialect.STANDARD.definition(table);
  }

  /**
   * Returns the SQL statement that creates the table, for example for a migration script.
   *
   * @param connection a connection to the database that the statement is for
   * @throws SQLException if the database cannot be identified
   */
  public String tableDefinition(Connection connection) throws SQLException {
    return Dialect.of(connection).definition(table);
  }

  /**
   * Creates the table unless the table already exists.
   *
   * @param connection a connection to the database, in auto-commit mode
   * @throws SQLException if the database rejects the statement
   */
  public void createTable(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(tableDefinition(connection));
    } catch (SQLException e) {
      // It may exist: not every database has IF NOT EXISTS, and another process may be faster.
      try {
        requireTable(connection);
      } catch (SQLException missing) {
        throw e;
      }
    }
  }

  /**
   * Throws an exception unless the table exists and can be read.
   *
   * @param connection a connection to the database
   * @throws SQLException if the table is missing
   */
  public void requireTable(Connection connection) throws SQLException {
    new TokenTable(connection, table, 0).require();
  }

  /**
   * Runs an action in a new transaction, between the {@linkplain #claim claim} and the {@linkplain
   * #compare comparison} of the lease's token. A transaction that fails is rolled back.
   *
   * @param dataSource the database
   * @param lease the lease of a mutex, a write lock or a multi-lock, whose tokens are all checked
   * @param action the action, which receives the connection and must not commit or close the
   *     connection
   * @param <E> the type of the checked exception
   * @throws StaleFencingTokenException if a later holder of a lock has used the database; then
   *     nothing is committed
   * @throws E if the action fails
   * @throws SQLException if the database fails
   */
  public <E extends Exception> void inTransaction(
      DataSource dataSource, Lease lease, TransactionAction<E> action) throws E, SQLException {
    callInTransaction(
        dataSource,
        lease,
        connection -> {
          action.run(connection);
          return true;
        });
  }

  /**
   * Runs a function as {@link #inTransaction} does, and returns the result.
   *
   * @param dataSource the database
   * @param lease the lease of a mutex, a write lock or a multi-lock, whose tokens are all checked
   * @param function the function, which receives the connection and must not commit or close the
   *     connection
   * @param <T> the type of the result
   * @param <E> the type of the checked exception
   * @return the function's result
   * @throws StaleFencingTokenException if a later holder of a lock has used the database; then
   *     nothing is committed
   * @throws E if the function fails
   * @throws SQLException if the database fails
   */
  public <T, E extends Exception> T callInTransaction(
      DataSource dataSource, Lease lease, TransactionFunction<T, E> function)
      throws E, SQLException {
    return LocalTransaction.call(
        dataSource,
        connection -> {
          boolean obeys;
          Restoration mode = enableAutoCommit(connection);
          try (mode) {
            obeys = connection.getAutoCommit();
            claim(connection, lease);
          }
          if (!obeys) {
            // Another library ends this transaction, so a rollback would be ignored as well. With
            // the row locked from now on, a refusal comes before the first write or not at all.
            compare(connection, lease);
          }
          T result = function.apply(connection);
          compare(connection, lease);
          return result;
        });
  }

  /**
   * Stores and commits the tokens of a lease, so that no older holder can commit any more. Call
   * this method before the first statement, even if that statement only reads. Repeated calls are
   * safe. On a replica, this method waits until a claim that was made on the primary has arrived.
   *
   * @param connection a connection in any mode; an open transaction is committed
   * @param lease the lease of a mutex, a write lock or a multi-lock
   * @throws StaleFencingTokenException if a later holder of a lock has used the database
   * @throws IllegalArgumentException if the client was opened without fencing
   * @throws SQLException if the database fails: with SQLSTATE 42S02 if the table is missing, with
   *     25006 if the connection cannot write and the lease has claimed nothing yet; an {@link
   *     java.sql.SQLTimeoutException} after the {@linkplain #withTimeout timeout}
   */
  public void claim(Connection connection, Lease lease) throws SQLException {
    claim(connection, List.of(lease));
  }

  /**
   * Does the same as {@link #claim(Connection, Lease)} for several leases, which share statements.
   *
   * @param connection a connection in any mode; an open transaction is committed
   * @param leases leases of mutexes, write locks or multi-locks
   * @throws SQLException if the database fails
   */
  public void claim(Connection connection, List<Lease> leases) throws SQLException {
    List<Lease> parts = partsOf(leases);
    Restoration mode = enableAutoCommit(connection);
    try (mode) {
      for (Fence fence : Fence.of(limited(connection), parts)) {
        fence.claim();
      }
    }
  }

  /**
   * Does the same as {@link #claim}, but does not wait for a replica.
   *
   * @param connection a connection in any mode; an open transaction is committed
   * @param lease the lease of a mutex, a write lock or a multi-lock
   * @return false if the connection cannot write and does not show the tokens; then claim the
   *     tokens on the primary, and call {@link #claim} with this connection
   * @throws StaleFencingTokenException if a later holder of a lock has used the database
   * @throws IllegalArgumentException if the client was opened without fencing
   * @throws SQLException if the database fails
   */
  public boolean tryClaim(Connection connection, Lease lease) throws SQLException {
    return tryClaim(connection, List.of(lease));
  }

  /**
   * Does the same as {@link #tryClaim(Connection, Lease)} for several leases, which share
   * statements.
   *
   * @param connection a connection in any mode; an open transaction is committed
   * @param leases leases of mutexes, write locks or multi-locks
   * @return false if the connection cannot write and does not show the tokens
   * @throws SQLException if the database fails
   */
  public boolean tryClaim(Connection connection, List<Lease> leases) throws SQLException {
    List<Lease> parts = partsOf(leases);
    Restoration mode = enableAutoCommit(connection);
    try (mode) {
      for (Fence fence : Fence.of(limited(connection), parts)) {
        if (!fence.tryClaim()) {
          return false;
        }
      }
      return true;
    }
  }

  /**
   * Stores the tokens of a lease in a transaction that began before the lock was acquired. Prefer
   * {@link #claim}, because this method has three limits:
   *
   * <ul>
   *   <li>The transaction must be at READ COMMITTED. A snapshot may lack updates of earlier
   *       holders.
   *   <li>The rows stay locked until the transaction ends, even for the holder's other
   *       transactions.
   *   <li>A rollback undoes the claim, and data that was read under the claim must be read again.
   *       After a rollback to an earlier savepoint, {@link #compare} fails.
   * </ul>
   *
   * @param connection a connection with an open transaction, which stays open
   * @param lease the lease of a mutex, a write lock or a multi-lock
   * @return false if all tokens were stored already, so that nothing was written or locked
   * @throws StaleFencingTokenException if a later holder of a lock has used the database
   * @throws IllegalStateException if the connection is in auto-commit mode
   * @throws IllegalArgumentException if the client was opened without fencing
   * @throws SQLException if the database fails, as in {@link #claim}
   */
  public boolean claimInTransaction(Connection connection, Lease lease) throws SQLException {
    requireTransaction(connection);
    boolean hasWritten = false;
    for (Fence fence : Fence.of(limited(connection), partsOf(List.of(lease)))) {
      hasWritten |= fence.claimInTransaction();
    }
    return hasWritten;
  }

  /** A claim locks each row only while the server runs it, whatever happens to this client. */
  private static Restoration enableAutoCommit(Connection connection) throws SQLException {
    if (connection.getAutoCommit()) {
      return () -> {}; // MySQL's driver would send a statement even for the same mode.
    }
    connection.setAutoCommit(true);
    return () -> connection.setAutoCommit(false);
  }

  /**
   * Makes sure that the {@linkplain #claim claimed} tokens of a lease are still the highest, and
   * keeps later holders waiting until the transaction ends. Call this method immediately before
   * each commit. If the comparison fails, the transaction is rolled back.
   *
   * @param connection a connection with an open transaction
   * @param lease the lease of a mutex, a write lock or a multi-lock
   * @throws StaleFencingTokenException if a later holder of a lock has used the database
   * @throws IllegalStateException if the connection is in auto-commit mode
   * @throws IllegalArgumentException if the client was opened without fencing
   * @throws SQLException if the database fails, or does not have the claim
   */
  public void compare(Connection connection, Lease lease) throws SQLException {
    compare(connection, List.of(lease));
  }

  /**
   * Does the same as {@link #compare(Connection, Lease)} for several leases, which share
   * statements.
   *
   * @param connection a connection with an open transaction
   * @param leases leases of mutexes, write locks or multi-locks
   * @throws SQLException if the database fails, or does not have a claim
   */
  public void compare(Connection connection, List<Lease> leases) throws SQLException {
    requireTransaction(connection);
    List<Lease> parts = partsOf(leases);
    for (Fence fence : Fence.of(limited(connection), parts)) {
      fence.compare();
    }
  }

  private TokenTable limited(Connection connection) throws SQLException {
    return new TokenTable(
        connection, table, timeoutSeconds == 0 ? DEFAULT_TIMEOUT_SECONDS : timeoutSeconds);
  }

  /** Sorted, so that two transactions cannot wait for each other. */
  private static List<Lease> partsOf(List<Lease> leases) {
    List<Lease> parts =
        leases.stream()
            .flatMap(lease -> lease.parts().stream())
            .sorted(Comparator.comparing(Lease::lockName))
            .toList();
    parts.forEach(part -> require(part.lockName(), part.fencingToken()));
    return parts;
  }

  /**
   * Checks the tokens of a lease as {@link #check(Connection, String, long)} does. The lock names
   * are used as resource names.
   *
   * @param connection a connection with an open transaction that has not executed a statement
   * @param lease the lease of a mutex, a write lock or a multi-lock
   * @throws StaleFencingTokenException if a higher token has been used; roll back the transaction
   * @throws IllegalStateException if the connection is in auto-commit mode
   * @throws IllegalArgumentException if the client was opened without fencing
   * @throws SQLException if the database fails
   */
  public void check(Connection connection, Lease lease) throws SQLException {
    List<Lease> parts = partsOf(List.of(lease));
    requireTransaction(connection);
    for (Fence fence : Fence.of(new TokenTable(connection, table, timeoutSeconds), parts)) {
      Lease unseen = fence.check();
      if (unseen != null) {
        throw unseenRow(unseen.lockName());
      }
    }
  }

  /**
   * Throws an exception if a later holder of the lock has already written to the resource. The same
   * token can be checked any number of times.
   *
   * <p><b>The check must be the first statement of the transaction</b>, and protects only what that
   * transaction reads. The check stores the token, and the row stays locked until the transaction
   * ends, even while this process is paused. Above READ COMMITTED the database may abort one of two
   * such transactions. {@link #claim} and {@link #compare} have none of these limits. The two
   * approaches can be mixed: holders that claim and compare exclude holders that use this method.
   *
   * <p>A transaction that is aborted for that reason fails with SQLSTATE 40001, and can be
   * repeated.
   *
   * @param connection a connection with an open transaction that has not executed a statement
   * @param resource the name of the resource, 1 to 512 characters, for example the lock name
   * @param fencingToken the token of the lease, greater than zero
   * @throws StaleFencingTokenException if a higher token has been used; roll back the transaction
   * @throws IllegalStateException if the connection is in auto-commit mode
   * @throws IllegalArgumentException if the resource or the token is invalid
   * @throws SQLException if the database fails
   */
  public void check(Connection connection, String resource, long fencingToken) throws SQLException {
    requireTransaction(connection);
    require(resource, fencingToken);
    TokenTable tokens = new TokenTable(connection, table, timeoutSeconds);
    long highest = tokens.raise(Map.of(resource, fencingToken)).getOrDefault(resource, 0L);
    if (highest > fencingToken) {
      throw new StaleFencingTokenException(resource, fencingToken, highest);
    }
    if (highest < fencingToken) {
      throw unseenRow(resource);
    }
  }

  /** Above READ COMMITTED, a transaction cannot see a row that was inserted after it had begun. */
  private static SQLException unseenRow(String resource) {
    return new SQLTransactionRollbackException(
        "Another transaction has just written to '%s'. Roll back and try again".formatted(resource),
        SERIALIZATION_FAILURE);
  }

  private static void requireTransaction(Connection connection) throws SQLException {
    if (connection.getAutoCommit()) {
      throw new IllegalStateException(
          "The check must be part of the transaction that writes: call setAutoCommit(false) first");
    }
  }

  private static void require(String resource, long fencingToken) {
    if (resource.isEmpty() || resource.length() > LONGEST_RESOURCE) {
      throw new IllegalArgumentException(
          "resource must be 1..%s characters, was %s"
              .formatted(LONGEST_RESOURCE, resource.length()));
    }
    if (fencingToken <= 0) {
      throw new IllegalArgumentException(
          "fencingToken must be above 0, was %s: was the client opened without fencing?"
              .formatted(fencingToken));
    }
  }

  /**
   * An action in a transaction.
   *
   * @param <E> the type of the checked exception
   */
  @FunctionalInterface
  public interface TransactionAction<E extends Exception> {

    /**
     * Does the work.
     *
     * @param connection the connection of the transaction, which is committed after this method
     * @throws E if the work fails
     */
    void run(Connection connection) throws E;
  }

  /**
   * A function in a transaction.
   *
   * @param <T> the type of the result
   * @param <E> the type of the checked exception
   */
  @FunctionalInterface
  public interface TransactionFunction<T, E extends Exception> {

    /**
     * Does the work.
     *
     * @param connection the connection of the transaction, which is committed after this method
     * @return the result
     * @throws E if the work fails
     */
    T apply(Connection connection) throws E;
  }
}
