package io.holdfast.lock.engine.lease;

import io.holdfast.lock.engine.lease.WaitLimit.Cause;
import io.holdfast.lock.engine.runtime.TimerQueue;
import org.jspecify.annotations.Nullable;

/**
 * What the replies to the requests of one {@link WaitQueue} have shown about its lock. It decides
 * only whether a call waits or sends a request, and never who holds the lock. Guarded by the
 * monitor of that lock.
 */
final class RecentReplies {

  private Outcome.@Nullable TimedOut refusal;
  private Cause cause = Cause.LOCK;
  private long grantedAt = TimerQueue.NEVER;

  /**
   * Notes a refusal.
   *
   * @param mayBeFree whether perhaps no client uses the lock, as after a collision or a recall
   */
  void onRefused(Outcome.TimedOut reply, boolean mayBeFree) {
    cause = Cause.LOCK;
    refusal = mayBeFree ? null : reply;
  }

  void onFailure() {
    cause = Cause.BACKEND;
    refusal = null;
  }

  /** Called if the queue has further acquisitions, for which this client is now a holder. */
  void onGranted(long now) {
    cause = Cause.LOCK;
    refusal = Outcome.TimedOut.withUnknownHolder();
    grantedAt = now;
  }

  /** Returns what a call waits for if it queues behind the others. */
  Cause cause() {
    return cause;
  }

  /** Returns the outcome for a lock that had a holder at the last reply, and otherwise null. */
  Outcome.@Nullable TimedOut refusal() {
    return refusal;
  }

  boolean isGrantedSince(long time) {
    return grantedAt != TimerQueue.NEVER && grantedAt - time >= 0;
  }
}
