package io.holdfast.examples.documents;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.springframework.core.annotation.AliasFor;
import org.springframework.data.redis.core.StringRedisTemplate;

/** The code of docs/migration/own-lock.md. */
record OwnLockCode(StringRedisTemplate redis, LockClient locks) {

  void before(String name, Shop shop) {
    if (redis.opsForValue().setIfAbsent(name, "1", Duration.ofSeconds(30))) {
      try {
        shop.ship("42");
      } finally {
        redis.delete(name);
      }
    }
  }

  @SuppressWarnings("try") // The work needs no fencing token.
  void after(String name, Shop shop) throws InterruptedException {
    Optional<Lease> free = locks.lock(name).tryAcquire();
    if (free.isPresent()) {
      try (Lease lease = free.get()) {
        shop.ship("42");
      }
    }
  }

  boolean isFirst(String name, Duration time) {
    return locks.lock(name).tryHoldFor(time);
  }

  public boolean lock(String name) {
    return locks.reentrantLock(name).tryLock();
  }

  public void unlock(String name) {
    locks.reentrantLock(name).unlock();
  }

  @Retention(RetentionPolicy.RUNTIME)
  @DistributedLock
  @interface RedisLock {

    @AliasFor(annotation = DistributedLock.class)
    String name();

    @AliasFor(annotation = DistributedLock.class)
    String[] key() default {};

    @AliasFor(annotation = DistributedLock.class)
    String waitTime() default "0s";
  }

  /** The first of two deployments. */
  record Rollout(StringRedisTemplate redis, LockClient locks) implements RolloutContract.Recipe {

    @Override
    public void waits(String name, Runnable ported) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> redis.opsForValue().setIfAbsent(name, "1", RolloutContract.TIME));
      try {
        ported.run();
      } finally {
        redis.delete(name);
      }
    }

    @Override
    public void triesOnce(String name, Runnable ported) {
      if (redis.opsForValue().setIfAbsent(name, "1", Duration.ofSeconds(30))) {
        try {
          ported.run(); // takes the new lock, and does the work
        } finally {
          redis.delete(name);
        }
      }
    }

    @Override
    public boolean isFirstWithOldLock(String name, Duration time) {
      return redis.opsForValue().setIfAbsent(name, "1", time);
    }

    @Override
    public boolean isFirstWithBothLocks(String name, Duration time) {
      if (!redis.opsForValue().setIfAbsent(name, "1", time)) {
        return false;
      }
      boolean isFirst = false;
      try {
        isFirst = locks.lock(name).tryHoldFor(time);
      } finally {
        if (!isFirst) {
          redis.delete(name);
        }
      }
      return isFirst;
    }
  }
}
