package io.holdfast.lock.spi;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one acquisition of a lock. Everything that the acquisition stores in the backend is
 * derived from this key, so the lock can be released even if all replies were lost. Keys with the
 * same lock, kind and token are equal.
 *
 * @param lockName the name of the lock
 * @param kind the kind of lock to acquire
 * @param token random and new for each acquisition; proves the right to renew and release. The
 *     mutexes of one {@link LockBackend#acquireAll} share a token
 * @param leaseTime how long a grant lasts without renewal; whole milliseconds
 * @param waitTime how long the acquisition may stay in the wait queue; zero if the acquisition must
 *     not be queued
 * @param turn the position of the acquisition among other waiters
 */
public record LeaseKey(
    String lockName,
    LockKind kind,
    String token,
    Duration leaseTime,
    Duration waitTime,
    Turn turn) {

  /** Creates the key of a mutex acquisition. */
  public LeaseKey(String lockName, String token, Duration leaseTime, Duration waitTime) {
    this(lockName, LockKind.MUTEX, token, leaseTime, waitTime);
  }

  /** Creates the key of an acquisition that starts to wait with the first request. */
  public LeaseKey(
      String lockName, LockKind kind, String token, Duration leaseTime, Duration waitTime) {
    this(lockName, kind, token, leaseTime, waitTime, Turn.DEFAULT);
  }

  /** Returns an equal key with another turn. */
  public LeaseKey withTurn(Turn other) {
    return new LeaseKey(lockName, kind, token, leaseTime, waitTime, other);
  }

  /** Returns the key of the same acquisition for another mutex of its multi-lock. */
  public LeaseKey withName(String other) {
    return new LeaseKey(other, kind, token, leaseTime, waitTime, turn);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LeaseKey key
        && token.equals(key.token)
        && lockName.equals(key.lockName)
        && kind.equals(key.kind);
  }

  @Override
  public int hashCode() {
    return 31 * token.hashCode() + lockName.hashCode();
  }

  /** Returns only the name of the lock, because tokens must not be logged. */
  @Override
  public String toString() {
    return "LeaseKey[" + lockName + "]";
  }
}
