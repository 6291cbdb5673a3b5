package io.holdfast.lock.spring.internal.jpa;

import jakarta.persistence.PersistenceException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Transaction;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.event.spi.EventSource;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;

/**
 * Brings one Hibernate session up to date. Loads a copy of each entity, compares the copy with what
 * the session has loaded, and touches only what differs:
 *
 * <pre>
 * the rows are   without an unsaved change   with an unsaved change
 * unchanged      left alone                  left alone
 * changed        updated in place            the call is refused
 * deleted        detached                    the call is refused
 * </pre>
 *
 * <p>An entity with a version is left alone, because an update would hide its conflict. The version
 * does not cover the collections that are mapped by their elements, so those are updated.
 *
 * <p>Hibernate's own {@code clear}, {@code refresh} and {@code detach} do not serve. They drop the
 * unsaved changes of other entities, the last two through cascades, and they disconnect the
 * collections that the application still refers to.
 */
final class SessionRefresh {

  /** Bounds the time of a comparison, for which the lock is held. */
  static final int MAX_ENTITIES = 10_000;

  private final EventSource session;
  private final PersistenceContext context;
  private final String lockName;

  SessionRefresh(Object session, String lockName) {
    this.session = (EventSource) session;
    this.context = this.session.getPersistenceContextInternal();
    this.lockName = lockName;
  }

  static boolean supports(Object session) {
    return session instanceof EventSource;
  }

  /**
   * Runs the comparison, unless the session is in a transaction.
   *
   * @param hasOtherTransaction whether the thread has a transaction, whose connection the session
   *     may share
   */
  void run(boolean hasOtherTransaction) {
    if (session.isTransactionInProgress()) {
      return;
    }
    boolean isStreaming = isStreaming();
    boolean mayCommit =
        !hasOtherTransaction
            && !isStreaming
            && !session.getTransactionCoordinator().getTransactionCoordinatorBuilder().isJta();
    if (mayCommit) {
      endSnapshot();
    }
    List<EarlierEntity> entities = earlierEntities();
    if (entities.size() > MAX_ENTITIES) {
      throw new IllegalStateException(
          ("Lock '%s' is refused, because %s entities were loaded before it, and at most %s are"
                  + " compared with their rows. Load fewer entities, call EntityManager.clear()"
                  + " before the lock, or set spring.jpa.open-in-view=false")
              .formatted(lockName, entities.size(), MAX_ENTITIES));
    }
    if (entities.isEmpty()) {
      return;
    }
    if (mayCommit) {
      refreshInTransaction(entities);
    } else {
      refresh(entities);
      if (!isStreaming) {
        session.afterOperation(/* success= */ true); // Returns a connection that it need not hold.
      }
    }
  }

  /**
   * Returns whether the application reads a stream of results, which Hibernate would close at the
   * end of a transaction or operation. Without auto-commit, its snapshot must end all the same.
   */
  private boolean isStreaming() {
    return session
            .getJdbcCoordinator()
            .getLogicalConnection()
            .getResourceRegistry()
            .hasRegisteredResources()
        && session.doReturningWork(Connection::getAutoCommit);
  }

  /**
   * Without auto-commit, a query outside Spring's transactions has begun a database transaction,
   * and the locked method would inherit its snapshot.
   */
  private void endSnapshot() {
    if (session.getJdbcCoordinator().getLogicalConnection().isPhysicallyConnected()) {
      session.doWork(
          connection -> {
            if (!connection.getAutoCommit()) {
              connection.commit();
            }
          });
    }
  }

  private List<EarlierEntity> earlierEntities() {
    Map<Object, List<EarlierCollection>> collections = EarlierCollection.byOwner(context);
    List<EarlierEntity> entities = new ArrayList<>();
    for (Map.Entry<Object, EntityEntry> each : context.reentrantSafeEntityEntries()) {
      EarlierEntity entity =
          new EarlierEntity(
              each.getKey(), each.getValue(), collections.getOrDefault(each.getKey(), List.of()));
      if (entity.needsComparison()) {
        entities.add(entity);
      }
    }
    return entities;
  }

