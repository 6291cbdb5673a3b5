package io.holdfast.lock.engine.locks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.lease.GrantedLease;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.runtime.Callbacks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The asynchronous calls without the change to a callback thread, for a caller that changes threads
 * itself. <b>The stages may complete on an I/O thread, so their dependents must run no code of the
 * application.</b> A lock or lease of another implementation gets its ordinary call.
 */
public final class DirectStages {

  private DirectStages() {}

  public static CompletionStage<Lease> acquire(DistributedLock lock) {
    return lock instanceof DefaultDistributedLock own
        ? own.acquireAsync(callbacksOf(own))
        : lock.acquireAsync();
  }

  public static CompletionStage<Optional<Lease>> tryAcquire(
      DistributedLock lock, Duration waitTime) {
    return lock instanceof DefaultDistributedLock own
        ? own.tryAcquireAsync(waitTime, callbacksOf(own))
        : lock.tryAcquireAsync(waitTime);
  }

  public static CompletionStage<ReleaseResult> release(Lease lease) {
    return lease instanceof GrantedLease own ? own.beginReleaseByHolder() : lease.releaseAsync();
  }

  /** Failures still change threads, because thousands of exceptions would delay the renewals. */
  private static Callbacks callbacksOf(DefaultDistributedLock lock) {
    return lock.callbacks().directFor(Outcome.Granted.class);
  }
}
