package io.holdfast.lock.spring.internal.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The calls that use one lease of a mutex or write lock at this moment. Redis cannot keep them
 * apart, so a call may start only within the running calls for its names. Readers may also run
 * beside other readers. Thread-safe.
 */
final class RunningCalls {

  /** A running call that excludes a new call, and the lock that both need. */
  record Conflict(CallLease call, String lockName) {}

  private record Use(String lockName, boolean isExclusive) {}

  @GuardedBy("this")
  private final Map<Use, Set<CallLease>> calls = new HashMap<>();

  /** The calls for which their callers no longer wait, each with the end of its work. */
  private final Map<CallLease, CompletableFuture<?>> closing = new ConcurrentHashMap<>();

  /** Notes that a call is about to end, although its caller may already make the next call. */
  void onClosing(CallLease call, CompletableFuture<?> end) {
    closing.put(call, end);
    var _ = end.thenRun(() -> closing.remove(call));
  }

  /**
   * Returns the end of a closing call that would overlap with a new call; null if there is none.
   */
  @Nullable CompletableFuture<?> closingBeside(CallLease call) {
    for (Map.Entry<CallLease, CompletableFuture<?>> each : closing.entrySet()) {
      CallLease other = each.getKey();
      if (!each.getValue().isDone()
          && !call.isWithin(other)
          && (call.operation().isExclusive() || other.operation().isExclusive())
          && !Collections.disjoint(Set.copyOf(call.names()), other.names())) {
        return each.getValue();
      }
    }
    return null;
  }

  /** Adds a call that needs these names, unless it would overlap. Returns the conflict, or null. */
  synchronized @Nullable Conflict add(CallLease call, List<String> names) {
    boolean isExclusive = call.operation().isExclusive();
    for (String name : names) {
      CallLease other = beside(call, new Use(name, true));
      if (other == null && isExclusive) {
        other = beside(call, new Use(name, false));
      }
      if (other != null) {
        return new Conflict(other, name);
      }
    }
    for (String name : names) {
      calls.computeIfAbsent(new Use(name, isExclusive), any -> new LinkedHashSet<>()).add(call);
    }
    return null;
  }

  @GuardedBy("this")
  private @Nullable CallLease beside(CallLease call, Use use) {
    for (CallLease other : calls.getOrDefault(use, Set.of())) {
      if (!call.isWithin(other)) {
        return other;
      }
    }
    return null;
  }

  synchronized void remove(CallLease call, List<String> names) {
    for (String name : names) {
      calls.computeIfPresent(
          new Use(name, call.operation().isExclusive()),
          (use, users) -> users.remove(call) && users.isEmpty() ? null : users);
    }
  }
}
