package io.holdfast.lock.engine.lease;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.ReplyWait;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Changes the lease time of a lease that is in use: to the time that its holder names, or to the
 * time that the holds of a thread need. The {@link Watchdog} sends the request, for all parts of a
 * multi-lock together.
 */
public final class LeaseTimeChange {

  private static final long MILLISECOND_NANOS = 1_000_000;

  private final Engine engine;
  private final Lease lease;
  private final List<ManagedLease> parts;
  private final Duration leaseTime;

  /**
   * Creates a change that has not started yet.
   *
   * @param lease the lease of the caller, which has these parts
   * @throws IllegalArgumentException if the backend does not support the lease time
   */
  public LeaseTimeChange(Engine engine, Lease lease, List<ManagedLease> parts, Duration leaseTime) {
    this.engine = engine;
    this.lease = lease;
    this.parts = parts;
    this.leaseTime = LockOptions.builder().leaseTime(leaseTime).build().leaseTime();
    engine.backend.requireLeaseTime(this.leaseTime);
  }

  /** Waits for at most one request timeout. Keeps the interrupt status. */
  public void await() {
    engine.requireMayBlock(lease.lockName());
    await(engine, lease, start(parts, leaseTime));
  }

  /** Waits for a renewal that has been started. */
  static void await(Engine engine, Lease lease, CompletionStage<Boolean> renewal) {
    requireRenewed(lease, isConfirmed(engine, lease, renewal));
  }

  /** Waits for a renewal that has been started. Returns false if the lease has ended. */
  private static boolean isConfirmed(Engine engine, Lease lease, CompletionStage<Boolean> renewal) {
    try {
      return ReplyWait.join(engine.backend, renewal, engine.backend.requestTimeout());
    } catch (TimeoutException e) {
      throw new LockUnavailableException(
          lease.parts().get(0).lockName(), // The name of a multi-lock can fill a log.
          engine.backend.description(),
          BackendException.transientFailure("the new lease time was not confirmed in time", e));
    }
  }

  public CompletionStage<Void> toStage() {
    return engine.callbacks.stageOf(
        start(parts, leaseTime), isRenewed -> requireRenewed(lease, isRenewed));
  }

  private static @Nullable Void requireRenewed(Lease lease, boolean isRenewed) {
    if (!isRenewed) {
      lease.ensureHeld();
    }
    return null;
  }

  /** Renews the leases. Returns a stage that completes with false if one has ended. */
  public static CompletionStage<Boolean> start(List<ManagedLease> parts, Duration leaseTime) {
    CompletionStage<Boolean> all = CompletableFuture.completedStage(true);
    for (ManagedLease part : parts) {
      all = all.thenCombine(start(part, leaseTime), Boolean::logicalAnd);
    }
    return all;
  }

  private static CompletionStage<Boolean> start(ManagedLease part, Duration leaseTime) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    part.grant().lock.on(after -> start(part, leaseTime, done, after));
    return done;
  }

  /**
   * Changes the lease time for this and all later renewals, and renews the grant now, or when the
   * request in flight has a reply. Called under the monitor of the lock.
   *
   * @param done completes when that has taken effect, or with false when the lease has ended
   */
  static void start(
      ManagedLease part, Duration leaseTime, CompletableFuture<Boolean> done, Actions after) {
    Grant grant = part.grant();
    if (part.hasEnded(after)) {
      after.add(() -> done.complete(false));
    } else {
      long now = grant.engine().now();
      grant.schedule.changeLeaseTime(leaseTime, now, grant.hasLostReply(), done, after);
      grant.updateTimer(after);
    }
  }

  // ---- leases that several holds share

  /**
   * Makes a lease last as long as the holds that share it have asked: switches its renewal on or
   * off, and extends a fixed lease. Never shortens the lease. A lease that already lasts long
   * enough needs no request.
   *
   * @param renewal the options of a hold that asks for a renewed lease; null if none does
   * @param until when the last hold with a fixed lease time ends, on the client's monotonic clock
   * @return completes when the extension is confirmed, or with false when the lease has ended
   */
  public static CompletionStage<Boolean> extend(
      LeaseHandle lease, @Nullable LockOptions renewal, long until) {
    ManagedLease managed = lease.managedLease();
    Grant grant = managed.grant();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    grant.lock.on(after -> {
      if (managed.hasEnded(after)) {
        after.add(() -> done.complete(false));
        return;
      }
      Duration leaseTime = missingTime(grant, renewal, until);
      grant.schedule.setFixed(renewal == null);
      if (leaseTime == null) {
        after.add(() -> done.complete(true));
      } else {
        start(managed, leaseTime, done, after);
      }
    });
    return done;
  }

  /** Returns the lease time to request now, or null if the grant needs no request. */
  private static @Nullable Duration missingTime(
      Grant grant, @Nullable LockOptions renewal, long until) {
    long now = grant.engine().now();
    long validNanos = grant.schedule.validUntil() - now;
    if (renewal == null) {
      Duration rest = wholeMillis(until - now);
      return rest.minus(grant.engine().backend.drift(rest)).toNanos() > validNanos ? rest : null;
    }
    if (!grant.schedule.isFixed()) {
      return null;
    }
    // A renewal for less would shorten the lease.
    long leastNanos = Math.max(until - now, validNanos);
    return wholeMillis(Math.max(renewal.leaseTime().toNanos(), leastNanos));
  }

  private static Duration wholeMillis(long nanos) {
    return Duration.ofMillis(Math.max(0, nanos / MILLISECOND_NANOS));
  }

  /**
   * Extends the lease as {@link #extend} does, and waits for at most one request timeout. It does
   * not wait for a renewal if as much time is left as a renewed lease usually has.
   *
   * @return false if the lease has ended
   * @throws io.holdfast.lock.LockUnavailableException if the extension was not confirmed in time
   */
  public static boolean awaitExtension(
      LeaseHandle lease, @Nullable LockOptions renewal, long until) {
    CompletableFuture<Boolean> extension = extend(lease, renewal, until).toCompletableFuture();
    if (extension.isDone()) {
      return extension.join();
    }
    if (renewal != null && lease.validity().compareTo(renewal.leaseTime().dividedBy(2)) > 0) {
      return true;
    }
    Engine engine = lease.managedLease().grant().engine();
    engine.requireMayBlock(lease.lockName());
    return isConfirmed(engine, lease, extension);
  }
}
