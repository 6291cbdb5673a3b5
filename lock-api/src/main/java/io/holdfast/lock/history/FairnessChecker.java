package io.holdfast.lock.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that a lock was granted to its waiters in FIFO order. Fencing tokens show the order of the
 * grants. The time at which an acquisition was queued is only known approximately: shortly after
 * the call, when the request reached the backend, or, if another waiter gave up in the meantime,
 * shortly after that, because a client sends the requests for a lock one after another.
 */
final class FairnessChecker {

  private record GrantedAcquisition(
      long fencingToken, String holder, long requestedAt, long completedAt) {
    @Override
    public String toString() {
      return "%s with token %s (asked at %s)".formatted(holder, fencingToken, requestedAt);
    }
  }

  private record QueuedAcquisition(GrantedAcquisition acquisition, long since) {}

  private final Map<String, TreeMap<Long, GrantedAcquisition>> served = new LinkedHashMap<>();
  private final Map<String, NavigableSet<Long>> gaveUp = new LinkedHashMap<>();

  void served(
      String lockName, long fencingToken, String holder, long requestedAt, long completedAt) {
    served
        .computeIfAbsent(lockName, name -> new TreeMap<>())
        .put(fencingToken, new GrantedAcquisition(fencingToken, holder, requestedAt, completedAt));
  }

  void gaveUp(String lockName, long nanos) {
    gaveUp.computeIfAbsent(lockName, name -> new TreeSet<>()).add(nanos);
  }

  /**
   * Returns acquisitions that were requested later than another one was queued, by more than the
   * given time, but were granted first.
   */
  List<String> violations(Duration notice) {
    List<String> found = new ArrayList<>();
    served.forEach((lockName, acquisitions) -> {
      QueuedAcquisition longest = null;
      for (GrantedAcquisition acquisition : acquisitions.descendingMap().values()) {
        if (longest != null && acquisition.requestedAt() - longest.since() > notice.toNanos()) {
          found.add("%s: %s overtook %s".formatted(lockName, acquisition, longest.acquisition()));
        }
        long since = queuedSince(lockName, acquisition);
        if (longest == null || since < longest.since()) {
          longest = new QueuedAcquisition(acquisition, since);
        }
      }
    });
    return found;
  }

  private long queuedSince(String lockName, GrantedAcquisition acquisition) {
    Long end = gaveUp.getOrDefault(lockName, new TreeSet<>()).floor(acquisition.completedAt());
    return end == null ? acquisition.requestedAt() : Math.max(acquisition.requestedAt(), end);
  }
}
