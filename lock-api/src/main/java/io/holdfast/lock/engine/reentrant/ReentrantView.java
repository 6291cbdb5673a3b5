package io.holdfast.lock.engine.reentrant;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.multi.MultiLease;
import io.holdfast.lock.engine.reentrant.Hold.PartLease;
import io.holdfast.lock.engine.reentrant.OwnableLock.Part;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.PendingOperation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A view of a distributed lock as a {@link java.util.concurrent.locks.Lock}: reentrant by thread,
 * with hold counts in this JVM.
 */
public final class ReentrantView implements ReentrantDistributedLock {

  private static final Logger LOG = LoggerFactory.getLogger(ReentrantView.class);
  private static final Duration MAX_WAIT_PER_ATTEMPT = Duration.ofHours(1);

  private final Engine engine;
  private final OwnableLock lock;
  private final HoldCounts holds;
  private final boolean throwsOnLoss;

  /**
   * Creates a view.
   *
   * @param throwsOnLoss whether {@code unlock()} throws if the lease was lost; otherwise it logs
   *     that
   */
  public ReentrantView(Engine engine, OwnableLock lock, HoldCounts holds, boolean throwsOnLoss) {
    this.engine = engine;
    this.lock = lock;
    this.holds = holds;
    this.throwsOnLoss = throwsOnLoss;
  }

  @Override
  public void lock() {
    lockUninterruptibly(lock);
  }

  @Override
  public void lock(long leaseTime, TimeUnit unit) {
    lockUninterruptibly(withLeaseTime(leaseTime, unit));
  }

