package io.holdfast.lock;

import org.jspecify.annotations.Nullable;

/**
 * The result of {@link LockAdmin#forceRelease}.
 *
 * @param lockName the name of the lock
 * @param owner the owner name of the holder; null if the lock was free. If several clients held the
 *     lock, this is the name of one of them
 * @param fencingToken a token that is greater than the tokens of all earlier grants and smaller
 *     than the tokens of all later grants; zero if the lock was free
 * @param handedOver whether the lock was granted to a waiter
 */
public record ForcedRelease(
    String lockName, @Nullable String owner, long fencingToken, boolean handedOver) {

  /** Returns whether the lock was held. */
  public boolean wasHeld() {
    return owner != null;
  }
}
