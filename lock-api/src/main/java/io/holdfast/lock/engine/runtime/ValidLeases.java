package io.holdfast.lock.engine.runtime;

import java.util.HashMap;
import java.util.Map;

/**
 * Shows in constant time that none of many leases has been lost since it was added. A lease is lost
 * at its deadline, or in one of its client's {@linkplain Engine#setbacks setbacks}. Not
 * thread-safe.
 */
public final class ValidLeases {

  /** The setbacks of a client before its first lease was added, and their earliest deadline. */
  private record Bound(long setbacks, long deadline) {}

  private final Map<Engine, Bound> byClient = new HashMap<>(2);
  private boolean hasLostLease;

  /** Adds a lease that has not ended. Called under the monitor of its lock. */
  public void add(Engine client, long deadline) {
    byClient.merge(
        client,
        new Bound(client.setbacks.get(), deadline),
        (first, next) ->
            deadline - first.deadline < 0 ? new Bound(first.setbacks, deadline) : first);
  }

  /** Adds a lease that is lost already. */
  public void addLost() {
    hasLostLease = true;
  }

  /** Returns true if no lease is lost. False means that the caller has to read each of them. */
  public boolean isNoneLost() {
    for (Map.Entry<Engine, Bound> entry : byClient.entrySet()) {
      Engine client = entry.getKey();
      Bound bound = entry.getValue();
      if (client.now() - bound.deadline >= 0 || client.setbacks.get() != bound.setbacks) {
        return false;
      }
    }
    return !hasLostLease;
  }
}
