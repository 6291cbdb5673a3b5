package io.holdfast.lock.fencing;

import io.holdfast.lock.Lease;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The two steps that fence leases on one connection.
 *
 * <pre>
 * older holder (7)   claim 7 .. read .. write ................ compare: 8, roll back
 * newer holder (8)                        claim 8 .. read .. write .. compare: 8, commit
 * </pre>
 *
 * <p>The comparison keeps the row locked until the commit, and a claim has to change that row. So
 * each commit of the older holder either ends before the newer claim, and the newer holder reads
 * it, or finds the greater token.
 *
 * <p>A replica applies commits in order. Once it shows the claim, it has all commits of older
 * holders.
 *
 * @param leases leases of single locks that share their statements, in the order of their names
 */
record Fence(TokenTable table, List<Lease> leases) {

  private static final Logger LOG = LoggerFactory.getLogger(Fence.class);

  private static final int CLAIM_ATTEMPTS = 5;
  private static final long REPLICA_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * The leases that have claimed some database. Their next claim reads first, because it is
   * probably the same database. That needs no commit, and does not disturb the holder's own open
   * transactions, for which a second write of the row would be a conflict above READ COMMITTED.
   */
  private static final Set<Lease> CLAIMED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /** Splits sorted leases into fences. One statement cannot write a row twice. */
  static List<Fence> of(TokenTable table, List<Lease> sorted) {
    List<Fence> fences = new ArrayList<>();
    int from = 0;
    for (int to = 1; to <= sorted.size(); to++) {
      if (to == sorted.size()
          || to - from == TokenTable.MAX_ROWS
          || sorted.get(to).lockName().equals(sorted.get(to - 1).lockName())) {
        fences.add(new Fence(table, sorted.subList(from, to)));
        from = to;
      }
    }
    return fences;
  }

  /** Returns the name of the lock for a message. */
  private String describe() {
    String first = "'" + leases.get(0).lockName() + "'";
    return leases.size() == 1
        ? first
        : "%s or of a lock up to '%s'".formatted(first, leases.get(leases.size() - 1).lockName());
  }

  private Map<String, Long> tokens() {
    Map<String, Long> tokens = new LinkedHashMap<>();
    leases.forEach(lease -> tokens.put(lease.lockName(), lease.fencingToken()));
    return tokens;
  }

  private Map<String, Long> read() throws SQLException {
    return table.read(tokens().keySet());
  }

  private boolean isEmpty() {
    return leases.isEmpty();
  }

  /**
   * Returns the fence of the leases whose tokens are not stored yet.
   *
   * @throws StaleFencingTokenException if a greater token is stored for one of the leases
   */
  private Fence lacking(Map<String, Long> stored) {
    List<Lease> rest = new ArrayList<>();
    for (Lease lease : leases) {
      long token = stored.getOrDefault(lease.lockName(), 0L);
      if (token > lease.fencingToken()) {
        throw refusal(lease, token);
      }
      if (token < lease.fencingToken()) {
        rest.add(lease);
      }
    }
    return new Fence(table, rest);
  }

  /** Does the same as {@link #lacking}, and notes the other leases as claimed. */
  private Fence accept(Map<String, Long> stored) {
    Fence rest = lacking(stored);
    for (Lease lease : leases) {
      if (stored.getOrDefault(lease.lockName(), 0L) == lease.fencingToken()) {
        CLAIMED.add(lease);
      }
    }
    return rest;
  }

  /**
   * Makes sure that the tokens are stored, and waits for them on a replica. The connection is in
   * auto-commit mode.
   */
  void claim() throws SQLException {
    SQLException readOnly = attemptClaim();
    if (readOnly == null) {
      return;
    }
    if (!CLAIMED.containsAll(leases)) {
      throw readOnly;
    }
    awaitReplication();
  }

  /** Does the same as {@link #claim}, but returns false where that would wait for a replica. */
  boolean tryClaim() throws SQLException {
    return attemptClaim() == null;
  }

