package io.holdfast.lock.spring.internal.jpa;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

/**
 * Finds what Hibernate loads together with an entity or a collection. Only the first member of such
 * a batch is asked for, so the later use of the others would be no lookup.
 */
final class BatchFetches {

  private final PersistenceContext context;
  private final LoadQueryInfluencers settings;

  /** The entities of each hierarchy that were loaded last, at most as many as one batch has. */
  private final Map<String, Deque<Object>> latest = new HashMap<>();

  /** The other members of the batch of each collection that is being loaded. */
  private final IdentityHashMap<Object, List<Object>> members = new IdentityHashMap<>();

  BatchFetches(EventSource session) {
    this.context = session.getPersistenceContextInternal();
    this.settings = session.getLoadQueryInfluencers();
  }

  void onLoaded(Object entity) {
    EntityEntry entry = context.getEntry(entity);
    if (entry != null && settings.effectivelyBatchLoadable(entry.getPersister())) {
      Deque<Object> batch =
          latest.computeIfAbsent(
              entry.getPersister().getRootEntityName(), any -> new ArrayDeque<>());
      batch.add(entity);
      if (batch.size() > settings.effectiveBatchSize(entry.getPersister())) {
        batch.remove();
      }
    }
  }

  /** Returns an entity, and those that may have been in its batch. */
  List<@Nullable Object> entitiesOf(@Nullable Object entityOrProxy) {
    EntityEntry entry = context.getEntry(Values.loadedTargetOf(entityOrProxy));
    Deque<Object> batch =
        entry == null ? null : latest.remove(entry.getPersister().getRootEntityName());
    List<@Nullable Object> entities = new ArrayList<>(batch == null ? List.of() : batch);
    entities.add(entityOrProxy);
    return entities;
  }

  /** Asks Hibernate's queue, because a search for each batch would take quadratic time. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  void beforeInitialization(PersistentCollection<?> collection) {
    CollectionEntry entry = context.getCollectionEntry(collection);
    CollectionPersister role = entry == null ? null : entry.getLoadedPersister();
    if (entry == null || role == null) {
      return;
    }
    List<Object> others = new ArrayList<>();
    if (settings.effectiveSubselectFetchEnabled(role)) {
      context.forEachCollectionEntry(
          (other, itsEntry) -> {
            if (itsEntry.getLoadedPersister() == role && !other.wasInitialized()) {
              others.add(other);
            }
          },
          /* concurrent= */ false);
    } else if (settings.effectivelyBatchLoadable(role)) {
      int size = settings.effectiveBatchSize(role);
      for (Object key :
          context.getBatchFetchQueue().getCollectionBatch(role, entry.getLoadedKey(), size)) {
        if (key != null) {
          others.add(context.getCollection(new CollectionKey(role, key)));
        }
      }
    }
    members.put(collection, others);
  }

  /** Returns the elements of a collection, and of those that were loaded with it. */
  List<@Nullable Object> elementsOf(PersistentCollection<?> collection) {
    List<@Nullable Object> elements = new ArrayList<>(Values.loadedElementsOf(collection));
    for (Object other : Objects.requireNonNullElse(members.remove(collection), List.of())) {
      elements.addAll(Values.loadedElementsOf(other));
    }
    return elements;
  }
}
