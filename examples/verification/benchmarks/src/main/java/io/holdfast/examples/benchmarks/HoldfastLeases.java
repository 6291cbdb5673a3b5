package io.holdfast.examples.benchmarks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Leases of one Holdfast client. */
final class HoldfastLeases implements LeaseHolder {

  private static final int AT_ONCE = 1_000;

  private final LockClient locks;
  private final List<Lease> leases = new ArrayList<>();

  private HoldfastLeases(LockClient locks) {
    this.locks = locks;
  }

  /** Leases are renewed after a third of this time. */
  static HoldfastLeases open(ServerProcess server, Duration leaseTime) {
    return connect(server.uri(), leaseTime);
  }

  static HoldfastLeases connect(String uri, Duration leaseTime) {
    LockOptions options =
        LockOptions.builder().leaseTime(leaseTime).waitTime(Duration.ofSeconds(10)).build();
    return new HoldfastLeases(RedisLocks.builder().uri(uri).defaultOptions(options).connect());
  }

  @Override
  public void acquire(int count) throws Exception {
    acquire(count, i -> locks.lock("benchmark-lease-" + i));
  }

  LockClient locks() {
    return locks;
  }

  /** Acquires more leases, each of the lock with its number. */
  void acquire(int count, IntFunction<DistributedLock> lock) throws Exception {
    int last = leases.size() + count;
    while (leases.size() < last) {
      List<CompletableFuture<Lease>> some = new ArrayList<>();
      for (int i = leases.size(); i < Math.min(last, leases.size() + AT_ONCE); i++) {
        some.add(lock.apply(i).acquireAsync().toCompletableFuture());
      }
      for (CompletableFuture<Lease> acquisition : some) {
        leases.add(acquisition.get(30, TimeUnit.SECONDS));
      }
    }
  }

  @Override
  public long held() {
    return leases.stream().filter(Lease::isHeld).count();
  }

  @Override
  public void close() {
    leases.forEach(Lease::releaseAsync);
    locks.close();
  }
}
