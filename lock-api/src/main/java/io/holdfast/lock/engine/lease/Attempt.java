package io.holdfast.lock.engine.lease;

import io.holdfast.lock.spi.LeaseKey;
import java.time.Duration;

/**
 * A call's attempt to get one lock, as a message about its failure describes it. Immutable.
 *
 * @param callerId the id of the thread that waits
 * @param isRefusedByLimit whether it has ended because the {@link WaitLimit} had no place for it
 * @param isEvicted whether that limit has ended its wait time after it had begun to wait
 */
public record Attempt(LeaseKey key, int callerId, boolean isRefusedByLimit, boolean isEvicted) {

  /** Returns how long the call has waited for this lock at the given time. */
  public Duration elapsedWait(long now) {
    return Duration.ofNanos(key.turn().waitedNanos(now));
  }
}
