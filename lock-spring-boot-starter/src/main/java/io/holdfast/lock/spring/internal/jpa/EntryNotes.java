package io.holdfast.lock.spring.internal.jpa;

import io.holdfast.lock.spring.internal.transaction.JpaSession;
import jakarta.persistence.EntityManager;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityEntryExtraState;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Notes two facts about an entity that Hibernate does not keep. Without them, the application's own
 * work would look like that of another holder. Thread-safe.
 *
 * <ul>
 *   <li>The session has inserted the entity. Many applications save a child without adding it to
 *       its parent's loaded collection.
 *   <li>The values with which an immutable entity was loaded. The application may mask one of them.
 * </ul>
 */
final class EntryNotes implements Consumer<EntityManager>, PostInsertEventListener {

  /** A link in the chain of an entry's extra states, so the note ends with its entity. */
  private abstract static class Note implements EntityEntryExtraState {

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

  private static final class Inserted extends Note {}

  private static final class Loaded extends Note {
    final Object[] state;

    Loaded(Object[] state) {
      this.state = state;
    }
  }

  private final AtomicBoolean isListening = new AtomicBoolean();

  static boolean isInserted(@Nullable EntityEntry entry) {
    return entry != null && entry.getExtraState(Inserted.class) != null;
  }

  /**
   * Returns the values of an entity as its session last read or wrote them, before any {@code
   * PostLoad} method has run. Returns null if they are unknown, as for a read-only entity.
   */
  static Object @Nullable [] loadedStateOf(Object entity, EntityEntry entry) {
    Loaded note = entry.getLoadedState() == null ? entry.getExtraState(Loaded.class) : null;
    if (note == null) {
      return entry.getLoadedState();
    }
    for (int i = 0; i < note.state.length; i++) {
      if (!Values.isFetched(note.state[i])) {
        note.state[i] = entry.getPersister().getValues(entity)[i]; // It may have been read since.
      }
    }
    return note.state;
  }

  /** Waits for the first entity manager, because a persistence unit may start in the background. */
  @Override
  public void accept(EntityManager manager) {
    if (manager.getDelegate() instanceof SessionImplementor session
        && isListening.compareAndSet(false, true)) {
      EventListenerRegistry events = SessionEvents.registryOf(session.getFactory());
      events.appendListeners(EventType.POST_INSERT, this);
      events.prependListeners(EventType.POST_LOAD, EntryNotes::onLoaded);
    }
  }

  /** Copies only embeddables, because a copy of another value would run the application's code. */
  private static void onLoaded(PostLoadEvent event) {
    EntityPersister persister = event.getPersister();
    if (persister.isMutable()) {
      return;
    }
    EntityEntry entry =
        event.getSession().getPersistenceContextInternal().getEntry(event.getEntity());
    if (entry != null && entry.getExtraState(Loaded.class) == null) {
      Object[] state = persister.getValues(event.getEntity());
      Type[] types = persister.getPropertyTypes();
      for (int i = 0; i < state.length; i++) {
        if (types[i] instanceof ComponentType embeddable && Values.isFetched(state[i])) {
          state[i] = embeddable.deepCopy(state[i], persister.getFactory());
        }
      }
      entry.addExtraState(new Loaded(state));
    }
  }

  /** The event's own method for its session is not binary compatible across versions. */
  @Override
  public void onPostInsert(PostInsertEvent event) {
    for (JpaSession bound : JpaSession.ofThread().filter(JpaSession::isOpen).toList()) {
      if (bound.manager().getDelegate() instanceof SessionImplementor session) {
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(event.getEntity());
        if (entry != null) {
          entry.addExtraState(new Inserted());
        }
      }
    }
  }

  @Override
  public boolean requiresPostCommitHandling(EntityPersister persister) {
    return false;
  }
}
