package io.holdfast.lock.spring.internal.call;

import io.holdfast.lock.Lease;
import io.holdfast.lock.engine.lease.GrantedLease;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.BlockingWait;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locks of failed calls, which stay held for the rest of their minimum time. They exclude other
 * processes, which would start the same run later, but not a repetition of the call in this
 * process: it releases the lock first, and then acquires it as usual.
 */
public final class FailedCalls {

  private final Map<LockRequest, SharedLease> kept = new ConcurrentHashMap<>();
  private volatile boolean closed;

  /** Keeps locks again, after {@link #close()}. */
  void open() {
    closed = false;
  }

  /** Keeps the lock of a failed call. Returns false if the caller has to release it. */
  boolean keep(SharedLease failed) {
    if (closed || kept.putIfAbsent(failed.request(), failed) != null) {
      return false;
    }
    // On the timer of the lock client, so that the task and its thread end with the client.
    boolean isTimed =
        GrantedLease.schedule(failed.lease(), failed.restOfMinHold(), () -> release(failed));
    return (isTimed && !closed) || !kept.remove(failed.request(), failed);
  }

  private void release(SharedLease failed) {
    if (kept.remove(failed.request(), failed)) {
      failed.releaseAsync();
    }
  }

  /**
   * Returns the lock that an earlier call with the same request has left. The repetition releases
   * it before it acquires its own.
   */
  public @Nullable Lease take(LockRequest repetition) {
    if (repetition.operation().minHold().isZero()) {
      return null;
    }
    SharedLease failed = kept.remove(repetition);
    return failed == null ? null : failed.lease();
  }

  /** Hands the locks over to Redis, where they stay for the rest of their minimum time. */
  void close() {
    closed = true;
    Stream<SharedLease> removed =
        kept.values().stream().filter(failed -> kept.remove(failed.request(), failed));
    BlockingWait.join(Stages.allOf(removed.map(SharedLease::releaseAsync)));
  }
}
