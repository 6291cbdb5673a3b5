package io.holdfast.examples.documents;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.redis.RedisLocks;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.transaction.support.TransactionOperations;

/** The code of docs/migration/redisson.md. */
record RedissonCode(RedissonClient redisson, LockClient locks, Shop shop) {

  void before() {
    RLock lock = redisson.getLock("order:42");
    lock.lock();
    try {
      shop.ship("42");
    } finally {
      lock.unlock();
    }
  }

  void after() {
    ReentrantDistributedLock lock = locks.reentrantLock("order:42");
    lock.lock();
    try {
      shop.ship("42");
    } finally {
      lock.unlock();
    }
  }

  void ported(TransactionOperations transactionTemplate) throws InterruptedException {
    ReentrantDistributedLock lock = locks.reentrantLock("order:42"); // was: RLock, getLock
    if (lock.tryLock(5, 30, TimeUnit.SECONDS)) {
      try {
        transactionTemplate.executeWithoutResult(status -> shop.ship("42"));
      } finally {
        if (lock.isHeldByCurrentThread()) {
          lock.unlock();
        }
      }
    }
  }

  static RedissonClient oldClient(String address) {
    Config config = new Config();
    config.setLockWatchdogTimeout(30_000);
    config
        .useSingleServer()
        .setAddress(address)
        .setDatabase(2)
        .setTimeout(3_000)
        .setConnectTimeout(10_000);
    RedissonClient redisson = Redisson.create(config);
    return redisson;
  }

  static LockClient newClient(String address) {
    LockClient locks =
        RedisLocks.builder()
            .uri(address + "/2")
            .defaultOptions(LockOptions.builder().leaseTime(Duration.ofSeconds(30)).build())
            .requestTimeout(Duration.ofSeconds(3))
            .connectTimeout(Duration.ofSeconds(10))
            .connect();
    return locks;
  }

  /** The first of two deployments. */
  record Rollout(RedissonClient redisson, LockClient locks) implements RolloutContract.Recipe {

    @Override
    public void waits(String name, Runnable ported) {
      RLock old = redisson.getLock(name);
      old.lock();
      try {
        ported.run();
      } finally {
        old.unlock();
      }
    }

    @Override
    public void triesOnce(String name, Runnable ported) {
      RLock old = redisson.getLock(name);
      if (old.tryLock()) {
        try {
          ported.run(); // takes the new lock, and does the work
        } finally {
          old.unlock();
        }
      }
    }

    @Override
    public boolean isFirstWithOldLock(String name, Duration time) throws InterruptedException {
      return redisson.getLock(name).tryLock(0, time.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean isFirstWithBothLocks(String name, Duration time) throws InterruptedException {
      RLock old = redisson.getLock(name);
      if (!old.tryLock(0, time.toMillis(), TimeUnit.MILLISECONDS)) {
        return false;
      }
      boolean isFirst = false;
      try {
        isFirst = locks.lock(name).tryHoldFor(time);
      } finally {
        if (!isFirst) {
          old.unlock();
        }
      }
      return isFirst;
    }
  }
}
