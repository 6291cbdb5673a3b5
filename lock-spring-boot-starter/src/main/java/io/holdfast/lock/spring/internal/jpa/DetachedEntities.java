package io.holdfast.lock.spring.internal.jpa;

import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The earlier entities that were detached because their session was cleared, as it is by each
 * rollback. A retry with the same argument would merge such an entity, and overwrite its row with
 * the very values that were refused.
 */
final class DetachedEntities {

  /** Beyond this size, no more are added, because a long loop clears its session to free memory. */
  private static final int MAX_SIZE = 10_000;

  private final IdentityHashMap<Object, EarlierEntity> byInstance = new IdentityHashMap<>();

  /** What a rollback of the current transaction has to undo, for each entity or collection. */
  private final Map<Object, Runnable> undo = new HashMap<>();

  void addAll(Collection<EarlierEntity> entities) {
    if (byInstance.size() < MAX_SIZE) {
      entities.forEach(entity -> byInstance.put(entity.instance(), entity));
    }
  }

  /**
   * Returns the entity of a merged object, or null if it is not one of these. Once the merge has
   * committed, the row is no longer the one that was loaded, so later merges cannot be checked.
   */
  @Nullable EarlierEntity onMerged(@Nullable Object original) {
    EarlierEntity entity = byInstance.remove(Values.loadedTargetOf(original));
    if (entity != null) {
      Runnable ofFlush = undo.getOrDefault(entity, () -> {});
      undo.put(
          entity,
          () -> {
            ofFlush.run();
            byInstance.put(entity.instance(), entity);
          });
    }
    return entity;
  }

  /**
   * Notes a write, after which Hibernate takes the new values for the stored ones.
   *
   * @param savepoint returns the action that restores the former values
   */
  void beforeWrite(Object entityOrCollection, Supplier<Runnable> savepoint) {
    undo.computeIfAbsent(entityOrCollection, any -> savepoint.get());
  }

  void onTransactionEnd(boolean isCommitted) {
    if (!isCommitted) {
      undo.values().forEach(Runnable::run);
    }
    undo.clear();
  }
}
