package io.holdfast.examples.documents;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * One Redis for the tests of a migration page, with a client of Holdfast and one of Spring Data
 * Redis. Each subclass gets new ones in the same fields, so subclasses must not run concurrently.
 */
abstract class MigrationFixture {

  /** Within it a server replies on a machine that is busy with other tests. */
  static final Duration BUSY = Duration.ofMinutes(1);

  static InMemoryRedis redis;
  static LettuceConnectionFactory connections;
  static LockClient locks;
  static OtherThread otherThread;

  @BeforeAll
  static void openFixture() {
    redis = InMemoryRedis.start();
    connections = new LettuceConnectionFactory("127.0.0.1", redis.port());
    connections.afterPropertiesSet();
    connections.start();
    locks =
        RedisLocks.builder().uri(redis.uri()).requestTimeout(BUSY).connectTimeout(BUSY).connect();
    otherThread = new OtherThread();
  }

  @AfterAll
  static void closeFixture() {
    locks.close();
    connections.destroy();
    otherThread.close();
    redis.close();
  }

  /** Returns whether another thread gets the lock. */
  static boolean isFree(Lock lock) {
    try {
      return otherThread.call(() -> {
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

  static boolean newCodeGetsTheLock() {
    try {
      return locks.lock("order:42").tryAcquire().map(Lease::release).isPresent();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Tests a rollout on the fixture's Redis. */
  abstract static class RolloutOnRedis extends RolloutContract {

    @Override
    LockClient locks() {
      return locks;
    }

    @Override
    void expire(String name) {
      redis.advance(TIME.plusMinutes(1));
    }
  }
}
