package io.holdfast.lock.spring.internal.jpa;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.persister.collection.CollectionPersister;
import org.jspecify.annotations.Nullable;

/**
 * Finds what Hibernate has loaded under one lock together with an entity or a collection. Only the
 * first member of such a batch has an event, so the later use of the others would be no lookup.
 */
final class BatchFetches {

  private final EarlierEntities earlier;
  private final PersistenceContext context;
  private final LoadQueryInfluencers settings;
  private final Set<Object> reported = Collections.newSetFromMap(new IdentityHashMap<>());

  BatchFetches(EarlierEntities earlier) {
    this.earlier = earlier;
    this.context = earlier.session().getPersistenceContextInternal();
    this.settings = earlier.session().getLoadQueryInfluencers();
  }

  /** Returns an entity, and those that may have been in its batch. */
  List<@Nullable Object> entitiesOf(@Nullable Object entityOrProxy) {
    List<@Nullable Object> entities = new ArrayList<>();
    entities.add(entityOrProxy);
    Object loaded = Values.loadedTargetOf(entityOrProxy);
    EntityEntry entry = context.getEntry(loaded);
    if (entry != null
        && settings.effectivelyBatchLoadable(entry.getPersister())
        && isNewEntity(loaded)) {
      String root = entry.getPersister().getRootEntityName();
      for (Map.Entry<Object, EntityEntry> each : context.reentrantSafeEntityEntries()) {
        if (each.getValue().getPersister().getRootEntityName().equals(root)
            && isNewEntity(each.getKey())) {
          entities.add(each.getKey());
        }
      }
    }
    return entities;
  }

  private boolean isNewEntity(@Nullable Object entity) {
    return !reported.contains(entity)
        && Hibernate.isInitialized(entity)
        && earlier.get(entity) == null
        && reported.add(entity);
  }

  /** Returns the elements of a collection, and of those that may have been in its batch. */
  List<@Nullable Object> elementsOf(PersistentCollection<?> loaded) {
    List<@Nullable Object> elements = new ArrayList<>(Values.loadedElementsOf(loaded));
    CollectionEntry entry = context.getCollectionEntry(loaded);
    CollectionPersister role = entry == null ? null : entry.getLoadedPersister();
    if (role != null
        && (settings.effectivelyBatchLoadable(role)
            || settings.effectiveSubselectFetchEnabled(role))) {
      reported.add(loaded);
      context.forEachCollectionEntry(
          (other, itsEntry) -> {
            if (itsEntry.getLoadedPersister() == role && isNewCollection(other)) {
              elements.addAll(Values.loadedElementsOf(other));
            }
          },
          /* concurrent= */ false);
    }
    return elements;
  }

  private boolean isNewCollection(PersistentCollection<?> collection) {
    if (!collection.wasInitialized() || !reported.add(collection)) {
      return false;
    }
    EarlierEntity owner = earlier.get(collection.getOwner());
    return owner == null || owner.collectionOf(collection) == null;
  }
}
