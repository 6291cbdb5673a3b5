package io.holdfast.examples.redlock;

import io.holdfast.lock.Lease;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Counts overlapping leases and fencing tokens that did not increase. */
final class OverlapDetector {

  private final AtomicInteger grants = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by the lock.
  private @Nullable Lease current;
  private long highestToken;
  private int overlaps;
  private int nonIncreasingTokens;

  /** Called when a worker has acquired the lock. */
  void acquired(Lease lease) {
    grants.incrementAndGet();
    lock.lock();
    try {
      if (current != null && current.isHeld() && lease.isHeld()) {
        overlaps++;
      }
      if (lease.fencingToken() <= highestToken) {
        nonIncreasingTokens++;
      }
      highestToken = Math.max(highestToken, lease.fencingToken());
      current = lease;
    } finally {
      lock.unlock();
    }
  }

  /** Called before a worker releases the lock. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  void releasing(Lease lease) {
    lock.lock();
    try {
      if (current == lease) {
        current = null;
      }
    } finally {
      lock.unlock();
    }
  }

  int grants() {
    return grants.get();
  }

  int overlaps() {
    lock.lock();
    try {
      return overlaps;
    } finally {
      lock.unlock();
    }
  }

  int nonIncreasingTokens() {
    lock.lock();
    try {
      return nonIncreasingTokens;
    } finally {
      lock.unlock();
    }
  }
}