  /**
   * A transaction leaves no snapshot behind, and treats the connection as the session's other
   * transactions do. PostgreSQL also needs one to read a {@code @Lob}.
   */
  private void refreshInTransaction(List<EarlierEntity> entities) {
    FlushMode flushMode = session.getHibernateFlushMode();
    Transaction transaction = session.getTransaction();
    transaction.begin();
    try {
      session.setHibernateFlushMode(FlushMode.MANUAL);
      refresh(entities);
    } catch (PersistenceException e) {
      transaction.setRollbackOnly();
      throw e;
    } finally {
      try {
        // Also commits after a refusal, because a rollback detaches all entities.
        if (transaction.getRollbackOnly()) {
          transaction.rollback();
        } else {
          transaction.commit();
        }
      } finally {
        session.setHibernateFlushMode(flushMode);
      }
    }
  }

  private void refresh(List<EarlierEntity> entities) {
    CacheMode cacheMode = session.getCacheMode();
    session.setCacheMode(CacheMode.IGNORE); // For the entities that a changed row newly refers to.
    // A second connection could drain the pool, because each waiting request holds its own.
    try (Copies copies = session.doReturningWork(jdbc -> Copies.load(session, jdbc, entities))) {
      update(entities, copies);
    } finally {
      session.setCacheMode(cacheMode);
    }
  }

  private void update(List<EarlierEntity> entities, Copies copies) {
    Values values = new Values(session, copies.session());
    List<EarlierEntity> existing = new ArrayList<>(entities.size());
    List<EarlierEntity> deleted = new ArrayList<>();
    for (EarlierEntity entity : entities) {
      if (copies.of(entity) != null) {
        existing.add(entity);
      } else if (copies.isDeleted(entity) && !entity.isVersioned()) {
        if (entity.hasUnsavedChange(values)) {
          throw refusal("%s has an unsaved change, and its row has been deleted", entity);
        }
        deleted.add(entity);
      }
    }
    for (EarlierEntity entity : existing) {
      if (!entity.isVersioned() && !entity.tryUpdate(copies, values)) {
        throw refusal("%s has an unsaved change, and its row has changed", entity);
      }
    }
    // After the attributes, on which the hash codes and the order of elements may depend.
    for (EarlierEntity entity : existing) {
      for (EarlierCollection collection : entity.collections()) {
        if (!collection.tryUpdate(entity, copies, values)) {
          throw refusal(
              "the rows of %s have changed, and it has an unsaved change or is an array",
              collection);
        }
      }
    }
    existing.forEach(entity -> entity.notifyIfUpdated(session));
    if (!deleted.isEmpty()) {
      requireNoReferenceTo(deleted, values);
      DetachedEntities.detach(session, values, deleted);
    }
  }

  /** At the next flush, such a reference would fail, or a cascade would insert the row again. */
  private void requireNoReferenceTo(List<EarlierEntity> deleted, Values values) {
    IdentityHashMap<Object, EarlierEntity> gone = new IdentityHashMap<>();
    deleted.forEach(entity -> gone.put(entity.instance(), entity));
    Set<Object> referenced = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Map.Entry<Object, EntityEntry> each : context.reentrantSafeEntityEntries()) {
      if (!gone.containsKey(each.getKey())) {
        values.forEachReference(each.getValue().getPersister(), each.getKey(), referenced::add);
      }
    }
    for (Object reference : referenced) {
      LazyInitializer proxy = HibernateProxy.extractLazyInitializer(reference);
      EarlierEntity entity =
          gone.get(
              proxy == null || proxy.isUninitialized() ? reference : proxy.getImplementation());
      if (entity != null) {
        throw refusal(
            "the row of %s has been deleted, and an entity with a @Version or an unsaved change"
                + " still refers to it",
            entity);
      }
    }
  }

  private IllegalStateException refusal(String problem, Object subject) {
    return new IllegalStateException(
        ("Lock '%s' is refused, because data that was loaded before it cannot be brought up to"
                + " date: %s. Pass IDs to the locked code, and load and change the entities there")
            .formatted(lockName, problem.formatted(subject)));
  }
}
