package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReentrantDistributedLock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.transaction.support.TransactionOperations;

/**
 * Tests the statements of docs/migration/redisson.md, with both libraries on one Redis. The build
 * runs it with two major versions of Redisson.
 */
@Tag("ci")
class RedissonMigrationIT extends MigrationFixture {

  private static RedissonClient redisson;

  @BeforeAll
  static void open() {
    Config config = new Config();
    config
        .useSingleServer()
        .setAddress(redis.uri())
        .setTimeout((int) BUSY.toMillis())
        .setConnectTimeout((int) BUSY.toMillis())
        .setConnectionMinimumIdleSize(1);
    config.setLockWatchdogTimeout(30_000);
    redisson = Redisson.create(config);
  }

  @AfterAll
  static void close() {
    redisson.shutdown();
  }

  @Test
  void bothConfigurations_lockInTheSameDatabase() throws Exception {
    RedissonClient old = RedissonCode.oldClient(redis.uri());
    try (LockClient ported = RedissonCode.newClient(redis.uri());
        Lease lease = ported.lock("configured").acquire()) {
      assertThat(old.getKeys().countExists("holdfast:{configured}")).isOne();
      assertThat(lease.isHeld()).isTrue();
    } finally {
      old.shutdown();
    }
  }

  @Test
  void oldAndNewCode_doNotExcludeEachOther() throws Exception {
    new RedissonCode(redisson, locks, (order, token) -> assertThat(newCodeGetsTheLock()).isTrue())
        .before();
    new RedissonCode(redisson, locks, (order, token) -> assertThat(oldCodeGetsTheLock()).isTrue())
        .after();
  }

  @Test
  void portedCode_excludesNewCode() throws Exception {
    new RedissonCode(redisson, locks, (order, token) -> assertThat(newCodeGetsTheLock()).isFalse())
        .ported(TransactionOperations.withoutTransaction());
  }

  @Test
  void fencingTokens_ofNewCode_areGreater_alsoThanLaterOnesOfOldCode() throws Exception {
    try (Lease lease = locks.lock("tokens").acquire()) {
      RFencedLock old = redisson.getFencedLock("tokens");

      assertThat(old.lockAndGetToken()).isEqualTo(1);
      assertThat(lease.fencingToken()).isGreaterThan(1_000_000_000_000_000L);
    }
  }

  @Test
  void permitOfRedisson_canBeAddedByAnyCaller() {
    RSemaphore semaphore = redisson.getSemaphore("signal");

    semaphore.release();

    assertThat(semaphore.availablePermits()).isEqualTo(1);
  }

  @Test
  void leaseTimes_outsideOfTheLimits_areAcceptedOnlyByRedisson() throws Exception {
    for (long millis : new long[] {9, TimeUnit.HOURS.toMillis(24) + 1}) {
      String name = "limit:" + millis;

      assertThat(redisson.getLock(name).tryLock(0, millis, TimeUnit.MILLISECONDS)).isTrue();
      assertThatIllegalArgumentException()
          .isThrownBy(() -> locks.reentrantLock(name).tryLock(0, millis, TimeUnit.MILLISECONDS));
    }
  }

  private static boolean oldCodeGetsTheLock() {
    return isFree(redisson.getLock("order:42"));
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
    name = "plain semaphore";
    assertThat(redisson.getSemaphore(name).trySetPermits(8)).isTrue();
    name = "latch";
    assertThat(redisson.getCountDownLatch(name).trySetCount(3)).isTrue();
  }

  @Test
  void callsOfHoldfast_work() throws Exception {
    String name = "table";
    locks.lock(name).acquireAsync().toCompletableFuture().join().close();
    LockOptions renewed = LockOptions.builder().leaseTime(Duration.ofSeconds(30)).build();
    locks.lock(name, renewed).acquire().close();
    ReentrantDistributedLock lock = locks.reentrantLock(name);
    lock.lock();
    try {
      assertThat(lock.lease().fencingToken()).isPositive();
      assertThat(lock.lease().validity()).isPositive();
      assertThat(locks.admin().inspect(name).remaining()).isPositive();
    } finally {
      lock.unlock();
    }
    Lease lease = locks.lock(name).acquire();
    lease.releaseAfter(Duration.ofDays(7)).toCompletableFuture().join();
    assertThat(locks.admin().forceRelease(name).wasHeld()).isTrue();
    for (Lock view :
        List.of(
            locks.multiLock(List.of("a", "b")).asReentrantLock(),
            locks.readWriteLock(name).asReadWriteLock().readLock())) {
      assertThat(view.tryLock()).isTrue();
      view.unlock();
    }
    locks.semaphore(name, 8).permit().acquire().close();
    locks.latch(name, 3).countDown("orders");
  }

  @Nested
  class Rollout extends RolloutOnRedis {

    @Override
    Recipe recipe() {
      return new RedissonCode.Rollout(redisson, locks);
    }
  }
}
