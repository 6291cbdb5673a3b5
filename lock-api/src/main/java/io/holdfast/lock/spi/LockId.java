package io.holdfast.lock.spi;

import io.holdfast.lock.LockType;

/**
 * Identifies a lock. Locks of different types are independent, even if the names are equal.
 *
 * @param type the type of the lock
 * @param lockName the name of the lock
 */
public record LockId(LockType type, String lockName) implements Comparable<LockId> {

  /** Compares by name, then by type. */
  @Override
  public int compareTo(LockId other) {
    int byName = lockName.compareTo(other.lockName);
    return byName == 0 ? type.compareTo(other.type) : byName;
  }

  /** Returns the lock that an acquisition requests. */
  public static LockId of(LeaseKey key) {
    return of(key.kind(), key.lockName());
  }

  /** Returns the lock with this name to which leases of a kind belong. */
  public static LockId of(LockKind kind, String lockName) {
    return new LockId(kind.type(), lockName);
  }
}
