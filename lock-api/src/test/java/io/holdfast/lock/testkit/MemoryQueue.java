package io.holdfast.lock.testkit;

import io.holdfast.lock.LockType;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The waiters of all locks of a store in FIFO order, guarded by the lock of the store. */
final class MemoryQueue {

  private final TimeSource time;
  private final List<Waiter> waiters = new ArrayList<>();

  /** A queued request, with the times at which it started to wait and gives up. */
  record Waiter(LeaseKey key, GrantListener listener, long since, long endsAt) {}

  MemoryQueue(TimeSource time) {
    this.time = time;
  }

  /** Queues a request at the position of the time at which it started to wait. */
  void add(LeaseKey key, GrantListener listener) {
    add(key, listener, key.waitTime());
  }

  void add(LeaseKey key, GrantListener listener, Duration waitTime) {
    if (waiters.stream().anyMatch(waiter -> waiter.key().equals(key))) {
      return;
    }
    long since = since(key);
    int index = waiters.size();
    while (index > 0 && waiters.get(index - 1).since() - since > 0) {
      index--;
    }
    long endsAt = time.nanoTime() + waitTime.toNanos();
    waiters.add(index, new Waiter(key, listener, since, endsAt));
  }

  private long since(LeaseKey key) {
    long now = time.nanoTime();
    return now - key.turn().waitedNanos(now);
  }

  void remove(LeaseKey key) {
    waiters.removeIf(waiter -> waiter.key().equals(key));
  }

  /** The waiters for one lock, in order. */
  Stream<Waiter> of(LockType type, String lockName) {
    removeExpired();
    return waiters.stream()
        .filter(waiter -> waiter.key().kind().type() == type)
        .filter(waiter -> waiter.key().lockName().equals(lockName));
  }

  /** Returns whether no earlier request for the lock is queued. */
  boolean isFirst(LeaseKey key) {
    return of(key.kind().type(), key.lockName())
        .filter(waiter -> !waiter.key().equals(key))
        .noneMatch(waiter -> waiter.since() - since(key) < 0);
  }

  int size() {
    removeExpired();
    return waiters.size();
  }

  /** Removes requests whose clients could not cancel them. */
  private void removeExpired() {
    waiters.removeIf(waiter -> waiter.endsAt() - time.nanoTime() < 0);
  }
}
