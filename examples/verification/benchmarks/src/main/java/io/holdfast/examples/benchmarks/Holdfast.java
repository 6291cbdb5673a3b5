package io.holdfast.examples.benchmarks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Holdfast with its defaults: a watchdog for each lease, fencing tokens, a fair queue. */
record Holdfast(LockClient locks) implements AsyncSubject, KindsSubject {

  static Holdfast open(ServerProcess server) {
    return connect(server.uri());
  }

  static Holdfast connect(String uri) {
    return new Holdfast(RedisLocks.connect(uri));
  }

  /**
   * Like {@link #open}, but a release may pass the lease on to the next waiter of the same client.
   */
  static Holdfast passing(ServerProcess server) {
    LockOptions options =
        LockOptions.builder().localHandover(1_000, Duration.ofMillis(100)).build();
    return new Holdfast(RedisLocks.builder().uri(server.uri()).defaultOptions(options).connect());
  }

  /** As {@link #open}, and the client keeps a lock after its release until others want it. */
  static Holdfast retaining(ServerProcess server) {
    LockOptions options = LockOptions.builder().retain(Duration.ofMinutes(1)).build();
    return new Holdfast(RedisLocks.builder().uri(server.uri()).defaultOptions(options).connect());
  }

  @Override
  public Hold acquire(String lock) throws InterruptedException {
    return hold(locks.lock(lock));
  }

  @Override
  public boolean isRefused(String lock) throws InterruptedException {
    Optional<Lease> lease = locks.lock(lock).tryAcquire();
    lease.ifPresent(Lease::release);
    return lease.isEmpty();
  }

  @Override
  public Hold read(String lock) throws InterruptedException {
    return hold(locks.readWriteLock(lock).readLock());
  }

  @Override
  public Hold write(String lock) throws InterruptedException {
    return hold(locks.readWriteLock(lock).writeLock());
  }

  @Override
  public Permits semaphore(String name, int capacity) {
    DistributedLock permit = locks.semaphore(name, capacity).permit();
    return () -> hold(permit);
  }

  @SuppressWarnings("MustBeClosedChecker") // The caller releases it.
  private static Hold hold(DistributedLock lock) throws InterruptedException {
    Lease lease = lock.acquire();
    return lease::release;
  }

  @Override
  public CompletionStage<?> pair(String lock, long owner) {
    return locks.lock(lock).acquireAsync().thenCompose(Lease::releaseAsync);
  }

  @Override
  public void close() {
    locks.close();
  }
}
