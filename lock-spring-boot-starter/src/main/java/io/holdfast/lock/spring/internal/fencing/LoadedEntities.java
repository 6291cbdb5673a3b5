package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.spring.internal.transaction.JpaSession;
import io.holdfast.lock.spring.internal.transaction.TransactionRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Finds an entity that a transaction has loaded outside all fenced calls, and whose outdated state
 * JPA would write unnoticed. An entity that a fenced call has loaded, as in a loop, is protected by
 * that call's lock until the transaction ends.
 *
 * <p>So the entities are compared before and after each outermost fenced call. Hibernate can only
 * list all of them, which would make a loop quadratic. Therefore the check gives up for the rest of
 * a transaction once it has used its budget.
 *
 * <p>Used by the transaction's thread.
 */
final class LoadedEntities implements TransactionRecord.Part {

  /** The running outermost call, with the keys of all entities at its start. */
  private record Watch(DataSource source, JpaSession session, Set<Object> before) {}

  /** How many entities the check lists in one transaction, summed over all calls. */
  private static final int BUDGET = 10_000;

  /** The keys of entities that were loaded under a lock, were written, or have a version. */
  private final Set<Object> harmless = new HashSet<>();

  private int remainingBudget = BUDGET;
  private boolean hasGivenUp;
  private @Nullable Watch watch;
  // The keys of the unprotected entities at the start of the outermost call.
  private final List<Object> unprotected = new ArrayList<>();

  /** Returns the entities of the active transaction. */
  static LoadedEntities ofTransaction() {
    return TransactionRecord.current().part(LoadedEntities.class, LoadedEntities::new);
  }

  boolean hasGivenUp() {
    return hasGivenUp;
  }

  /** Called before an outermost fenced call. Returns the name of an unprotected entity, or null. */
  @Nullable String beforeCall(DataSource source, JpaSession session) {
    Set<Object> keys = keysOf(session);
    if (keys == null) {
      return null;
    }
    watch = new Watch(source, session, keys);
    unprotected.clear();
    if (!harmless.containsAll(keys)) {
      harmless.addAll(session.writtenEntityKeys());
      Set<String> versioned = session.versionedEntityNames();
      for (Object key : keys) {
        if (versioned.contains(JpaSession.entityName(key))) {
          harmless.add(key);
        } else if (!harmless.contains(key)) {
          unprotected.add(key);
        }
      }
    }
    return unprotectedAmong(keys);
  }

  private @Nullable String unprotectedAmong(Set<Object> keys) {
    return unprotected.stream()
        .filter(keys::contains)
        .findFirst()
        .map(JpaSession::entityName)
        .orElse(null);
  }

  /**
   * Called before a fenced call within another. Returns the name of an entity that was unprotected
   * before the outermost call, and has not been detached since; or null.
   */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  @Nullable String beforeNestedCall(DataSource source) {
    if (watch != null && watch.source() == source) {
      Set<Object> keys = unprotected.isEmpty() ? null : keysOf(watch.session());
      return keys == null ? null : unprotectedAmong(keys);
    }
    // Nothing will note what this call loads, so later calls would take it for unprotected.
    giveUp();
    return null;
  }

  /** Notes what the outermost fenced call has loaded. */
  void afterCall() {
    Watch ended = watch;
    watch = null;
    Set<Object> keys = ended == null ? null : keysOf(ended.session());
    if (ended != null && keys != null) {
      keys.removeAll(ended.before());
      harmless.addAll(keys);
    }
  }

  /** Returns a copy of the keys of all entities; null if the budget does not permit that. */
  private @Nullable Set<Object> keysOf(JpaSession session) {
    int count = session.entityCount();
    if (hasGivenUp || count > remainingBudget) {
      giveUp();
      return null;
    }
    remainingBudget -= count;
    return count == 0 ? new HashSet<>() : new HashSet<>(session.entityKeys());
  }

  private void giveUp() {
    hasGivenUp = true;
    watch = null;
    harmless.clear();
    unprotected.clear();
  }
}
