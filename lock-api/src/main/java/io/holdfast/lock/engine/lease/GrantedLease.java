package io.holdfast.lock.engine.lease;

import io.holdfast.lock.Lease;
import io.holdfast.lock.ReleaseResult;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The lease of one lock or of a multi-lock, as an acquisition returns it. */
public interface GrantedLease extends Lease {

  /** Sets the call site to log if the lease is dropped without a release. Returns this lease. */
  Lease acquiredAt(Supplier<String> callSite);

  /** Releases a lease that no caller will get, without waiting for the reply. */
  void releaseQuietly();

  /** Begins the release that the holder has asked for. Its stage may complete on an I/O thread. */
  CompletionStage<ReleaseResult> beginReleaseByHolder();

  /**
   * Lets the backend keep the lock for at least this time from now, if the application stops before
   * its release. Sends no request.
   *
   * @param lease may be a wrapper. The call has no effect on a lease of another implementation
   */
  static void keepIfAbandoned(Lease lease, Duration time) {
    for (Lease part : lease.parts()) {
      if (part instanceof LeaseHandle handle) {
        handle.managedLease().keepFor(time);
      }
    }
  }

  /**
   * Runs a task on the timer thread of the lease's client, unless the client is closed before.
   *
   * @param task must not block
   * @return false if the lease is of another implementation, so that the task will not run
   */
  static boolean schedule(Lease lease, Duration delay, Runnable task) {
    if (lease.parts().get(0) instanceof LeaseHandle handle) {
      handle.managedLease().grant().engine().timers.schedule(delay, task);
      return true;
    }
    return false;
  }
}
