package io.holdfast.lock.engine.lease;

import io.holdfast.lock.engine.lease.WaitLimit.Cause;
import io.holdfast.lock.engine.runtime.TimerQueue;
import io.holdfast.lock.spi.LockKind;
import org.jspecify.annotations.Nullable;

/**
 * What the replies to the requests of one {@link WaitQueue} have shown about its lock. It decides
 * only whether a call waits or sends a request, and never who holds the lock. Guarded by the
 * monitor of that lock.
 */
final class RecentReplies {

  /** Null if the lock may be free. */
  private Outcome.@Nullable TimedOut refusal;

  private int refusedPermits;
  private Cause cause = Cause.LOCK;
  private long grantedAt = TimerQueue.NEVER;

  /**
   * Notes a refusal.
   *
   * @param mayBeFree whether perhaps no client uses the lock, as after a collision or a recall
   */
  void onRefused(LockKind kind, Outcome.TimedOut reply, boolean mayBeFree) {
    cause = Cause.LOCK;
    refusedPermits = refusal == null ? kind.permits() : Math.min(refusedPermits, kind.permits());
    refusal = mayBeFree ? null : reply;
  }

  void onFailure() {
    cause = Cause.BACKEND;
    refusal = null;
  }

  /**
   * Called if the queue has further acquisitions. After a shared grant, there may be room for
   * further holders.
   */
  void onGranted(LockKind kind, long now) {
    cause = Cause.LOCK;
    refusal = kind.isExclusive() ? Outcome.TimedOut.withoutReply() : null;
    refusedPermits = 1;
    grantedAt = now;
  }

  /** Returns what a call waits for if it queues behind the others. */
  Cause cause() {
    return cause;
  }

  /** Returns the last refusal if it also applies to that many permits, and otherwise null. */
  Outcome.@Nullable TimedOut refusalOf(int permits) {
    return refusedPermits <= permits ? refusal : null;
  }

  boolean isGrantedSince(long time) {
    return grantedAt != TimerQueue.NEVER && grantedAt - time >= 0;
  }
}
