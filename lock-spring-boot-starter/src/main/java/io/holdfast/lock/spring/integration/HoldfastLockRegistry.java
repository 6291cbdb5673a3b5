package io.holdfast.lock.spring.integration;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.locks.LockNames;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.scheduling.TaskScheduler;

/**
 * A Spring Integration lock registry that uses the locks of a {@link LockClient}. Each lock is a
 * {@link DistributedLock} of Spring Integration, which can be acquired with an explicit time to
 * live.
 *
 * <p>The locks behave like the locks of {@code RedisLockRegistry}: reentrant by thread, and
 * separate for each registry. {@code unlock()} throws a {@link
 * java.util.ConcurrentModificationException} if the lock was lost meanwhile, and an {@link
 * IllegalStateException} if the thread does not hold the lock. A lock that cannot be acquired
 * because of a failure throws a {@link org.springframework.dao.CannotAcquireLockException}. The
 * client renews a held lock, so no task scheduler is needed. A lock that was acquired with an
 * explicit time to live expires after that time.
 *
 * <p>Thread-safe. This class does not close the client.
 */
public final class HoldfastLockRegistry
    implements ExpirableLockRegistry<DistributedLock>, RenewableLockRegistry<DistributedLock> {

  /** The number of unused locks to keep, so that a registry with ever new keys does not grow. */
  private static final int MAX_UNUSED_LOCKS = 100_000;

  private final RegistryHolds holds;
  private final String prefix;
  // Guarded by itself; the least recently obtained first. A class of the API has no
  // GuardedBy annotation, because javac would warn users who lack that library.
  private final Map<String, RegistryLock> locks = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * Creates a registry whose keys are names of locks. So {@code obtain("order:42")} and the
   * client's {@code lock("order:42")} exclude each other.
   */
  public HoldfastLockRegistry(LockClient client) {
    this(client, "", LockOptions.builder().group("integration").build());
  }

  /**
   * Creates a registry with a separate set of locks.
   *
   * @param client acquires the locks
   * @param registryKey the first part of each lock's name, before a colon; empty for none
   * @param options the options of each lock. The lease time is the time after which a lock expires
   *     without renewal. The wait time is not used, because each call passes a wait time
   */
  public HoldfastLockRegistry(LockClient client, String registryKey, LockOptions options) {
    this.holds = new RegistryHolds(client, options);
    this.prefix = registryKey.isEmpty() ? "" : registryKey + ":";
  }

  /**
   * Returns the lock of a key: the same object for each call, unless the lock has been unused for a
   * long time.
   *
   * @param lockKey the key, whose text is the name of the lock; a text that is not a valid name is
   *     hashed
   */
  @Override
  public DistributedLock obtain(Object lockKey) {
    String key = lockKey.toString();
    synchronized (locks) {
      RegistryLock lock = locks.get(key);
      if (lock == null) {
        lock = new RegistryLock(holds, LockNames.of(prefix + key));
        locks.put(key, lock);
        removeOldest();
      }
      lock.markUsed();
      return lock;
    }
  }

  private void removeOldest() {
    Iterator<RegistryLock> oldest = locks.values().iterator();
    while (locks.size() > MAX_UNUSED_LOCKS && oldest.hasNext()) {
      if (!oldest.next().isInUse()) {
        oldest.remove();
      }
    }
  }

  /**
   * Removes locks that no thread holds and that were last obtained or acquired before the given
   * time.
   */
  @Override
  public void expireUnusedOlderThan(long ageMillis) {
    long ageNanos = TimeUnit.MILLISECONDS.toNanos(ageMillis);
    synchronized (locks) {
      locks.values().removeIf(lock -> !lock.isInUse() && lock.nanosSinceUse() >= ageNanos);
    }
  }

  /**
   * Renews all locks until the unlock, including locks that are acquired for a time of their own.
   * The client does that, so the scheduler is not used.
   */
  @Override
  public void setRenewalTaskScheduler(TaskScheduler renewalTaskScheduler) {
    holds.renewAlways();
  }

  /**
   * Renews a lock now, which the client otherwise does by itself. A lock that was acquired with an
   * explicit time to live gets the lease time, but at least 60 seconds unless the options set a
   * fixed lease.
   *
   * @throws IllegalStateException if this registry does not hold the lock, or has lost the lock
   */
  @Override
  public void renewLock(Object lockKey) {
    ((RegistryLock) obtain(lockKey)).renew(null);
  }

  /**
   * Renews a lock for a new time, which counts from now.
   *
   * @throws IllegalStateException if this registry does not hold the lock, or has lost the lock
   */
  @Override
  public void renewLock(Object lockKey, Duration ttl) {
    ((RegistryLock) obtain(lockKey)).renew(ttl);
  }

  @Override
  public String toString() {
    return "HoldfastLockRegistry[" + prefix + "]";
  }
}
