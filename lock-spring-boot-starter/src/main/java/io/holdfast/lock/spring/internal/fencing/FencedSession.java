package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.internal.transaction.DriverConnection;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Fences one connection, from the time it leaves its pool until it returns. It claims the tokens of
 * a {@link Caller} before its first statement, and compares them before whatever may commit.
 *
 * <p>A statement moves the transaction down this table, and its end moves it back to IDLE:
 *
 * <pre>
 * state        entered by             a new lease      commit()          close(), auto-commit on
 * COMMITTED    a write in a           is claimed       -                 -
 *              transaction of its own
 * IDLE         the start, any end     is claimed       -                 -
 * READ         a query, a setting     late claim (1)   compares (2)      -
 * CALLED       a function, the        late claim (1)   compares          compares
 *              driver's own API
 * WRITTEN      any other statement    late claim       compares          compares
 * ROLLED_BACK  a failed comparison    late claim       fails             fails
 *
 * (1) With Control.NONE, the transaction is ended and the lease is claimed.
 * (2) Unless the connection is read-only: large objects can be written through a query's result.
 * </pre>
 *
 * <p>A claim is committed at once, except for {@link LateClaims}, which are part of the
 * transaction.
 *
 * <p>Some statements cannot wait for the commit:
 *
 * <pre>
 * a write in auto-commit mode          gets a transaction of its own
 * COMMIT as text                       compare first
 * a change of the isolation level      compare first, if the driver may commit
 * DDL or a procedure that may commit   compare first, and warn: its own writes come later
 * a write with Control.EXTERNAL        compare first, because nothing could roll it back
 * a change of the schema or the role   is undone for the time of each comparison
 * </pre>
 *
 * <p>Each connection makes sure of the claim again, which is one query. So safety does not depend
 * on knowing which pools, URLs and tenants share a database.
 *
 * <p>Used by one thread at a time, as the connection is.
 */
final class FencedSession {

  /** One execution of a statement. */
  interface Execution {
    Statement statement();

    Sql sql(SqlSyntax syntax);

    /** Returns false for a batch, which the driver forgets. */
    boolean isRepeatable();

    @Nullable Object run() throws SQLException;

    /** Saves the warnings of the statement, before other statements replace them. */
    void keepWarnings() throws SQLException;
  }

  /** What the open transaction has done. */
  private enum State {
    COMMITTED,
    IDLE,
    READ,
    CALLED,
    WRITTEN,
    ROLLED_BACK;

    boolean isAtLeast(State other) {
      return compareTo(other) >= 0;
    }

    State after(SqlKind kind) {
      State next = kind.writes() ? WRITTEN : kind.mayWrite() ? CALLED : READ;
      return isAtLeast(next) ? this : next;
    }
  }

  /** Who ends the open transaction. */
  private enum Control {
    /** Nobody: auto-commit is on, or the pool has turned it off. */
    NONE,
    /** A transaction manager, or code that has set a savepoint. Lasts for this transaction. */
    TRANSACTION,
    /** Code that has turned auto-commit off. Lasts until it is turned on. */
    CONNECTION,
    /** A library below the proxy, which ignores commits and rollbacks. */
    EXTERNAL
  }

  /** Restores a setting. Unlike a finally block, it never hides the exception of the work. */
  private interface Restoration extends AutoCloseable {
    @Override
    void close() throws SQLException;
  }

  /** Statements on the table of tokens. */
  private interface TokenCheck {
    void run() throws SQLException;
  }

  /** PostgreSQL: an earlier statement has failed, so that a commit could only roll back. */
  private static final String ABORTED = "25P02";

  /** PostgreSQL: the statement cannot run in a transaction, or it is a procedure that commits. */
  private static final Set<String> NOT_IN_TRANSACTION = Set.of("25001", "2D000");

  private static final String COMMITS_BY_ITSELF =
      "executes a statement that may commit by itself, such as DDL or a procedure. The token is"
          + " checked before it, but a holder that is paused just then can still run it too late."
          + " Use DELETE instead of TRUNCATE, and do not commit in procedures";

  private final Connection connection;
  private final DataSource source;
  private final Claims claims;
  private final LateClaims late;