  /** Returns null if the connection shows the tokens, or else why it cannot store them. */
  private @Nullable SQLException attemptClaim() throws SQLException {
    SQLException rejection = null;
    Fence rest = this;
    try {
      rest = leases.stream().anyMatch(CLAIMED::contains) ? accept(read()) : this;
      if (!rest.isEmpty()) {
        try {
          rest = rest.accept(rest.store());
        } catch (SQLException e) {
          if (table.errorOf(e) != SqlError.READ_ONLY && table.errorOf(e) != SqlError.NO_ACCESS) {
            throw e;
          }
          rejection = e;
          rest = rest.accept(rest.read());
        }
      }
    } catch (SQLException e) {
      throw rest.explained(e);
    }
    return rest.isEmpty() ? null : rest.readOnly(rejection);
  }

  /** Stores the tokens in the open transaction. Returns false if the rows have them already. */
  boolean claimInTransaction() throws SQLException {
    try {
      Fence rest = lacking(read());
      if (!rest.isEmpty()) {
        rest.lacking(rest.raiseInTransaction());
      }
      return !rest.isEmpty();
    } catch (SQLException e) {
      throw explained(e);
    }
  }

  /** Stores the tokens in the open transaction. Returns a lease whose row it cannot see, if any. */
  @Nullable Lease check() throws SQLException {
    Fence unseen = lacking(table.raise(tokens()));
    return unseen.isEmpty() ? null : unseen.leases.get(0);
  }

  /** Makes one attempt, because a conflict ends the transaction. */
  private Map<String, Long> raiseInTransaction() throws SQLException {
    try {
      return table.raise(tokens());
    } catch (SQLException e) {
      // MySQL's driver rejects the write itself, with a general SQLSTATE.
      throw "S1009".equals(e.getSQLState()) && table.connection().isReadOnly() ? readOnly(e) : e;
    }
  }

  /** Returns the stored tokens, which are lower if the connection reads from a replica. */
  private Map<String, Long> store() throws SQLException {
    Connection connection = table.connection();
    if (table.dialect() == Dialect.MYSQL) {
      // Its driver sends a query for isReadOnly(), but rejects a write without one.
      try {
        return raise();
      } catch (SQLException e) {
        if (table.errorOf(e) == SqlError.TIMEOUT
            || connection.isClosed()
            || !connection.isReadOnly()) {
          throw e;
        }
      }
    } else if (!connection.isReadOnly()) {
      return raise();
    }
    connection.setReadOnly(false);
    Restoration readOnly = () -> connection.setReadOnly(true);
    try (readOnly) {
      raise();
    }
    CLAIMED.addAll(leases);
    return read(); // Some drivers change the server with the flag.
  }

  /**
   * Above READ COMMITTED, the second of two concurrent claims fails. A claim of several rows can
   * also deadlock with the comparison of an older holder, which locks them in the database's order.
   */
  private Map<String, Long> raise() throws SQLException {
    for (int attempt = 1; ; attempt++) {
      try {
        return table.raise(tokens());
      } catch (SQLException e) {
        if (attempt == CLAIM_ATTEMPTS || table.errorOf(e) != SqlError.CONFLICT) {
          throw e;
        }
      }
    }
  }

  private void awaitReplication() throws SQLException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(table.timeoutSeconds());
    boolean isInterrupted = false;
    try {
      while (System.nanoTime() - deadline < 0) {
        isInterrupted |= Thread.interrupted(); // Otherwise it would query without a pause.
        LockSupport.parkNanos(REPLICA_POLL_NANOS);
        if (lacking(read()).isEmpty()) {
          return;
        }
      }
    } catch (SQLException e) {
      if (table.errorOf(e) != SqlError.TIMEOUT) {
        throw e;
      }
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
    throw new SQLTimeoutException(
        ("This read-only database does not show the fencing token of %s after %s s, so it may lack"
             + " updates of earlier holders. Check the replication lag. If there is none, the token"
             + " was not claimed on the primary of this database: use that first")
            .formatted(describe(), table.timeoutSeconds()));
  }

