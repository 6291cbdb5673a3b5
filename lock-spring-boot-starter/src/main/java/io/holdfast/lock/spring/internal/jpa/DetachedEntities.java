package io.holdfast.lock.spring.internal.jpa;

import java.util.ArrayList;
import java.util.List;
import org.hibernate.FlushMode;
import org.hibernate.StaleStateException;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.event.spi.EventSource;
import org.hibernate.resource.transaction.spi.TransactionObserver;

/**
 * The entities whose rows a comparison has not found. Hibernate ignores a change to a detached
 * entity, so such a change fails the session's commit here, as the update of a deleted row would.
 */
final class DetachedEntities implements TransactionObserver {

  private final EventSource session;
  private final Values values;
  private final List<EarlierEntity> entities;

  private DetachedEntities(EventSource session, Values values, List<EarlierEntity> entities) {
    this.session = session;
    this.values = values;
    this.entities = new ArrayList<>(entities);
  }

  /** Detaches the entities, and watches them until the session ends or rolls back. */
  static void detach(EventSource session, Values values, List<EarlierEntity> entities) {
    entities.forEach(entity -> entity.detach(session, values));
    session
        .getTransactionCoordinator()
        .addObserver(new DetachedEntities(session, values, entities));
  }

  @Override
  public void afterBegin() {}

  @Override
  public void beforeCompletion() {
    if (session.getHibernateFlushMode() != FlushMode.MANUAL) {
      entities.removeIf(this::requireSavedIfChanged);
    }
  }

  /** Returns whether the entity has a change, which the application has saved itself. */
  private boolean requireSavedIfChanged(EarlierEntity entity) {
    if (!entity.hasUnsavedChange(values)) {
      return false;
    }
    PersistenceContext context = session.getPersistenceContextInternal();
    if (context.isEntryFor(entity.instance())
        || entity.isMergedInto(context.getEntity(entity.key()), values)) {
      return true;
    }
    throw new StaleStateException(
        ("The change to %s cannot be saved. The entity was loaded before a lock, and its row was"
                + " deleted or hidden when the lock was acquired. Load the entity under the lock")
            .formatted(entity));
  }

  /** A rollback detaches all entities, and so drops their changes. */
  @Override
  public void afterCompletion(boolean isCommitted, boolean isDelayed) {
    if (!isCommitted) {
      entities.clear();
    }
  }
}
