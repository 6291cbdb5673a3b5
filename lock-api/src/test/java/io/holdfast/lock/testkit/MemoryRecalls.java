package io.holdfast.lock.testkit;

import io.holdfast.lock.LockType;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.Retention;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.testkit.MemoryQueue.Waiter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The mutexes that clients may retain, guarded by the lock of the store. */
final class MemoryRecalls {

  /** Fencing tokens are at least the microseconds of the clock. */
  static final long NANOS_PER_TOKEN = 1_000;

  private final TimeSource time;
  private final MemoryQueue queue;
  private final Map<String, CompletableFuture<Void>> byLockName = new HashMap<>();

  MemoryRecalls(TimeSource time, MemoryQueue queue) {
    this.time = time;
    this.queue = queue;
  }

  /** Returns the grant with a retention. */
  AcquireReply.Granted retained(LeaseKey key, AcquireReply.Granted grant) {
    CompletableFuture<Void> recall = new CompletableFuture<>();
    byLockName.put(key.lockName(), recall);
    long ahead = grant.fencingToken() * NANOS_PER_TOKEN - time.nanoTime();
    return grant.withRetention(new Retention(recall, time.nanoTime() + Math.max(0, ahead)));
  }

  boolean isRetained(LeaseKey request) {
    return request.kind().equals(LockKind.MUTEX) && byLockName.containsKey(request.lockName());
  }

  /** Recalls the mutex from the client that may retain it, because another client requests it. */
  void recall(LeaseKey request, List<Runnable> callbacks) {
    if (isRetained(request)) {
      CompletableFuture<Void> recall = byLockName.remove(request.lockName());
      callbacks.add(() -> recall.complete(null));
    }
  }

  /** Ends the retention, because the mutex is granted again. */
  void forget(LeaseKey request) {
    if (request.kind().equals(LockKind.MUTEX)) {
      byLockName.remove(request.lockName());
    }
  }

  /** Ends the retention, and rejects the queued requests that have no wait time. */
  void reject(LeaseKey held, List<Runnable> callbacks) {
    forget(held);
    List<Waiter> rejected =
        queue
            .of(LockType.MUTEX, held.lockName())
            .filter(waiter -> waiter.key().waitTime().isZero())
            .toList();
    for (Waiter one : rejected) {
      queue.remove(one.key());
      callbacks.add(one.listener()::refused);
    }
  }
}
