package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.Lease;
import io.holdfast.lock.fencing.FencingGuard;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The claims of one connection whose transaction began before the lock. They cannot be committed
 * first, so they are part of that transaction, and their row locks keep older holders from
 * committing:
 *
 * <pre>
 * older holder (7)   claim 7 .. read .. write .. compare waits .............. 8, roll back
 * newer holder (8)   begin .. lock .. claim 8 .. read .. write .. compare, commit
 * </pre>
 *
 * <p>A rollback undoes such a claim, and lets the older holder commit after all. So nothing that
 * was read under the claim may be written in another transaction, or after that rollback.
 *
 * <p>Used by one thread at a time, as the connection is.
 */
final class LateClaims {

  /**
   * A claim that is not committed.
   *
   * @param isReplacement whether it also protects what the transaction has written under an earlier
   *     lease of the same lock
   */
  private record Entry(Lease lease, boolean isReplacement) {}

  /** On these, tests show that each statement at READ COMMITTED sees all earlier commits. */
  private static final Set<String> TESTED = Set.of("PostgreSQL", "MySQL", "MariaDB", "H2");

  private final Connection connection;
  private final Claims claims;
  // Oldest first.
  private final List<Entry> entries = new ArrayList<>();
  private final Set<Lease> leasesOfEntries = new HashSet<>();
  // The places of the calls whose first statement will be refused.
  private final Map<Lease, String> places = new HashMap<>();
  private String location = "";
  private boolean isPossible;

  LateClaims(Connection connection, Claims claims) {
    this.connection = connection;
    this.claims = claims;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns whether a method that is still running depends on one of the claims. */
  boolean isInUseBy(Caller caller) {
    return entries.stream().anyMatch(entry -> caller.isRunning(entry.lease()));
  }

  /** Throws an exception if the transaction could miss updates of earlier holders. */
  void requirePossible(Lease lease) throws SQLException {
    String obstacle = obstacle();
    if (obstacle != null) {
      String place = places.get(lease);
      if (place != null) {
        claims.onRefused(place);
      }
      throw new IllegalStateException(
          "The fenced lock '%s' was acquired inside a transaction that had already executed a statement. %s"
              .formatted(lease.lockName(), obstacle));
    }
  }

  /**
   * Notes a call that cannot claim here. It may execute nothing in this transaction, so it is
   * refused in advance only if an earlier call from its place has tried to.
   */
  void expectRefusal(Lease lease, String place) throws SQLException {
    if (claims.wasRefused(place)) {
      requirePossible(lease);
    }
    places.put(lease, place);
  }

  boolean isKnownToBePossible() {
    return isPossible;
  }

  /** Returns why the transaction cannot claim, and what to do; null if it can. */
  @Nullable String obstacle() throws SQLException {
    if (isPossible) {
      return null;
    }
    String advice =
        "Put a fenced lock on the outermost transactional method, with all keys that it needs";
    DatabaseMetaData database = connection.getMetaData();
    if (!TESTED.contains(database.getDatabaseProductName())
        || database.getDatabaseProductVersion().contains("TiDB")) {
      return "That is supported only on PostgreSQL, MySQL, MariaDB and H2. " + advice;
    }
    if (connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED) {
      return "At its isolation level it may read a snapshot from before the lock. " + advice;
    }
    isPossible = true;
    return null;
  }

  /** Claims a lease, unless this transaction or a committed one has done so. */
  void claim(FencingGuard guard, Lease lease, boolean isReplacement) throws SQLException {
    if (leasesOfEntries.contains(lease)) {
      return; // If it has been undone unnoticed, the comparison must fail.
    }
    if (isEmpty() ? claimFirst(guard, lease) : guard.claimInTransaction(connection, lease)) {
      entries.add(new Entry(lease, isReplacement));
      leasesOfEntries.add(lease);
      claims.uncommitted(lease).put(location, connection);
    }
  }

  /**
   * The transaction may be read-only, or lack the table. It can still read then, but PostgreSQL
   * aborts it after any error.
   */
  private boolean claimFirst(FencingGuard guard, Lease lease) throws SQLException {
    location = currentLocation();
    if (SqlSyntax.of(connection) != SqlSyntax.POSTGRESQL) {
      return guard.claimInTransaction(connection, lease);
    }
    Savepoint before = connection.setSavepoint();
    try {
      boolean hasWritten = guard.claimInTransaction(connection, lease);
      connection.releaseSavepoint(before);
      return hasWritten;
    } catch (SQLException e) {
      if (Claims.isImpossible(e)) {
        connection.rollback(before);
      }
      throw e;
    }
  }

  /**
   * Repeats the claims that a rollback to a savepoint has undone, together with all that their
   * calls had written. Fails if such a call is still running, because it may write what it has
   * read.
   */
  void restore(Caller caller) throws SQLException {
    // Once a claim is intact, all older ones are.
    for (int i = entries.size() - 1; i >= 0; i--) {
      Entry entry = entries.get(i);
      if (entry.isReplacement() || caller.isRunning(entry.lease())) {
        claims.guard().compare(connection, entry.lease());
        return;
      }
      if (!claims.guard().claimInTransaction(connection, entry.lease())) {
        return;
      }
    }
  }

  /** Returns the leases whose rows are locked by late claims of the holder's other connections. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  List<Lease> lockedElsewhere(List<Lease> leases) throws SQLException {
    List<Lease> candidates = leases.stream().filter(claims::hasUncommitted).toList();
    if (candidates.isEmpty()) {
      return candidates;
    }
    String here = currentLocation();
    return candidates.stream()
        .filter(lease -> claims.uncommitted(lease).getOrDefault(here, connection) != connection)
        .toList();
  }

  /** Identifies the table. A claim that reaches it by another URL waits until its timeout. */
  private String currentLocation() throws SQLException {
    String url = connection.getMetaData().getURL();
    return claims.table().contains(".")
        ? url
        : String.join(" ", url, connection.getCatalog(), connection.getSchema());
  }

  /** Notes that the transaction has ended. */
  void clear() {
    entries.forEach(entry -> claims.uncommitted(entry.lease()).remove(location, connection));
    entries.clear();
    leasesOfEntries.clear();
    places.clear();
    isPossible = false;
  }
}
