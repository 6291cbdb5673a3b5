package io.holdfast.examples.documents;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.lock.FencedLock;
import com.hazelcast.map.IMap;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReentrantDistributedLock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The code of docs/migration/hazelcast.md. */
record HazelcastCode(HazelcastInstance hazelcast, LockClient locks, FencedShop shop) {

  /** Stands for a token that the caller does not have. */
  static final long NONE = 0;

  /** A resource that receives the tokens of both locks. */
  interface FencedShop {
    void ship(String order, long oldToken, long newToken);
  }

  void before() {
    FencedLock lock = hazelcast.getCPSubsystem().getLock("order:42");
    lock.lock();
    try {
      shop.ship("42", lock.getFence(), NONE);
    } finally {
      lock.unlock();
    }
  }

  void during() {
    ReentrantDistributedLock lock = locks.lock("order:42").asReentrantLock();
    FencedLock old = hazelcast.getCPSubsystem().getLock("order:42");
    long fence = old.lockAndGetFence();
    try {
      lock.lock();
      try {
        shop.ship("42", fence, lock.lease().fencingToken());
      } finally {
        lock.unlock();
      }
    } finally {
      old.unlock();
    }
  }

  void after() {
    ReentrantDistributedLock lock = locks.lock("order:42").asReentrantLock();
    lock.lock();
    try {
      shop.ship("42", NONE, lock.lease().fencingToken());
    } finally {
      lock.unlock();
    }
  }

  /** The first of two deployments. */
  record Rollout(HazelcastInstance hazelcast, IMap<String, ?> map, LockClient locks)
      implements RolloutContract.Recipe {

    @Override
    public void waits(String name, Runnable ported) {
      FencedLock old = hazelcast.getCPSubsystem().getLock(name);
      old.lock();
      try {
        ported.run();
      } finally {
        old.unlock();
      }
    }

    @Override
    public void triesOnce(String name, Runnable ported) {
      FencedLock old = hazelcast.getCPSubsystem().getLock(name);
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
      return map.tryLock(name, 0, TimeUnit.SECONDS, time.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public boolean isFirstWithBothLocks(String name, Duration time) throws InterruptedException {
      if (!map.tryLock(name, 0, TimeUnit.SECONDS, time.toSeconds(), TimeUnit.SECONDS)) {
        return false;
      }
      boolean isFirst = false;
      try {
        isFirst = locks.lock(name).tryHoldFor(time);
      } finally {
        if (!isFirst) {
          map.unlock(name);
        }
      }
      return isFirst;
    }
  }
}