  private @Nullable SqlSyntax syntax;
  // The leases that this connection has claimed, or has failed to claim.
  private final Set<Lease> claimed = new HashSet<>();
  // Why the database cannot store their tokens; null if it has stored them.
  private @Nullable SQLException claimFailure;
  // Whether the caller has an object of the driver, with which any transaction may write.
  private boolean isUnwrapped;
  // Whether a comparison has failed and left the connection closed, as a timeout does in Hikari 5.
  private boolean isEvicted;

  private State state = State.IDLE;
  private Control control = Control.NONE;
  // The leases under which the transaction has executed statements. It may outlast their calls.
  private final LeaseSet leases = new LeaseSet();
  // A caller whose leases are claimed and have entered this transaction. Statements skip them.
  private Caller settled = Caller.UNFENCED;
  // Where they were claimed, if the transaction has changed its schema or role since.
  private @Nullable Namespace claimedIn;

  /**
   * Creates the session of a connection.
   *
   * @param connection the connection without its proxy
   * @param source where it comes from
   */
  FencedSession(Connection connection, DataSource source, Claims claims) {
    this.connection = connection;
    this.source = source;
    this.claims = claims;
    this.late = new LateClaims(connection, claims);
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  boolean isOf(Connection other) {
    return connection == other;
  }

  /** Returns whether any lease applies to what the caller does on this connection. */
  boolean isFenced(Caller caller) {
    return caller.isFenced() || !leases.isEmpty();
  }

  private SqlSyntax syntax() throws SQLException {
    if (syntax == null) {
      syntax = SqlSyntax.of(connection);
    }
    return syntax;
  }

  // ---- statements

  @Nullable Object execute(Caller caller, Execution execution) throws SQLException {
    boolean autoCommit = connection.getAutoCommit();
    if (!isFenced(caller)) {
      if (!autoCommit) {
        // Only a transaction that nobody has begun can be ended for a lease, if it has not written.
        boolean isBegun = control != Control.NONE || caller.isInTransaction();
        advance(caller, isBegun ? SqlKind.WRITE : execution.sql(syntax()).kind());
      }
      return execution.run();
    }
    Sql sql = execution.sql(syntax());
    if (syntax() == SqlSyntax.MYSQL) {
      MySqlLimits.requireTokenTable(sql, claims.table());
      if (autoCommit) {
        MySqlLimits.requireDiagnostics(sql, state == State.COMMITTED);
        if (claimed.isEmpty() && MySqlLimits.readsDiagnostics(sql)) {
          caller.warn(
              "asks for FOUND_ROWS() or warnings on a connection that has just left its pool. The"
                  + " answer may describe a check of the token: make the method @Transactional");
        }
      }
    }
    if (autoCommit) {
      Caller holder = applicable(caller.since(Caller.UNFENCED), sql.kind());
      return executeInAutoCommitMode(holder, sql.kind(), execution);
    }
    claimAndEnter(caller, sql.kind(), execution.statement());
    Object result = execution.run();
    if (!late.isEmpty() && sql.rollsBack()) {
      afterPartialRollback(caller);
    }
    return result;
  }

  /** Claims the leases that are new to the open transaction, and adds a statement to it. */
  private void claimAndEnter(Caller caller, SqlKind kind, @Nullable Statement statement)
      throws SQLException {
    // A committed claim ends the transaction, after which every lease is new again.
    Caller added = caller.since(canCommitClaim() ? Caller.UNFENCED : settled);
    Caller holder = applicable(added, kind);
    boolean isClaimed = isFenced(holder) && claim(holder, kind, statement);
    boolean isComplete = isClaimed && holder.leases().size() == added.leases().size();
    enter(holder, isClaimed, kind);
    if (isComplete) {
      settled = caller;
    }
  }

  private @Nullable Object executeInAutoCommitMode(Caller caller, SqlKind kind, Execution execution)
      throws SQLException {
    state = State.IDLE;
    switch (kind) {
      case DIAGNOSTIC, COMMIT -> {}
      case SWITCH -> setClaimed(List.of(), null);
      case BEGIN ->
          throw new SQLException(
              "A fenced method cannot begin a transaction with SQL, because its commit could not be"
                  + " checked. Use @Transactional, a TransactionTemplate or setAutoCommit(false)");
      default -> {
        if (claim(caller, kind, execution.statement()) && kind.mayWrite()) {
          return executeAlone(caller, kind, execution);
        }
      }
    }
    return execution.run();
  }

  /** Executes a statement of auto-commit mode in a transaction of its own. */
  private @Nullable Object executeAlone(Caller caller, SqlKind kind, Execution execution)
      throws SQLException {
    Statement statement = execution.statement();
    int fetchSize = statement.getFetchSize();
    statement.setFetchSize(0); // The commit would close a cursor.
    Restoration streaming =
        () -> {
          if (fetchSize != 0 && !statement.isClosed()) {
            statement.setFetchSize(fetchSize);
          }
        };
    try (streaming) {
      connection.setAutoCommit(false);
      if (connection.getAutoCommit()) {
        return executeAfterCheck(
            caller,
            execution,
            "writes through a connection that ignores setAutoCommit(false). The token is checked"
                + " before each write, but a holder that is paused just then can still write too"
                + " late");
      }
      try {
        return commitAlone(caller, kind, execution);
      } catch (SQLException e) {
        if (!execution.isRepeatable() || !NOT_IN_TRANSACTION.contains("" + e.getSQLState())) {
          throw e;
        }
        return executeAfterCheck(caller, execution, COMMITS_BY_ITSELF);
      }
    }
  }

  /** Executes a statement that no transaction can hold back. */
  private @Nullable Object executeAfterCheck(Caller caller, Execution execution, String problem)
      throws SQLException {
    caller.warn(problem);
    claims.claim(connection, source, caller, execution.statement().getQueryTimeout());
    return execution.run();
  }

  private @Nullable Object commitAlone(Caller caller, SqlKind kind, Execution execution)
      throws SQLException {
    boolean isMySql = syntax() == SqlSyntax.MYSQL;
    try {
      enter(caller, /* isClaimed= */ true, kind);
      Object result;
      try {
        result = execution.run();
      } catch (BatchUpdateException e) {
        commit(caller); // The statements that the exception counts as successful.
        throw e;
      }
      if (isMySql) {
        execution.keepWarnings();
      }
      compareAtEnd(caller);
      if (!isMySql) {
        connection.commit(); // MySQL's next statement commits, which saves a round trip.
      }
      connection.setAutoCommit(true);
      return result;
    } catch (Throwable failure) {
      try {
        connection.rollback();
        connection.setAutoCommit(true);
      } catch (SQLException e) {
        failure.addSuppressed(e);
      }
      throw failure;
    } finally {
      end();
      state = State.COMMITTED;
    }
  }

  /** Adds a statement to the transaction, and compares now if that cannot wait for the commit. */
  private void enter(Caller caller, boolean isClaimed, SqlKind kind) throws SQLException {
    if (isClaimed) {
      caller.leases().forEach(leases::add);
    }
    caller.onStatement();
    advance(caller, kind);
    // PostgreSQL commits no statement by itself within a transaction.
    boolean mayCommit =
        kind == SqlKind.SCRIPT
            || ((kind == SqlKind.BEGIN || kind == SqlKind.OTHER)
                && syntax() != SqlSyntax.POSTGRESQL);
    if (mayCommit) {
      caller.warn(COMMITS_BY_ITSELF);
    }
    if (mayCommit || kind == SqlKind.COMMIT || (control == Control.EXTERNAL && kind.mayWrite())) {
      compare(leases.toList(), /* isEarly= */ mayCommit);
    } else if (kind == SqlKind.SWITCH && claimedIn == null && !leases.isEmpty()) {
      claimedIn = Namespace.of(connection, syntax());
    }
  }

  private void advance(Caller caller, SqlKind kind) {
    state = state.after(kind);
    if (control == Control.NONE && caller.isInTransaction()) {
      control = Control.TRANSACTION;
    }
  }

  // ---- claims

  /**
   * Returns the caller without the leases that this connection must not claim. The late claim of an
   * enclosing transaction would block it, and protects what it reads. A test's transaction begins
   * before every lock, which says nothing about the application.
   *
   * @throws IllegalStateException if a method would write outside the transaction that has its
   *     claim
   */
  private Caller applicable(Caller caller, SqlKind kind) throws SQLException {
    if (claimed.containsAll(caller.leases())) {
      return caller;
    }
    List<Lease> added = unclaimed(caller);
    if (!canCommitClaim() && claims.isInTestTransaction()) {
      return caller.without(added);
    }
    List<Lease> locked = late.lockedElsewhere(added);
    for (Lease lease : locked) {
      if (kind.mayWrite() && caller.isRunning(lease)) {
        throw new IllegalStateException(
            ("The holder of the fenced lock '%s' cannot write in a second transaction, because its"
                 + " first one began before the lock, and keeps the token's row locked until it"
                 + " ends. Put a fenced lock on the outermost transactional method, with all keys"
                 + " that it needs")
                .formatted(lease.lockName()));
      }
    }
    return caller.without(locked);
  }

  private List<Lease> unclaimed(Caller caller) {
    Predicate<Lease> isClaimed = claimFailure == null ? claimed::contains : leases::contains;
    return caller.leases().stream().filter(isClaimed.negate()).toList();
  }

  /**
   * Replaces what is known about the claims of this connection.
   *
   * @param failure why the database cannot store tokens; null if it has stored these
   */
  private void setClaimed(List<Lease> tried, @Nullable SQLException failure) {
    claimed.clear();
    claimed.addAll(tried);
    claimFailure = failure;
    settled = Caller.UNFENCED;
  }

  /**
   * Claims the leases that are new to this connection.
   *
   * @param statement limits the time: Spring gives it what is left of the transaction's timeout
   * @return false if the database cannot store tokens, and the statement only reads
   */
  private boolean claim(Caller caller, SqlKind kind, @Nullable Statement statement)
      throws SQLException {
    claimNewLeases(caller, statement);
    SQLException impossible = claimFailure;
    if (impossible == null) {
      return true;
    }
    if (kind.writes()) {
      throw new SQLException(impossible.getMessage(), impossible.getSQLState(), impossible);
    }
    if (kind != SqlKind.SETTING) {
      caller.warn(
          Claims.isReadOnly(impossible)
              ? "reads from a read-only database whose primary it could not reach, or in a"
                  + " read-only transaction that began before the lock. So it may miss updates of"
                  + " earlier holders. Read from the primary, and acquire the lock first"
              : "reads from a database without a table for fencing tokens. What it reads there is"
                  + " not protected, and a write would fail");
    }
    return false;
  }

  private void claimNewLeases(Caller caller, @Nullable Statement statement) throws SQLException {
    if (claimed.containsAll(caller.leases())) {
      return;
    }
    int limitSeconds = statement == null ? 0 : statement.getQueryTimeout();
    Sharding.warnOf(connection, caller);
    try {
      if (canCommitClaim()) {
        Restoration mode = leaveTransaction(caller);
        try (mode) {
          claims.claim(connection, source, caller, limitSeconds);
        }
        setClaimed(caller.leases(), null);
      } else {
        for (Lease lease : unclaimed(caller)) {
          claimLate(lease, limitSeconds);
        }
        if (claimFailure == null) {
          claimed.addAll(caller.leases());
        } else {
          setClaimed(caller.leases(), null);
        }
      }
    } catch (SQLException e) {
      if (!Claims.isImpossible(e)) {
        throw e;
      }
      setClaimed(caller.leases(), e);
    }
  }

  private void claimLate(Lease lease, int limitSeconds) throws SQLException {
    late.requirePossible(lease);
    // A transaction that Spring does not manage can outlast a lease. The next lease of that lock
    // overwrites its token, so this is the last chance to compare it.
    List<Lease> replaced = leases.othersOfName(lease);
    compare(replaced, /* isEarly= */ false);
    Restoration namespace = returnToClaim();
    try (namespace) {
      late.claim(claims.guard(limitSeconds), lease, !replaced.isEmpty());
    }
    leases.replace(lease);
  }

  /**
   * Returns why the caller's first statement would be refused; null if it would not. Also returns
   * null while a statement is in progress, because the answer needs queries.
   */
  @Nullable String obstacleFor(Caller caller) throws SQLException {
    if (canCommitClaim()
        || late.isKnownToBePossible()
        || DriverConnection.of(connection).activity() == DriverConnection.Activity.BUSY) {
      return null;
    }
    return claimed.containsAll(applicable(caller, SqlKind.QUERY).leases()) ? null : late.obstacle();
  }

  /**
   * Called before a method that has an obstacle. Refuses it if its place has been refused before.
   */
  void expectRefusal(Caller caller, String place) throws SQLException {
    for (Lease lease : unclaimed(caller)) {
      late.expectRefusal(lease, place);
    }
  }

  /**
   * Claims the leases for a read from elsewhere: from a replica, or from a cache. Does nothing if
   * the connection cannot write.
   *
   * @return false if the connection is in a transaction that it must not commit
   */
  boolean claimAhead(Caller caller) throws SQLException {
    List<Lease> wanted = applicable(caller, SqlKind.QUERY).leases();
    if (claimed.containsAll(wanted)) {
      return true;
    }
    if (!canCommitClaim()) {
      return false;
    }
    Restoration mode = leaveTransaction(caller);
    try (mode) {
      if (claims.tryClaim(connection, wanted)) {
        setClaimed(wanted, null);
      }
    }
    return true;
  }

  /**
   * Returns whether the commit of a claim would harm no transaction. It may end what a pool without
   * auto-commit has left open after queries outside any transaction, as with open-in-view.
   */
  private boolean canCommitClaim() {
    return !state.isAtLeast(control == Control.NONE ? State.WRITTEN : State.READ);
  }

  /** Turns auto-commit on for a claim, and sees whether the connection obeys. */
  private Restoration leaveTransaction(Caller caller) throws SQLException {
    if (connection.getAutoCommit()) {
      return () -> {};
    }
    if (state == State.CALLED) {
      commit(Caller.UNFENCED);
    }
    end();
    connection.setAutoCommit(true);
    if (!connection.getAutoCommit()) {
      control = Control.EXTERNAL;
      caller.warn(
          "uses a connection that ignores commits and rollbacks, as in @DSTransactional. The token"
              + " is checked before each write, but what that transaction reads is not protected"
              + " if it began before the lock or is rolled back. Use @Transactional");
    }
    return () -> connection.setAutoCommit(false);
  }

  // ---- other uses of the connection

  /** Called before a savepoint is set, which the commit of a later claim would discard. */
  void beforeSavepoint(Caller caller) throws SQLException {
    beforeUse(caller, SqlKind.QUERY);
    if (control == Control.NONE) {
      control = Control.TRANSACTION;
    }
  }

  /**
   * Returns whether a failed comparison has rolled the transaction back, which can no longer
   * commit. A use of its savepoints would fail, and Spring would report that instead of the
   * comparison.
   */
  boolean hasDiscardedSavepoints() {
    return state == State.ROLLED_BACK && control != Control.EXTERNAL;
  }

  /** Called after a rollback to a savepoint, which may be older than a late claim. */
  void afterPartialRollback(Caller caller) throws SQLException {
    if (!late.isEmpty()) {
      checkOrRollBack(() -> late.restore(caller));
    }
  }

  /** Called before the schema or the catalog is set. */
  void beforeSwitch(Caller caller) throws SQLException {
    if (state.isAtLeast(State.READ) && isFenced(caller)) {
      beforeUse(caller, SqlKind.SWITCH);
    } else {
      setClaimed(List.of(), null);
    }
  }

  /** Called before the isolation level is set. H2 then commits; PostgreSQL and MySQL never do. */
  void beforeIsolationChange() throws SQLException {
    if (state.isAtLeast(State.CALLED)
        && !leases.isEmpty()
        && syntax() != SqlSyntax.POSTGRESQL
        && syntax() != SqlSyntax.MYSQL) {
      compare(leases.toList(), /* isEarly= */ true);
    }
  }

  /** Called before the caller gets an object that can write without a statement of the proxy. */
  void beforeDriverAccess(Caller caller) throws SQLException {
    isUnwrapped = true;
    beforeUse(caller, SqlKind.FUNCTION);
    if (caller.isFenced() && connection.getAutoCommit()) {
      caller.warn(
          "uses the driver's own API or an updatable result set in auto-commit mode. What it writes"
              + " in that way is not protected: make it @Transactional");
    }
  }

  /** Claims and advances as for a statement of this kind. */
  private void beforeUse(Caller caller, SqlKind kind) throws SQLException {
    if (!connection.getAutoCommit()) {
      claimAndEnter(caller, kind, null);
      return;
    }
    Caller holder = applicable(caller.since(Caller.UNFENCED), kind);
    if (isFenced(holder)) {
      claim(holder, kind, null);
    }
  }

  // ---- the end of a transaction

  void commit(Caller caller) throws SQLException {
    try {
      compareAtEnd(caller);
      connection.commit();
    } finally {
      end();
    }
  }

  void rollback(Caller caller) throws SQLException {
    if (late.isInUseBy(caller)) {
      caller.warn(
          "rolls back a transaction that began before the lock. What it has read in that"
              + " transaction is no longer protected: read it again, or acquire the lock first");
    }
    try {
      rollBackUnlessEvicted();
    } finally {
      end();
    }
  }

  /** Spring would report the failure of that rollback instead of the failed comparison. */
  private void rollBackUnlessEvicted() throws SQLException {
    if (!isEvicted) {
      connection.rollback();
    }
  }

  /** Spring turns auto-commit on after its callbacks, which commits what they have written. */
  void setAutoCommit(Caller caller, boolean autoCommit) throws SQLException {
    // A failed comparison has rolled back, so the mode can change in any case.
    Restoration mode = () -> connection.setAutoCommit(autoCommit);
    if (autoCommit == connection.getAutoCommit()) {
      mode.close();
      return;
    }
    try (mode) {
      compareBeforeImplicitCommit(caller);
    } finally {
      if (control != Control.EXTERNAL) {
        control = autoCommit ? Control.NONE : Control.CONNECTION;
      }
    }
  }

  /** Some drivers commit when they are closed. */
  void close(Caller caller) throws SQLException {
    try (connection) {
      compareBeforeImplicitCommit(caller);
    }
  }

  private void compareBeforeImplicitCommit(Caller caller) throws SQLException {
    try {
      if (state.isAtLeast(State.CALLED)) {
        compareAtEnd(caller);
      }
    } catch (SQLException | RuntimeException e) {
      caller.onWritesDiscarded(e); // Spring and pools ignore exceptions at this point.
      throw e;
    } finally {
      end();
    }
  }

  private void compareAtEnd(Caller caller) throws SQLException {
    if (control == Control.EXTERNAL) {
      return; // The row has been locked since the first write.
    }
    if (state == State.ROLLED_BACK) {
      connection.rollback();
      throw new SQLException(
          "The transaction was rolled back when its fencing token could not be confirmed", "40000");
    }
    if (isUnwrapped) {
      enterUnseenStatements(caller);
    }
    State before = state;
    if (leases.isEmpty() || (before == State.READ && connection.isReadOnly())) {
      return;
    }
    try {
      compare(leases.toList(), /* isEarly= */ false);
    } catch (SQLException e) {
      boolean hadNothingToCommit =
          ABORTED.equals(e.getSQLState()) || (Claims.isReadOnly(e) && before != State.WRITTEN);
      if (!hadNothingToCommit) {
        throw e;
      }
    }
  }

  /** The caller may have kept the driver's object from an earlier transaction. */
  private void enterUnseenStatements(Caller caller) throws SQLException {
    if (!caller.isFenced() || claimFailure != null || connection.getAutoCommit()) {
      return;
    }
    if (claimed.containsAll(caller.leases())) {
      enter(caller, /* isClaimed= */ true, SqlKind.FUNCTION);
    } else {
      caller.warn(
          "commits on a connection that was unwrapped before the lock was acquired. What it writes"
              + " with the driver's own API is not protected: unwrap the connection in the method");
    }
  }

  private void compare(List<Lease> compared, boolean isEarly) throws SQLException {
    checkOrRollBack(() -> claims.compare(connection, compared, isEarly));
  }

  /** Runs a check where the tokens were claimed, and rolls back if it fails. */
  private void checkOrRollBack(TokenCheck check) throws SQLException {
    try {
      Restoration namespace = returnToClaim();
      try (namespace) {
        check.run();
      }
    } catch (SQLException | RuntimeException e) {
      state = State.ROLLED_BACK;
      try {
        isEvicted = connection.isClosed();
        rollBackUnlessEvicted();
      } catch (SQLException broken) {
        e.addSuppressed(broken);
      }
      throw e;
    }
  }

  /** Undoes a change of the schema or the role. Deferred triggers need it again for the commit. */
  private Restoration returnToClaim() throws SQLException {
    Namespace original = claimedIn;
    if (original == null) {
      return () -> {};
    }
    Namespace current = Namespace.of(connection, syntax());
    if (current.equals(original)) {
      return () -> {};
    }
    original.applyTo(connection);
    return () -> current.applyTo(connection);
  }

  private void end() {
    // The next transaction may find another table, or one without the late claims.
    if (claimedIn != null || claimFailure != null || !late.isEmpty()) {
      setClaimed(List.of(), null);
    }
    if (control == Control.TRANSACTION) {
      control = Control.NONE;
    }
    claims.onEnd(connection, leases.toList());
    late.clear();
    state = State.IDLE;
    leases.clear();
    settled = Caller.UNFENCED;
    claimedIn = null;
  }
}