  /** Locks the rows until the transaction ends, or rolls back unless they have the tokens. */
  void compare() throws SQLException {
    Map<String, Long> tokens = tokens();
    Map<String, Long> stored;
    try {
      stored = table.isTransactionReadOnly() ? tokens : table.lock(tokens);
    } catch (SQLException e) {
      lacking(storedAfter(e));
      throw explained(e);
    }
    if (stored.equals(tokens)) {
      return;
    }
    table.connection().rollback();
    Lease unclaimed = lacking(stored).leases.get(0);
    throw new SQLTransactionRollbackException(
        ("The transaction was rolled back, because %s does not have the fencing token of '%s'. It"
                + " was not claimed in this database or schema, a rollback has undone the claim, or"
                + " its row was deleted")
            .formatted(table.name(), unclaimed.lockName()),
        FencingGuard.SERIALIZATION_FAILURE);
  }

  /**
   * Rolls back, and returns the stored tokens, or none if they are unknown. Above READ COMMITTED, a
   * newer claim shows only as a serialization failure.
   */
  private Map<String, Long> storedAfter(SQLException failure) {
    Restoration rollback = table.connection()::rollback;
    try (rollback) {
      table.connection().rollback();
      return table.errorOf(failure) == SqlError.CONFLICT ? read() : Map.of();
    } catch (SQLException e) {
      failure.addSuppressed(e);
      return Map.of();
    }
  }

  private SQLException explained(SQLException e) {
    return switch (table.errorOf(e)) {
      case TIMEOUT ->
          new SQLTimeoutException(
              ("The row of %s in %s stayed locked for up to %s s. Either a transaction of this or"
                   + " an earlier holder has called a procedure, which keeps the row locked until"
                   + " it ends: call procedures after inner transactions and other long work. Or"
                   + " such a transaction began before its lock, which has the same effect. Or a"
                   + " holder is paused or unreachable: let the database end such sessions, with"
                   + " idle_in_transaction_session_timeout in PostgreSQL, wait_timeout in MySQL or"
                   + " idle_transaction_timeout in MariaDB")
                  .formatted(describe(), table.name(), table.timeoutSeconds()),
              e.getSQLState(),
              e.getErrorCode(),
              e);
      case NO_ACCESS ->
          new SQLSyntaxErrorException(
              ("The lock '%s' is fenced, but this database has no usable table for fencing tokens"
                      + " (%s). Create it, and grant SELECT, INSERT and UPDATE: %s")
                  .formatted(
                      leases.get(0).lockName(),
                      e.getMessage(),
                      table.dialect().definition(table.name())),
              FencingGuard.NO_TABLE,
              e);
      case READ_ONLY -> readOnly(e);
      default -> e;
    };
  }

  private SQLException readOnly(@Nullable SQLException cause) {
    return new SQLNonTransientException(
        ("The fencing token of '%s' cannot be stored, because the database is read-only, or its"
                + " user cannot write to %s. Claim it on the primary first, or grant INSERT and"
                + " UPDATE")
            .formatted(leases.get(0).lockName(), table.name()),
        FencingGuard.READ_ONLY,
        cause);
  }

  /**
   * Returns the exception for a lease whose token is lower than the stored one. If the lease is
   * still held, no later holder can have stored that token, and later grants get greater ones.
   */
  private static StaleFencingTokenException refusal(Lease lease, long stored) {
    long token = lease.fencingToken();
    // The lost counter may have given the numbers after the stored one to holders that are still
    // running. A gap that differs each time makes it unlikely that a token is issued twice.
    long gap = token % 10_000;
    if (stored > Long.MAX_VALUE - gap || !lease.raiseFencingTokensAbove(stored + gap)) {
      return new StaleFencingTokenException(lease.lockName(), token, stored);
    }
    String message =
        ("The fencing token %s of '%s' was refused, because the database has %s, although Redis"
                + " confirms that the lock is still held. Either Redis has lost its fencing counter"
                + " while its clock was behind: the counter has been raised, and the next call"
                + " works. Or two applications with different key prefixes or Redis servers use"
                + " this lock name and the same table: give each its own table with"
                + " holdfast.lock.fencing.table or FencingGuard.inTable, or, if they must exclude"
                + " each other, the same Redis and holdfast.lock.key-prefix")
            .formatted(token, lease.lockName(), stored);
    LOG.warn("{}", message);
    return new StaleFencingTokenException(message, lease.lockName(), token, stored);
  }
}
