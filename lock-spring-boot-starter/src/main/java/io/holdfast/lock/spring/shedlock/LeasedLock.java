package io.holdfast.lock.spring.shedlock;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.lease.TimedLease;
import io.holdfast.lock.spi.BlockingWait;
import java.time.Duration;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * A lock that ShedLock holds. Its times count from a monotonic clock, so they do not depend on the
 * clocks of the machines.
 */
final class LeasedLock extends AbstractSimpleLock {

  private final TimedLease timed;
  private final long startedAt = System.nanoTime();

  /** Creates a lock whose times start now. */
  LeasedLock(LockConfiguration configuration, TimedLease timed) {
    super(configuration);
    this.timed = timed;
  }

  /** Redis keeps the lock for the rest of lockAtLeastFor, even if this process ends. */
  @Override
  protected void doUnlock() {
    Lease lease = timed.lease();
    Duration rest = lockConfiguration.getLockAtLeastFor().minusNanos(System.nanoTime() - startedAt);
    if (rest.toMillis() > 0) {
      BlockingWait.join(lease.releaseAfter(Duration.ofMillis(rest.toMillis())));
    } else {
      lease.release();
    }
  }

  @Override
  protected Optional<SimpleLock> doExtend(LockConfiguration next) {
    if (!timed.lease().isHeld()) {
      return Optional.empty();
    }
    try {
      timed.expireAfter(next.getLockAtMostFor());
      return Optional.of(new LeasedLock(next, timed));
    } catch (LeaseLostException e) {
      return Optional.empty();
    } catch (LockUnavailableException e) {
      throw new LockException(String.valueOf(e.getMessage()), e);
    }
  }
}
