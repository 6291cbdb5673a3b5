package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Tests the statements of docs/migration/redisson.md, with both libraries on one Redis. The build
 * runs it with two major versions of Redisson.
 */
@Tag("ci")
class RedissonMigrationIT {

  /** Within it a server replies on a machine that is busy with other tests. */
  private static final Duration BUSY = Duration.ofMinutes(1);

  private static final OtherThread OTHER = new OtherThread();
  private static InMemoryRedis redis;
  private static RedissonClient redisson;
  private static LockClient locks;

  @BeforeAll
  static void open() {
    redis = InMemoryRedis.start();
    Config config = new Config();
    config
        .useSingleServer()
        .setAddress(redis.uri())
        .setTimeout((int) BUSY.toMillis())
        .setConnectTimeout((int) BUSY.toMillis())
        .setConnectionMinimumIdleSize(1);
    config.setLockWatchdogTimeout(30_000);
    redisson = Redisson.create(config);
    locks =
        RedisLocks.builder().uri(redis.uri()).requestTimeout(BUSY).connectTimeout(BUSY).connect();
  }

  @AfterAll
  static void close() {
    locks.close();
    redisson.shutdown();
    OTHER.close();
    redis.close();
  }

  @Test
  void transition_excludesOldAndNewCode() throws Exception {
    AtomicInteger shipped = new AtomicInteger();
    Shop shop =
        (order, token) -> {
          assertThat(oldCodeGetsTheLock()).isFalse();
          assertThat(newCodeGetsTheLock()).isFalse();
          shipped.incrementAndGet();
        };
    new RedissonCode(redisson, locks, shop).during();
    assertThat(shipped).hasValue(1);
  }

  @Test
  void oldAndNewCode_doNotExcludeEachOther() throws Exception {
    new RedissonCode(redisson, locks, (order, token) -> assertThat(newCodeGetsTheLock()).isTrue())
        .before();
    new RedissonCode(redisson, locks, (order, token) -> assertThat(oldCodeGetsTheLock()).isTrue())
        .after();
  }

  @Test
  void reentrantView_excludesNewCode() {
    new RedissonCode(redisson, locks, (order, token) -> assertThat(newCodeGetsTheLock()).isFalse())
        .reentrant();
  }

  private static boolean oldCodeGetsTheLock() {
    try {
      return OTHER.call(
          () -> {
            RLock lock = redisson.getLock("order:42");
            boolean acquired = lock.tryLock();
            if (acquired) {
              lock.unlock();
            }
            return acquired;
          });
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static boolean newCodeGetsTheLock() {
    try {
      return locks.lock("order:42").tryAcquire().map(Lease::release).isPresent();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  // ---- the table: each row once with Redisson and once with Holdfast

  @Test
  void callsOfRedisson_work() throws Exception {
    String name = "table";
    RLock lock = redisson.getLock(name);
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.tryLock(5, TimeUnit.SECONDS)).isTrue();
    assertThat(lock.tryLock(5, 10, TimeUnit.SECONDS)).isTrue();
    assertThat(lock.isHeldByCurrentThread()).isTrue();
    assertThat(lock.getHoldCount()).isEqualTo(3);
    assertThat(lock.isLocked()).isTrue();
    assertThat(lock.forceUnlock()).isTrue();
    long threadId = 7;
    lock.lockAsync(threadId).toCompletableFuture().join();
    assertThat(lock.forceUnlock()).isTrue();

    lock.lock(10, TimeUnit.SECONDS);
    try {
      assertThat(lock.remainTimeToLive()).isLessThanOrEqualTo(10_000);
    } finally {
      lock.forceUnlock();
    }

    name = "fair";
    assertThat(redisson.getFairLock(name).tryLock()).isTrue();
    RFencedLock fenced = redisson.getFencedLock("fenced");
    assertThat(fenced.lockAndGetToken()).isPositive();
    RLock a = redisson.getLock("a");
    RLock b = redisson.getLock("b");
    assertThat(redisson.getMultiLock(a, b).tryLock()).isTrue();
    name = "read-write";
    assertThat(redisson.getReadWriteLock(name).readLock().tryLock()).isTrue();
    name = "semaphore";
    assertThat(redisson.getPermitExpirableSemaphore(name).trySetPermits(8)).isTrue();
    name = "latch";
    assertThat(redisson.getCountDownLatch(name).trySetCount(3)).isTrue();
  }

  @Test
  void callsOfHoldfast_work() throws Exception {
    String name = "table";
    DistributedLock lock = locks.lock(name);
    lock.tryAcquire().orElseThrow().close();
    lock.tryAcquire(Duration.ofSeconds(5)).orElseThrow().close();
    lock.acquire().close();
    lock.acquireAsync().toCompletableFuture().join().close();
    LockOptions fixed = LockOptions.builder().fixedLease(Duration.ofSeconds(10)).build();
    locks.lock(name, fixed).acquire().close();
    LockOptions renewed = LockOptions.builder().leaseTime(Duration.ofSeconds(30)).build();
    try (Lease lease = locks.lock(name, renewed).acquire()) {
      lease.ensureHeld();
      assertThat(lease.isHeld()).isTrue();
      assertThat(lease.fencingToken()).isPositive();
      assertThat(locks.admin().inspect(name).remaining()).isPositive();
      assertThat(locks.admin().forceRelease(name).fencingToken()).isPositive();
    }
    ReentrantDistributedLock reentrant = lock.asReentrantLock();
    reentrant.lock();
    try {
      assertThat(reentrant.isHeldByCurrentThread()).isTrue();
      assertThat(reentrant.holdCount()).isEqualTo(1);
    } finally {
      reentrant.unlock();
    }
    locks.multiLock(List.of("a", "b")).acquire().close();
    locks.readWriteLock(name).readLock().acquire().close();
    locks.semaphore(name, 8).permit().acquire().close();
    locks.latch(name, 3).countDown("orders");
  }
}
