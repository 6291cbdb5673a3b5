package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.integration.HoldfastLockRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Tests the statements of docs/migration/spring-integration.md, with both libraries on one Redis.
 */
@Tag("ci")
class SpringIntegrationMigrationIT extends MigrationFixture {

  private static RedisLockRegistry registry;

  @BeforeAll
  static void open() {
    registry = new RedisLockRegistry(connections, "orders");
  }

  @AfterAll
  static void close() {
    registry.destroy();
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // The locks are left to expire.
  void nestedLock_withoutATime_extendsAShorterTime_inBothRegistries() {
    DistributedLock old = registry.obtain("nested");
    DistributedLock now = new HoldfastLockRegistry(locks).obtain("nested");
    for (DistributedLock lock : List.of(old, now)) {
      lock.lock(Duration.ofSeconds(30));
      lock.lock();
    }

    assertThat(new StringRedisTemplate(connections).getExpire("orders:nested")).isGreaterThan(30);
    assertThat(locks.admin().inspect("nested").remaining()).isGreaterThan(Duration.ofSeconds(30));
  }

  @Test
  void oldAndNewCode_doNotExcludeEachOther() throws Exception {
    Lock old = registry.obtain("order:42");
    Lock now = locks.lock("order:42").asLock();
    new SpringIntegrationCode(registry, locks, (order, token) -> assertThat(isFree(now)).isTrue())
        .before();
    new SpringIntegrationCode(registry, locks, (order, token) -> assertThat(isFree(old)).isTrue())
        .after();
  }

  @Test
  void registryOverHoldfast_locksForThreads() {
    LockRegistry<?> ours = new SpringIntegrationCode.Configuration().lockRegistry(locks);
    new SpringIntegrationCode(
            ours, locks, (order, token) -> assertThat(isFree(ours.obtain("order:42"))).isFalse())
        .before();
  }

  @Test
  void registryWithTheSameKeys_excludesHoldfast() throws Exception {
    RedisLockRegistry shared = new RedisLockRegistry(connections, "holdfast");
    try (Lease lease = locks.lock("order:42").acquire()) {
      assertThat(isFree(shared.obtain("{order:42}"))).isFalse();
      assertThat(lease.isHeld()).isTrue();
    }
    assertThat(isFree(shared.obtain("{order:42}"))).isTrue();
    shared.destroy();
  }

  // ---- the table

  @Test
  void callsOfTheRegistry_work() throws Exception {
    String key = "table";
    Lock lock = registry.obtain(key);
    assertThat(lock.tryLock()).isTrue();
    registry.renewLock(key);
    lock.unlock();
    AtomicInteger runs = new AtomicInteger();
    Shop shop = (order, token) -> runs.incrementAndGet();
    registry.executeLocked(key, () -> shop.ship(key));
    registry.executeLocked(key, Duration.ofSeconds(5), () -> shop.ship(key));
    registry.expireUnusedOlderThan(60_000);
    assertThat(runs).hasValue(2);
  }

  @Test
  void callsOfHoldfast_work() throws Exception {
    String key = "table";
    Lock lock = locks.lock(key).asReentrantLock();
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
    assertThat(locks.election("scheduler").leader()).isEmpty();
  }

  @Test
  void reentrantView_nestsLikeExecuteLocked() throws Exception {
    AtomicInteger runs = new AtomicInteger();
    Runnable work = runs::incrementAndGet;

    registry.executeLocked("nesting", () -> registry.executeLocked("nesting", () -> work.run()));
    withTheView("nesting", () -> withTheView("nesting", work));

    assertThat(runs).hasValue(2);
    assertThat(isFree(locks.reentrantLock("nesting"))).isTrue();
  }

  private static void withTheView(String key, Runnable work) {
    Lock lock = locks.lock(key).asReentrantLock();
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  @Test
  void registryWithItsOwnKey_excludesOnlyNamesThatBeginWithThatKey() {
    String name = "order:42";
    LockRegistry<?> ours = new SpringIntegrationCode.Configuration().lockRegistry(locks);
    Shop firstDeployment =
        (order, token) -> {
          assertThat(isFree(locks.reentrantLock("orders:" + name))).isFalse();
          assertThat(isFree(locks.reentrantLock(name))).isTrue();
        };

    new SpringIntegrationCode(ours, locks, firstDeployment).before();
  }

  @Nested
  class Rollout extends RolloutOnRedis {

    private final List<RedisLockRegistry> instances = new CopyOnWriteArrayList<>();

    @AfterEach
    void destroy() {
      instances.forEach(RedisLockRegistry::destroy);
    }

    @Override
    Recipe recipe() {
      // A registry also locks within its process, so each call gets that of another instance.
      RedisLockRegistry instance = new RedisLockRegistry(connections, "orders", TIME);
      instances.add(instance);
      return new SpringIntegrationCode.Rollout(instance, locks);
    }
  }
}
