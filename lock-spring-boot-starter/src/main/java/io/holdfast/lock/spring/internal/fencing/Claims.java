package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.fencing.FencingGuard;
import io.holdfast.lock.spring.internal.transaction.OpenConnections;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims the databases of one application. Thread-safe.
 *
 * <p>A claim uses the connection that the call is about to use, so it leads to the right tenant.
 * Only a replica needs another connection, to its primary. Threads that each wait for a second
 * connection of one pool would deadlock, so that is never one from the replica's own pool, and it
 * is that of the thread's transaction if there is one.
 *
 * <p>What this class remembers about URLs only saves connections. It cannot make a read unsafe,
 * because a replica has to show the token in any case.
 */
public final class Claims {

  /** A data source, and where it has led at the start; null if it could not be reached. */
  private record Database(
      DataSource source,
      @Nullable DataSource pool,
      @Nullable String url,
      @Nullable String catalog) {

    static Database of(DataSource source) {
      try (Connection connection = source.getConnection()) {
        return new Database(source, poolOf(source), urlOf(connection), connection.getCatalog());
      } catch (SQLException | RuntimeException e) {
        LOG.debug("A data source could not be identified", e);
        return new Database(source, null, null, null);
      }
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(Claims.class);

  /** Limits the memory if the names of transactions are generated. */
  private static final int MAX_REFUSED = 1000;

  private static final String READ_ONLY = "25006";
  private static final String NO_TABLE = "42S02";

  private final String table;
  private final FencingGuard guard;
  private final Duration timeout;
  private final BooleanSupplier isInTestTransaction;
  private volatile List<Database> primaries = List.of();
  private volatile List<Database> others = List.of();

  /** The URLs at which each lease has been claimed. */
  private final Map<Lease, Set<String>> claimed = Collections.synchronizedMap(new WeakHashMap<>());

  /** The URLs at which a claim could not write. */
  private final Set<String> replicas = ConcurrentHashMap.newKeySet();

  /** The connection that keeps the row of a lease locked since it has called a procedure. */
  private final Map<Lease, Connection> lockedEarly =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final Map<Lease, Map<String, Connection>> uncommitted =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The methods, each with its caller, for which a late claim was not possible. */
  private final Set<String> refused = ConcurrentHashMap.newKeySet();

  public Claims(String table, Duration timeout, BooleanSupplier isInTestTransaction) {
    this.isInTestTransaction = isInTestTransaction;
    this.table = table;
    this.guard = FencingGuard.inTable(table).withTimeout(timeout);
    this.timeout = timeout;
  }

  String table() {
    return table;
  }

  public FencingGuard guard() {
    return guard;
  }

  /** Returns the guard with a shorter timeout, unless the limit is zero. */
  FencingGuard guard(int limitSeconds) {
    Duration limit = Duration.ofSeconds(limitSeconds);
    return limit.isZero() || limit.compareTo(timeout) >= 0 ? guard : guard.withTimeout(limit);
  }

  /** Returns whether the thread runs a transactional test with one of the test annotations. */
  boolean isInTestTransaction() {
    return isInTestTransaction.getAsBoolean();
  }

  /** Returns the connections that have {@link LateClaims} of a lease, by the table's location. */
  Map<String, Connection> uncommitted(Lease lease) {
    return uncommitted.computeIfAbsent(lease, any -> new ConcurrentHashMap<>(1));
  }

  void onRefused(String place) {
    if (refused.size() < MAX_REFUSED) {
      refused.add(place);
    }
  }

  boolean wasRefused(String place) {
    return refused.contains(place);
  }

  boolean hasUncommitted(Lease lease) {
    return !uncommitted.getOrDefault(lease, Map.of()).isEmpty();
  }

  /** Sets the data sources that fenced methods write to. */
  public void primaries(Collection<DataSource> dataSources) {
    primaries = dataSources.stream().map(Database::of).toList();
  }

  /** Sets the remaining data sources, each of which may be the primary of some replica. */
  void others(Collection<DataSource> dataSources) {
    others = dataSources.stream().map(Database::of).toList();
  }

  /**
   * Compares the tokens. If another transaction of a lost lease has locked its row, it fails at
   * once, because three sessions would wait for each other in a cycle that the database cannot see:
   *
   * <pre>
   * outer transaction   locks the row for a procedure, waits for the inner one
   * newer holder        waits for the outer transaction, to claim
   * inner transaction   waits behind the newer holder, to compare
   * </pre>
   *
   * @param isEarly whether the transaction goes on; then {@link #onEnd} must follow
   */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  void compare(Connection connection, List<Lease> leases, boolean isEarly) throws SQLException {
    if (leases.isEmpty()) {
      return;
    }
    for (Lease lease : leases) {
      if (lease.state() == LeaseState.LOST
          && lockedEarly.getOrDefault(lease, connection) != connection) {
        lease.ensureHeld();
      }
    }
    guard.compare(connection, leases);
    if (isEarly) {
      leases.forEach(lease -> lockedEarly.putIfAbsent(lease, connection));
    }
  }

  /** Notes that the transaction of a connection has ended. */
  void onEnd(Connection connection, List<Lease> leases) {
    leases.forEach(lease -> lockedEarly.remove(lease, connection));
  }

  /** Returns whether a claim has failed because the database cannot store any token. */
  static boolean isImpossible(SQLException failure) {
    return isReadOnly(failure) || NO_TABLE.equals(failure.getSQLState());
  }

  static boolean isReadOnly(SQLException failure) {
    return READ_ONLY.equals(failure.getSQLState());
  }

  /**
   * Stores the tokens, or waits until a replica shows them.
   *
   * @param source where the connection comes from
   * @param limitSeconds a shorter timeout, or zero
   */
  void claim(Connection connection, DataSource source, Caller caller, int limitSeconds)
      throws SQLException {
    FencingGuard limited = guard(limitSeconds);
    if (tryClaim(limited, connection, caller.leases())) {
      return;
    }
    claimPrimaries(connection, source, caller);
    try {
      limited.claim(connection, caller.leases());
    } catch (SQLException e) {
      replicas.clear(); // One of them may have become the primary.
      throw e;
    }
  }

  /** Stores the tokens. Returns false if the connection cannot write, and does not show them. */
  boolean tryClaim(Connection connection, List<Lease> leases) throws SQLException {
    return tryClaim(guard, connection, leases);
  }

  private boolean tryClaim(FencingGuard limited, Connection connection, List<Lease> leases)
      throws SQLException {
    String url = urlOf(connection);
    if (!limited.tryClaim(connection, leases)) {
      replicas.add(url);
      return false;
    }
    for (Lease lease : leases) {
      claimed.computeIfAbsent(lease, any -> ConcurrentHashMap.newKeySet(1)).add(url);
    }
    return true;
  }

  private void claimPrimaries(Connection replica, DataSource source, Caller caller)
      throws SQLException {
    DataSource ownPool = poolOf(source);
    String catalog = replica.getCatalog();
    // Routing data sources choose the replica by this flag.
    boolean wasReadOnly = SpringTransactions.setReadOnly(false);
    try {
      for (Database primary : primaries) {
        try {
          claimFor(replica, ownPool, primary, caller);
        } catch (SQLException e) {
          if (primaries.size() == 1 || Objects.equals(primary.catalog(), catalog)) {
            throw e;
          }
          LOG.debug("The database of another fenced method could not be claimed", e);
        }
      }
      for (Database other : others) {
        // A replica has the database name of its primary.
        if (other.url() != null
            && !replicas.contains(other.url())
            && Objects.equals(other.catalog(), catalog)) {
          try {
            claimFor(replica, ownPool, other, caller);
          } catch (SQLException e) {
            LOG.debug("A database that may be the primary could not be claimed", e);
          }
        }
      }
    } finally {
      SpringTransactions.setReadOnly(wasReadOnly);
    }
  }

  private void claimFor(Connection replica, DataSource ownPool, Database primary, Caller caller)
      throws SQLException {
    String url = primary.url();
    if (url != null
        && caller.leases().stream()
            .allMatch(lease -> claimed.getOrDefault(lease, Set.of()).contains(url))) {
      return;
    }
    try {
      FencedSession held = heldSession(primary.source());
      if (held != null && !held.isOf(replica)) {
        held.claimAhead(caller);
      } else if (!isPoolOf(replica, ownPool, primary)) {
        claimOnNewConnection(primary.source(), caller);
      }
    } catch (SQLException e) {
      if (!isImpossible(e)) {
        throw e;
      }
    }
  }

  /**
   * Returns whether a new connection to the database would come from the replica's pool. A data
   * source that chooses by {@code setReadOnly}, or hides its pools, seems to have only one. Its
   * connection then has another URL than at the start.
   */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private static boolean isPoolOf(Connection replica, DataSource ownPool, Database database)
      throws SQLException {
    return poolOf(database.source()) == ownPool
        && (database.pool() != ownPool || urlOf(replica).equals(database.url()));
  }

  /** Returns the pool to which a data source leads now. Unlike a router, a pool can be closed. */
  private static DataSource poolOf(DataSource source) throws SQLException {
    return FencedDataSourceProcessor.withoutProxy(
        source.isWrapperFor(AutoCloseable.class)
                && source.unwrap(AutoCloseable.class) instanceof DataSource pool
            ? pool
            : source);
  }

  /** Returns the session of the connection that the thread has open; null if there is none. */
  static @Nullable FencedSession heldSession(DataSource database) throws SQLException {
    Connection held = OpenConnections.of(database);
    return held == null ? null : FencedConnection.sessionOf(held);
  }

  static void claimOnNewConnection(DataSource database, Caller caller) throws SQLException {
    try (Connection connection = database.getConnection()) {
      FencedSession session = FencedConnection.sessionOf(connection);
      if (session != null) {
        session.claimAhead(caller);
      }
    }
  }

  private static String urlOf(Connection connection) throws SQLException {
    return String.valueOf(connection.getMetaData().getURL());
  }
}
