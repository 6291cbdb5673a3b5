package io.holdfast.lock.spring.internal.jpa;

import io.holdfast.lock.spring.internal.transaction.JpaSession;
import jakarta.persistence.EntityManager;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Marks the entities that a session has inserted, which Hibernate forgets at the commit. Many
 * applications save a child without adding it to its parent's loaded collection. Without the mark,
 * that child would look like the child of another holder. Thread-safe.
 */
final class OwnInserts implements Consumer<EntityManager>, PostInsertEventListener {

  /** A link in the chain of an entry's extra states, so the mark ends with its entity. */
  private static final class Mark implements EntityEntryExtraState {

    private @Nullable EntityEntryExtraState next;

    @Override
    public void addExtraState(EntityEntryExtraState state) {
      if (next == null) {
        next = state;
      } else {
        next.addExtraState(state);
      }
    }

    @Override
    public <T extends EntityEntryExtraState> @Nullable T getExtraState(Class<T> type) {
      return next == null || type.isInstance(next) ? type.cast(next) : next.getExtraState(type);
    }
  }

  private final AtomicBoolean isListening = new AtomicBoolean();

  static boolean contain(@Nullable EntityEntry entry) {
    return entry != null && entry.getExtraState(Mark.class) != null;
  }

  /** Waits for the first entity manager, because a persistence unit may start in the background. */
  @Override
  public void accept(EntityManager manager) {
    if (manager.getDelegate() instanceof SessionImplementor session
        && isListening.compareAndSet(false, true)) {
      SessionEvents.registryOf(session.getFactory()).appendListeners(EventType.POST_INSERT, this);
    }
  }

  /** The event's own method for its session is not binary compatible across versions. */
  @Override
  public void onPostInsert(PostInsertEvent event) {
    for (JpaSession bound : JpaSession.ofThread().filter(JpaSession::isOpen).toList()) {
      if (bound.manager().getDelegate() instanceof SessionImplementor session) {
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(event.getEntity());
        if (entry != null) {
          entry.addExtraState(new Mark());
        }
      }
    }
  }

  @Override
  public boolean requiresPostCommitHandling(EntityPersister persister) {
    return false;
  }
}
