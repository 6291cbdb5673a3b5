package io.holdfast.lock.spring.integration;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spring.integration.RegistryHolds.Hold;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.DistributedLock;

/** A lock of a {@link HoldfastLockRegistry}, whose state is in its {@link RegistryHolds}. */
final class RegistryLock implements DistributedLock {

  /** After this time without a reply from Redis, an acquisition without a time limit fails. */
  private static final Duration MAX_WAIT_PER_ATTEMPT = Duration.ofHours(1);

  private final RegistryHolds holds;
  private final String name;
  private volatile long lastUse = System.nanoTime();

  RegistryLock(RegistryHolds holds, String name) {
    this.holds = holds;
    this.name = name;
  }

  // ---- acquire

  @Override
  public void lock() {
    acquireUninterruptibly(null);
  }

  /**
   * Acquires the lock for a time of its own.
   *
   * @param ttl the time after which it expires
   */
  @Override
  public void lock(Duration ttl) {
    acquireUninterruptibly(ttl);
  }

  private void acquireUninterruptibly(@Nullable Duration ttl) {
    boolean isInterrupted = false;
    try {
      while (true) {
        try {
          acquireOrThrow(ttl);
          return;
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    acquireOrThrow(null);
  }

  /** Each attempt has the whole time, because the client's limit on waiters exempts only these. */
  private void acquireOrThrow(@Nullable Duration ttl) throws InterruptedException {
    while (!acquire(MAX_WAIT_PER_ATTEMPT, ttl, waited -> MAX_WAIT_PER_ATTEMPT)) {
      if (holdOfThisThread() != null) {
        throw new CannotAcquireLockException(
            "This thread has lost lock '%s', which it locks again. Unlock it first"
                .formatted(name));
      }
    }
  }

  @Override
  public boolean tryLock() {
    try {
      return acquire(Duration.ZERO, null);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return acquire(Duration.ofNanos(unit.toNanos(time)), null);
  }

  /**
   * Acquires the lock for a time of its own, if it is free within the wait time.
   *
   * @param waitTime zero or less not to wait for another holder
   * @param ttl the time after which it expires
   * @return false if others held the lock for the whole wait time, or if this thread holds it but
   *     has lost it
   */
  @Override
  public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
    return acquire(waitTime, ttl);
  }

  private boolean acquire(Duration waitTime, @Nullable Duration ttl) throws InterruptedException {
    Duration longest = LockOptions.LONGEST_WAIT_TIME;
    Duration limit = waitTime.compareTo(longest) > 0 ? longest : waitTime;
    // Whole seconds, so that a wait of exactly an hour stays exempt from the limit on waiters.
    ChronoUnit precision = limit.toHours() > 0 ? ChronoUnit.SECONDS : ChronoUnit.NANOS;
    return acquire(limit, ttl, waited -> limit.minus(waited.truncatedTo(precision)));
  }

  /**
   * Acquires the local lock and the lease. A nested call fails if the lease was lost.
   *
   * @param limit the wait time for the local lock
   * @param timeLeft returns the wait time for the lease, from the time that the local lock took
   */
  private boolean acquire(Duration limit, @Nullable Duration ttl, UnaryOperator<Duration> timeLeft)
      throws InterruptedException {
    long startedAt = System.nanoTime();
    beginAgainAfterLoss();
    Hold hold = holds.enter(name);
    boolean isLocked = false;
    boolean isHeld = false;
    try {
      isLocked = hold.local.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS);
      if (isLocked && hold.local.getHoldCount() > 1) {
        isHeld = hold.reenter(ttl);
      } else if (isLocked) {
        Duration left = timeLeft.apply(Duration.ofNanos(System.nanoTime() - startedAt));
        isHeld = hold.tryAcquire(left.isNegative() ? Duration.ZERO : left, ttl);
      }
      markUsed();
      return isHeld;
    } catch (RuntimeException e) {
      throw new CannotAcquireLockException("Lock '%s' could not be acquired".formatted(name), e);
    } finally {
      if (!isLocked) {
        hold.leave();
      } else if (!isHeld) {
        unlockLocally(hold);
      }
    }
  }

  private @Nullable Hold holdOfThisThread() {
    Hold hold = holds.find(name);
    return hold != null && hold.local.isHeldByCurrentThread() ? hold : null;
  }

  /**
   * Ends the holds of a thread that has lost the lock and knows it, because a nested call has
   * failed. {@code LockRegistryLeaderInitiator} then tries to acquire the lock again without
   * unlocking it first.
   */
  private void beginAgainAfterLoss() {
    Hold hold = holdOfThisThread();
    if (hold != null && hold.isLossReported) {
      hold.takeLease();
      while (hold.local.isHeldByCurrentThread()) {
        unlockLocally(hold);
      }
    }
  }

  // ---- release

  @Override
  public void unlock() {
    Hold hold = holdOfThisThread();
    if (hold == null) {
      throw new IllegalStateException(
          "Thread '%s' does not hold lock '%s'".formatted(Thread.currentThread().getName(), name));
    }
    try {
      if (hold.local.getHoldCount() == 1) {
        release(hold.takeLease());
      }
    } finally {
      unlockLocally(hold);
    }
  }

  private static void unlockLocally(Hold hold) {
    hold.local.unlock();
    hold.leave();
  }

  private static void release(Lease held) {
    held.release();
    try {
      held.ensureHeld();
    } catch (LeaseLostException loss) {
      ConcurrentModificationException failure =
          new ConcurrentModificationException(loss.getMessage());
      failure.initCause(loss);
      throw failure;
    } catch (IllegalStateException released) {
      // As intended.
    }
  }

  // ---- for the registry

  boolean isInUse() {
    return holds.find(name) != null;
  }

  void markUsed() {
    lastUse = System.nanoTime();
  }

  long nanosSinceUse() {
    return System.nanoTime() - lastUse;
  }

  /** Renews the lease, on behalf of any thread of this registry. */
  void renew(@Nullable Duration ttl) {
    Hold hold = holds.find(name);
    try {
      if (hold == null || !hold.renew(ttl)) {
        throw new IllegalStateException(
            "Lock '%s' cannot be renewed, because it is not held".formatted(name));
      }
    } catch (LockException e) {
      throw new IllegalStateException("Lock '%s' could not be renewed".formatted(name), e);
    }
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("A distributed lock has no conditions");
  }

  @Override
  public String toString() {
    return "RegistryLock[%s, %s]".formatted(name, isInUse() ? "in use" : "free");
  }
}
