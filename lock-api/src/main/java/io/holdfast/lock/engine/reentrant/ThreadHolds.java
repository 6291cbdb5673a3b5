package io.holdfast.lock.engine.reentrant;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.engine.reentrant.OwnableLock.Part;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The holds of one thread, by the names of their locks.
 *
 * <p>A hold whose leases have ended is kept for an {@code unlock()} that has to report the loss.
 * That call may never come, because a fixed lease can be left to expire. So only the latest such
 * holds are kept.
 *
 * <p>Thread-safe, because a lease can end on any thread.
 */
final class ThreadHolds {

  static final int MAX_ENDED = 100;

  /** The oldest hold is first. No list is empty, or changes. */
  private final Map<String, List<Hold>> byName = new ConcurrentHashMap<>(2);

  /** In the order in which they ended. The same monitor guards changes of the map. */
  @GuardedBy("this")
  private final Set<Hold> ended = new LinkedHashSet<>();

  /** Returns the holds that include a lock with this name, the oldest first. */
  List<Hold> named(String name) {
    return byName.getOrDefault(name, List.of());
  }

  List<Hold> all() {
    return byName.values().stream().flatMap(List::stream).distinct().toList();
  }

  boolean isEmpty() {
    return byName.isEmpty();
  }

  synchronized void add(Hold hold) {
    for (Part part : hold.parts) {
      byName.merge(part.name(), List.of(hold), ThreadHolds::concat);
    }
  }

  private static List<Hold> concat(List<Hold> present, List<Hold> added) {
    return Stream.concat(present.stream(), added.stream()).toList();
  }

  synchronized void remove(Hold hold) {
    ended.remove(hold);
    for (Part part : hold.parts) {
      List<Hold> others = named(part.name()).stream().filter(other -> other != hold).toList();
      if (others.isEmpty()) {
        byName.remove(part.name());
      } else {
        byName.put(part.name(), others);
      }
    }
  }

  /** Notes that a lease of a lock with this name has ended. */
  void onLeaseEnded(String name) {
    for (Hold hold : named(name)) {
      if (!isKeptAsEnded(hold) && hold.hasEnded()) {
        keepAsEnded(hold, name);
      }
    }
  }

  private synchronized boolean isKeptAsEnded(Hold hold) {
    return ended.contains(hold);
  }

  private synchronized void keepAsEnded(Hold hold, String name) {
    boolean isAdded = !ended.contains(hold) && named(name).contains(hold) && ended.add(hold);
    if (isAdded && ended.size() > MAX_ENDED) {
      remove(ended.iterator().next());
    }
  }
}
