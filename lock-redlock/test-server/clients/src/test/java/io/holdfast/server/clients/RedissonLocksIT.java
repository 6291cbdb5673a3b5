package io.holdfast.server.clients;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.redisson.api.RCountDownLatch;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RReadWriteLock;
import org.redisson.api.RSemaphore;
import org.redisson.api.RateType;
import org.redisson.api.ratelimiter.RateLimiterArgs;
import org.redisson.client.codec.StringCodec;

/** Redisson's locks, which use scripts and messages, and keys with random names. */
@DisplayName("[embedded] and [real]: Redisson's locks")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@SuppressWarnings("LockNotBeforeTry") // The servers are closed after a failure.
@Tag("ci")
class RedissonLocksIT {

  private static BothServers<RedissonClients> servers;

  @BeforeAll
  static void start() {
    servers = new BothServers<>(RedissonClients::new, RedissonClients::close);
  }

  @AfterAll
  static void close() {
    servers.close();
  }

  /** Waits until another owner is waiting for the lock. */
  private static void awaitSubscriber(RedissonClients redisson, String pattern) {
    await()
        .pollInterval(Duration.ofMillis(5))
        .until(
            () -> redisson.client().getTopic(pattern, StringCodec.INSTANCE).countSubscribers() > 0);
  }

  @Test
  void lock() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RLock lock = redisson.client().getLock("job");
      lock.lock(100, SECONDS);
      lock.lock(100, SECONDS);
      results.add("holds", lock.getHoldCount());
      results.add("others get it", redisson.onSecondThread(lock::tryLock));
      results.add("lasts", lock.remainTimeToLive() > 5_000);
      lock.unlock();
      results.add("locked", lock.isLocked());
      Future<Boolean> pending = redisson.startOnSecondThread(() -> lock.tryLock(50, 100, SECONDS));
      awaitSubscriber(redisson, "redisson_lock__channel:{job}");
      lock.unlock();
      results.add("the next gets it", pending.get());
      results.add("it is ours", lock.isHeldByCurrentThread());
      results.add("taken away", lock.forceUnlock());
      results.add("locked in the end", lock.isLocked());
    });
  }

  @Test
  void lock_expires_isGrantedToTheNextOwner() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RLock lock = redisson.client().getLock("short");
      results.add("got", lock.tryLock(0, 100, MILLISECONDS));
      results.add(
          "the next gets it", redisson.onSecondThread(() -> lock.tryLock(50, 100, SECONDS)));
      results.add("deleted", redisson.client().getKeys().delete("short"));
    });
  }

  @Test
  void fairLock() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RLock lock = redisson.client().getFairLock("fair");
      lock.lock(100, SECONDS);
      results.add("others get it", redisson.onSecondThread(lock::tryLock));
      Future<Boolean> pending =
          redisson.startOnSecondThread(() -> {
            boolean got = lock.tryLock(50, 100, SECONDS);
            lock.unlock();
            return got;
          });
      await()
          .until(() -> redisson.client().getKeys().countExists("redisson_lock_queue:{fair}") == 1);
      results.add("again at once", lock.tryLock());
      lock.unlock();
      lock.unlock();
      results.add("the next gets it", pending.get());
      results.add("left behind", redisson.client().getKeys().count());
    });
  }

  @Test
  void fencedLock() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RFencedLock lock = redisson.client().getFencedLock("fenced");
      results.add("token", lock.lockAndGetToken());
      lock.unlock();
      results.add("next token", lock.tryLockAndGetToken());
      lock.unlock();
    });
  }

  @Test
  void readWriteLock() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RReadWriteLock lock = redisson.client().getReadWriteLock("rw");
      lock.readLock().lock();
      results.add("others read", redisson.onSecondThread(() -> lock.readLock().tryLock()));
      results.add("others write", redisson.onSecondThread(() -> lock.writeLock().tryLock()));
      lock.readLock().unlock();
      redisson.onSecondThread(() -> {
        lock.readLock().unlock();
        return true;
      });
      results.add("writes", lock.writeLock().tryLock());
      results.add("reads what it writes", lock.readLock().tryLock());
      results.add("others read then", redisson.onSecondThread(() -> lock.readLock().tryLock()));
      lock.writeLock().unlock();
      results.add("others read again", redisson.onSecondThread(() -> lock.readLock().tryLock()));
      results.add("deleted", redisson.client().getKeys().deleteByPattern("*rw*") > 0);
    });
  }

  @Test
  void multiLock() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RLock one = redisson.client().getLock("one");
      RLock two = redisson.client().getLock("two");
      RLock both = redisson.client().getMultiLock(one, two);
      results.add("both", both.tryLock());
      results.add("others get two", redisson.onSecondThread(two::tryLock));
      both.unlock();
      results.add("one", one.isLocked());
    });
  }

  @Test
  void semaphores() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RSemaphore semaphore = redisson.client().getSemaphore("permits");
      results.add("set", semaphore.trySetPermits(3));
      results.add("set again", semaphore.trySetPermits(5));
      results.add("two", semaphore.tryAcquire(2));
      results.add("two more", semaphore.tryAcquire(2));
      Future<Boolean> pending =
          redisson.startOnSecondThread(() -> semaphore.tryAcquire(3, Duration.ofSeconds(50)));
      awaitSubscriber(redisson, "redisson_sc:{permits}");
      semaphore.release(2);
      results.add("all three", pending.get());
      semaphore.addPermits(2);
      results.add("drained", semaphore.drainPermits());
      results.add("left", semaphore.availablePermits());
    });
  }

  @Test
  void expirablePermits() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RPermitExpirableSemaphore semaphore =
          redisson.client().getPermitExpirableSemaphore("expirable");
      results.add("set", semaphore.trySetPermits(1));
      String first = semaphore.tryAcquire(0, 60, SECONDS);
      results.add("second", semaphore.tryAcquire());
      results.add("shortened", semaphore.updateLeaseTime(first, 50, MILLISECONDS));
      String next = semaphore.tryAcquire(50, 100, SECONDS);
      results.add("once it has expired", next != null);
      results.add("first released", semaphore.tryRelease(first));
      results.add("renewed", semaphore.updateLeaseTime(next, 20, SECONDS));
      results.add("next released", semaphore.tryRelease(next));
      results.add("left", semaphore.availablePermits());
    });
  }

  @Test
  void countDownLatch() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RCountDownLatch latch = redisson.client().getCountDownLatch("latch");
      results.add("set", latch.trySetCount(2));
      Future<Boolean> pending = redisson.startOnSecondThread(() -> latch.await(50, SECONDS));
      latch.countDown();
      results.add("count", latch.getCount());
      latch.countDown();
      results.add("opened", pending.get());
      results.add("set again", latch.trySetCount(1));
    });
  }

  @Test
  void rateLimiter() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RRateLimiter limiter = redisson.client().getRateLimiter("limiter");
      results.add("set", limiter.trySetRate(RateType.OVERALL, 2, Duration.ofSeconds(60)));
      results.add("one", limiter.tryAcquire());
      results.add("two", limiter.tryAcquire());
      results.add("three", limiter.tryAcquire());
      results.add("left", limiter.availablePermits());
      results.add("rate", limiter.getConfig().getRate());
      limiter.setRate(RateLimiterArgs.of(RateType.OVERALL, 1, Duration.ofMillis(50)));
      results.add("soon again", limiter.tryAcquire(Duration.ofSeconds(50)));
    });
  }
}
