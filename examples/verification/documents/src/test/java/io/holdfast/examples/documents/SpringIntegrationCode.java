package io.holdfast.examples.documents;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spring.integration.HoldfastLockRegistry;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/** The code of docs/migration/spring-integration.md. */
record SpringIntegrationCode(LockRegistry<?> registry, LockClient locks, Shop shop) {

  void before() {
    Lock lock = registry.obtain("order:42");
    lock.lock();
    try {
      shop.ship("42");
    } finally {
      lock.unlock();
    }
  }

  void after() throws InterruptedException {
    try (Lease lease = locks.lock("order:42").acquire()) {
      shop.ship("42", lease.fencingToken());
    }
  }

  /** Belongs in a configuration class. */
  static final class Configuration {

    @Bean
    HoldfastLockRegistry lockRegistry(LockClient locks) {
      return new HoldfastLockRegistry(locks, "orders", LockOptions.defaults());
    }
  }

  /** The first of two deployments. */
  record Rollout(LockRegistry<?> registry, LockClient locks) implements RolloutContract.Recipe {

    @Override
    public void waits(String name, Runnable ported) {
      Lock old = registry.obtain(name);
      old.lock();
      try {
        ported.run();
      } finally {
        old.unlock();
      }
    }

    @Override
    public void triesOnce(String name, Runnable ported) {
      Lock old = registry.obtain(name);
      if (old.tryLock()) {
        try {
          ported.run(); // takes the new lock, and does the work
        } finally {
          old.unlock();
        }
      }
    }

    @Override
    public boolean isFirstWithOldLock(String name, Duration time) {
      return registry.obtain(name).tryLock();
    }

    @Override
    public boolean isFirstWithBothLocks(String name, Duration time) {
      Lock old = registry.obtain(name);
      if (!old.tryLock()) {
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