  private void lockUninterruptibly(OwnableLock wanted) {
    while (!hold(
        wanted,
        missing -> {
          holds.refuseDeadlock(missing);
          return missing.tryAcquireUninterruptibly(MAX_WAIT_PER_ATTEMPT);
        })) {
      // Another client held the lock for the whole wait time: continue waiting.
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    PendingOperation.throwIfInterrupted();
    while (!hold(
        lock,
        missing -> {
          holds.refuseDeadlock(missing);
          return missing.tryAcquire(MAX_WAIT_PER_ATTEMPT);
        })) {
      // As in lock().
    }
  }

  @Override
  public boolean tryLock() {
    return hold(lock, missing -> missing.tryAcquireUninterruptibly(Duration.ZERO));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    PendingOperation.throwIfInterrupted();
    return hold(lock, missing -> missing.tryAcquire(asWaitTime(time, unit)));
  }

  @Override
  public boolean tryLock(long waitTime, long leaseTime, TimeUnit unit) throws InterruptedException {
    OwnableLock wanted = withLeaseTime(leaseTime, unit);
    PendingOperation.throwIfInterrupted();
    return hold(wanted, missing -> missing.tryAcquire(asWaitTime(waitTime, unit)));
  }

  private OwnableLock withLeaseTime(long leaseTime, TimeUnit unit) {
    LockOptions.Builder options = lock.options().toBuilder();
    return lock.with(
        leaseTime > 0
            ? options.fixedLease(Duration.ofNanos(unit.toNanos(leaseTime))).build()
            : options.renewed(true).build());
  }

  /** Converts any time that {@code Lock} accepts to a valid wait time. */
  private static Duration asWaitTime(long time, TimeUnit unit) {
    long longestNanos = LockOptions.LONGEST_WAIT_TIME.toNanos();
    return Duration.ofNanos(Math.max(0, Math.min(unit.toNanos(time), longestNanos)));
  }

  @Override
  public void unlock() {
    Hold hold = requireHold();

    if (hold.count() > 1) {
      holds.exit(hold);
      // This is the last call if the thread has skipped others, because it knew of the loss.
      if (throwsOnLoss && hold.isLossKnown()) {
        hold.leases.forEach(ReentrantView::throwIfLost);
      }
      return;
    }
    List<LeaseHandle> unused = holds.remove(hold);
    // Without unused ones, the thread holds another lock that needs them.
    ReleaseResult result =
        unused.isEmpty() ? ReleaseResult.RELEASED : new MultiLease(engine, unused).release();
    if (throwsOnLoss) {
      hold.leases.forEach(ReentrantView::throwIfLost);
    }
    // A release that finds a loss logs its own warning.
    if (result != ReleaseResult.RELEASED
        && hold.leases.stream().noneMatch(PartLease::isLostAtRelease)) {
      LOG.warn("unlock() did not cleanly release lock '{}': {}", lock.name(), result);
    }
  }

  private static void throwIfLost(PartLease part) {
    LeaseLostException loss = part.loss();
    if (loss != null) {
      throw loss;
    }
  }

  private Hold requireHold() {
    Hold hold = holds.ofView(lock);
    if (hold == null) {
      throw new IllegalMonitorStateException(
          "Lock '%s' is not held by thread '%s'"
              .formatted(lock.name(), Thread.currentThread().getName()));
    }
    return hold;
  }

  @Override
  public int getHoldCount() {
    Hold hold = holds.ofView(lock);
    if (hold == null) {
      return 0;
    }
    if (hold.isHeld()) {
      return hold.count();
    }
    holds.onLossReported(hold);
    return 0;
  }

  @Override
  public boolean isLocked() {
    Hold hold = holds.ofView(lock);
    boolean isLocked =
        (hold != null && hold.isHeld()) || lock.parts().stream().anyMatch(this::isLocked);
    if (hold != null && !isLocked) {
      holds.onLossReported(hold); // A guard of unlock() often begins with this query.
    }
    return isLocked;
  }

  private boolean isLocked(Part part) {
    return engine.invokeAndWait(
        part.name(), () -> engine.backend.isLocked(part.kind(), part.name()));
  }

  @Override
  public Optional<Thread> owner() {
    Hold hold = holds.ofView(lock);
    if (hold != null) { // This query can guard unlock(), too.
      holds.onLossSeen(hold);
    }
    return holds.owner(lock);
  }

  @Override
  public Lease lease() {
    return requireHold().asLease();
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("A distributed lock has no conditions");
  }

  /**
   * An attempt to acquire the parts of the lock that the thread does not hold yet.
   *
   * @param <E> the exception of an interrupted thread
   */
  @FunctionalInterface
  private interface Attempt<E extends Exception> {
    Optional<Lease> acquire(OwnableLock missing) throws E;
  }

  /**
   * Adds a hold of this thread, and acquires only what it does not hold yet.
   *
   * @param wanted the lock with the options of this call
   */
  private <E extends Exception> boolean hold(OwnableLock wanted, Attempt<E> attempt) throws E {
    boolean isHeld = addHold(wanted, attempt);
    if (isHeld && throwsOnLoss) {
      Hold hold = holds.ofView(wanted); // Null if it has already ended, and was forgotten.
      if (hold != null) {
        hold.isStrict = true;
      }
    }
    return isHeld;
  }

  private <E extends Exception> boolean addHold(OwnableLock wanted, Attempt<E> attempt) throws E {
    // Repeated only if a lease of the thread has just ended.
    while (true) {
      Hold present = holds.ofView(wanted);
      if (present != null && present.isHeld()) {
        if (holds.reenter(present, wanted.options())) {
          return true;
        }
        continue;
      }
      List<Part> missing = holds.missing(wanted);
      if (!missing.isEmpty()) {
        holds.beforeAcquiring(missing);
        boolean isPartlyHeld = missing.size() < wanted.parts().size();
        Optional<Lease> lease = attempt.acquire(isPartlyHeld ? wanted.only(missing) : wanted);
        return lease.isPresent() && addOrRelease(wanted, missing, lease.get());
      }
      if (holds.addView(wanted, missing, List.of())) {
        return true;
      }
    }
  }

  private boolean addOrRelease(OwnableLock wanted, List<Part> missing, Lease acquired) {
    boolean isHeld = false;
    try {
      isHeld = holds.addView(wanted, missing, acquired.parts());
      return isHeld;
    } finally {
      if (!isHeld) {
        acquired.release();
      }
    }
  }
}
