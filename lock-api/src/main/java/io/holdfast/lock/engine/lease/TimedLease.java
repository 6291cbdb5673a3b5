package io.holdfast.lock.engine.lease;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.TimerQueue;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A mutex that is held for a given time and then expires, as the locks of ShedLock and Spring
 * Integration do. The time may be outside the limits of a lease time; it is cut to 365 days.
 *
 * <p>One Redis stores the whole time. A quorum accepts no more than its longest lease time, so
 * there the lease is renewed until the rest fits. Thread-safe.
 */
public final class TimedLease {

  /** Long enough for the reply of Redis, which has to arrive within the lease time. */
  private static final Duration SHORTEST_FIRST_TIME = Duration.ofSeconds(1);

  private static final Duration LONGEST_FIRST_TIME = Duration.ofHours(24);
  private static final Duration SHORTEST_TIME = Duration.ofMillis(10);

  private final Lease lease;

  /** Guarded by the monitor of the lock. */
  private TimerQueue.@Nullable Timer nextRenewal;

  private TimedLease(Lease lease) {
    this.lease = lease;
    if (lease instanceof LeaseHandle handle) {
      handle.unbind(); // As in those libraries, its loss does not stop the thread's commits.
    }
  }

  /**
   * Acquires a mutex for a time that counts from the grant.
   *
   * @param options the options other than the lease time and its renewal
   * @return empty if another holder kept the lock for the whole wait time
   */
  @SuppressWarnings("MustBeClosedChecker") // The caller releases the lease, or it expires.
  public static Optional<TimedLease> tryAcquire(
      LockClient client, String name, LockOptions options, Duration waitTime, Duration time)
      throws InterruptedException {
    // A short time is set after the grant. So is a long one, on a lease that is valid meanwhile.
    Duration wanted = Collections.min(List.of(time, LONGEST_FIRST_TIME));
    Duration first = firstLeaseTime(wanted, /* fallback= */ LockOptions.DEFAULT_LEASE_TIME);
    DistributedLock lock;
    while (true) {
      try {
        lock = client.lock(name, options.toBuilder().fixedLease(first).build());
        break;
      } catch (IllegalArgumentException tooLongForAQuorum) {
        if (first.compareTo(SHORTEST_FIRST_TIME) < 0) {
          throw tooLongForAQuorum;
        }
        first = Collections.min(List.of(first.dividedBy(2), LockOptions.DEFAULT_LEASE_TIME));
      }
    }
    Optional<TimedLease> acquired = lock.tryAcquire(waitTime).map(TimedLease::new);
    if (acquired.isPresent() && !first.equals(time)) {
      try {
        acquired.get().expireAfter(time);
      } catch (LeaseLostException | LockUnavailableException e) {
        // The request is repeated in the background, and a loss is reported as any later one.
      }
    }
    return acquired;
  }

  /** Returns the lease, to check or release it. */
  public Lease lease() {
    return lease;
  }

  /**
   * Lets the lock expire after a new time, which counts from now. Blocks and throws as {@link
   * Lease#renew} does. A time of less than 10 ms releases the lock.
   */
  public void expireAfter(Duration time) {
    if (time.compareTo(SHORTEST_TIME) < 0) {
      lease.release();
    } else if (lease instanceof LeaseHandle handle) {
      ManagedLease managed = handle.managedLease();
      Engine engine = managed.grant().engine();
      engine.requireMayBlock(lease.lockName());
      managed.keepFor(time);
      LeaseTimeChange.await(engine, lease, renew(managed));
    } else {
      lease.renew(time);
    }
  }

  /** Does the same as {@link #expireAfter}, unless the lock lasts longer than that. */
  public void extendTo(Duration time) {
    boolean isKeptLonger =
        lease instanceof LeaseHandle handle
            && handle.managedLease().keptUntil() - handle.managedLease().grant().engine().now()
                > time.toNanos();
    if (!isKeptLonger && lease.validity().compareTo(time) < 0) {
      expireAfter(time);
    }
  }

  /** Renews the lease for the rest of its time, or else for as long as the backend accepts. */
  private CompletionStage<Boolean> renew(ManagedLease managed) {
    Grant grant = managed.grant();
    Engine engine = grant.engine();
    Duration accepted = grant.options().leaseTime();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    grant.lock.on(after -> {
      long now = engine.now();
      Duration rest = Duration.ofMillis(Math.max(1, (managed.keptUntil() - now) / 1_000_000));
      boolean isLast = rest.compareTo(accepted) <= 0 || accepts(engine, rest);
      LeaseTimeChange.start(managed, isLast ? rest : accepted, done, after);
      if (!isLast && !managed.hasEnded(after)) {
        TimerQueue.Timer timer =
            nextRenewal == null ? engine.timers.newTimer(() -> renew(managed)) : nextRenewal;
        nextRenewal = timer;
        after.add(() -> engine.timers.schedule(timer, now + accepted.toNanos() / 3));
      }
    });
    return done;
  }

  /**
   * Returns the lease time with which to acquire a lock that is wanted for the given time: that
   * time if an acquisition can set it, and otherwise the fallback. A second request then has to
   * replace the fallback.
   */
  static Duration firstLeaseTime(Duration wanted, Duration fallback) {
    boolean isInRange =
        wanted.compareTo(SHORTEST_FIRST_TIME) >= 0 && wanted.compareTo(LONGEST_FIRST_TIME) <= 0;
    return isInRange ? wanted : fallback;
  }

  /** Returns whether the backend accepts the lease time. A quorum has limits of its own. */
  static boolean accepts(Engine engine, Duration leaseTime) {
    try {
      engine.backend.requireLeaseTime(leaseTime);
      return true;
    } catch (IllegalArgumentException tooLong) {
      return false;
    }
  }
}
