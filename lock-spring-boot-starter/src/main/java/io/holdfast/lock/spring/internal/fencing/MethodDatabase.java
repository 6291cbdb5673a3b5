package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.method.NamePattern;
import io.holdfast.lock.spring.internal.transaction.JpaSession;
import io.holdfast.lock.spring.internal.transaction.LockOrder;
import io.holdfast.lock.spring.internal.transaction.TestTransactions;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessResourceFailureException;

/**
 * What is known about the database of a fenced method before it runs. The method may still choose a
 * tenant, or use only other databases. So nothing here opens a connection that the method would
 * inherit, or fails because a new connection does.
 *
 * <p>Only used if the application has spring-tx.
 *
 * @param source that of its transaction manager, or else the only or primary one; null if there is
 *     none
 */
record MethodDatabase(@Nullable DataSource source, Participation participation) {

  /** What a method does with the transaction of its caller. */
  enum Participation {
    JOINS,
    SUSPENDS,
    /** It is not {@code @Transactional}, so its code may do either. */
    UNKNOWN
  }

  /** Warns of or refuses a method whose token cannot be claimed in its caller's transaction. */
  void checkClaimable(Caller caller, FencedCall call, Mistakes mistakes) {
    if (source == null || participation == Participation.SUSPENDS) {
      return;
    }
    try {
      FencedSession held = Claims.heldSession(source);
      String obstacle = held == null ? null : held.obstacleFor(caller);
      if (held == null || obstacle == null) {
        return;
      }
      String place = LockOrder.place(call.method());
      held.expectRefusal(caller, place);
      if (participation == Participation.JOINS) {
        // Only a guess, because the method may execute nothing in that transaction.
        mistakes.warn(
            new Finding(
                    LockOrder.SNAPSHOT,
                    place,
                    "%s is fenced, but joins a transaction that has already executed a statement, so the next one will be refused. It is the transaction of %s"
                        .formatted(call.method(), LockOrder.transactionOwner()),
                    obstacle)
                .ofLocks(call.lockNames(), NamePattern.guess(call.lockNames())));
      }
    } catch (SQLException e) {
      // The transaction is broken. If the method uses it, its first statement reports that.
    }
  }

  /**
   * Begins to watch the entities of the caller's writing transaction.
   *
   * @return the name of an entity that was loaded before the lock; null if none is known
   */
  @Nullable String watchEntities(LoadedEntities entities, FencedCall call) {
    if (source == null || participation == Participation.SUSPENDS) {
      return null;
    }
    if (call.isNested()) {
      return entities.beforeNestedCall(source);
    }
    JpaSession session = JpaSession.find(source);
    return session == null || TestTransactions.isCurrent()
        ? null
        : entities.beforeCall(source, session);
  }

  static Finding entityBeforeLock(String entity, FencedCall call) {
    return new Finding(
            LockOrder.ENTITY,
            LockOrder.place(call.method()),
            ("%s is fenced, but the transaction of %s has loaded a %s before the lock. JPA does not"
                    + " read that entity again, and it has no @Version attribute, so a change to it"
                    + " can overwrite another holder's update")
                .formatted(call.method(), LockOrder.transactionOwner(), entity),
            "Put the fenced lock on the outermost transactional method")
        .ofLocks(call.lockNames(), NamePattern.guess(call.lockNames()));
  }

  /** Claims a database of which the named library has a cache, or warns that it cannot. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  void claimAhead(DataSource cached, Caller caller, String library) {
    try {
      String obstacle =
          cached == source
              ? tryClaim(cached, caller)
              : "the cache belongs to another database than its transaction manager";
      if (obstacle != null) {
        caller.warn(
            "what it reads from the cache of %s before its first statement is not protected, because %s"
                .formatted(library, obstacle));
      }
    } catch (SQLException e) {
      if (!Claims.isImpossible(e)) { // The first statement reports that.
        throw new DataAccessResourceFailureException(
            "The fencing token could not be stored: " + e.getMessage(), e);
      }
    }
  }

  /** Returns null, or why the database was not claimed. */
  private @Nullable String tryClaim(DataSource database, Caller caller) throws SQLException {
    FencedSession held = Claims.heldSession(database);
    if (held == null) {
      return tryClaimOnNewConnection(database, caller);
    }
    if (held.claimAhead(caller)) {
      return null;
    }
    // A late claim would bar the method's inner transactions, and a second connection that the
    // method does not need itself could drain the pool.
    return participation == Participation.SUSPENDS
        ? tryClaimOnNewConnection(database, caller)
        : "its caller's transaction began before the lock. Acquire the lock first";
  }

  private static @Nullable String tryClaimOnNewConnection(DataSource database, Caller caller)
      throws SQLTimeoutException {
    try {
      Claims.claimOnNewConnection(database, caller);
      return null;
    } catch (StaleFencingTokenException | SQLTimeoutException e) {
      throw e; // Another holder is using this database.
    } catch (SQLException | RuntimeException e) {
      return "its token could not be stored before the method ran (%s). If it chooses a tenant, do that before the call"
          .formatted(e.getClass().getName());
    }
  }
}
