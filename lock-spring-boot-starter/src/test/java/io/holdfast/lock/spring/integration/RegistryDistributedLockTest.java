package io.holdfast.lock.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/** A lock that is acquired for a time of its own, instead of that of its registry. */
// The tests check what an unlock in a finally block would hide.
@SuppressWarnings("LockNotBeforeTry")
class RegistryDistributedLockTest {

  private static final Duration OWN_TIME = Duration.ofMinutes(10);

  private final InMemoryRedis redis = InMemoryRedis.start();
  private final LockClient client =
      RedisLocks.builder()
          .uri(redis.uri())
          .requestTimeout(Duration.ofSeconds(30))
          .connectTimeout(Duration.ofMinutes(2))
          .connect();
  private final HoldfastLockRegistry registry =
      new HoldfastLockRegistry(
          client, "", LockOptions.builder().fixedLease(Duration.ofSeconds(30)).build());
  private final DistributedLock lock = registry.obtain("job");

  @AfterEach
  void close() {
    client.close();
    redis.close();
  }

  private void assertHeldForItsOwnTime() {
    assertThat(client.admin().localLeases())
        .singleElement()
        .satisfies(lease -> assertThat(lease.validity()).isGreaterThan(OWN_TIME.dividedBy(2)));
  }

  /** A service that was written for {@code RedisLockRegistry}. */
  record Service(LockRegistry<DistributedLock> registry) {}

  @Test
  void registry_isInjectedAsARegistryOfDistributedLocks() {
    try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
      context.registerBean(HoldfastLockRegistry.class, () -> registry);
      context.registerBean(Service.class);
      context.refresh();

      assertThat(context.getBean(Service.class).registry().obtain("job")).isSameAs(lock);
    }
  }

  @Test
  void lock_withATime_isHeldForIt() {
    lock.lock(OWN_TIME);

    assertHeldForItsOwnTime();
    lock.unlock();
  }

  @Test
  void lock_withATime_expiresAlthoughTheRegistryRenewsOtherLocks() throws Exception {
    DistributedLock timed = new HoldfastLockRegistry(client).obtain("job");
    timed.lock(Duration.ofSeconds(3));

    client.lock("job").tryAcquire(Duration.ofMinutes(1)).orElseThrow().release();

    assertThatThrownBy(timed::unlock).isInstanceOf(ConcurrentModificationException.class);
  }

  @Test
  void renewLock_ofALockWithATime_givesItAMinuteAsRedisLockRegistryDoes() {
    HoldfastLockRegistry usual = new HoldfastLockRegistry(client);
    usual.obtain("job").lock(OWN_TIME);

    usual.renewLock("job");

    assertThat(client.admin().inspect("job").remaining())
        .isBetween(Duration.ofSeconds(31), Duration.ofSeconds(60));
  }

  @Test
  void nestedLock_withATime_replacesTheFirstTime() {
    lock.lock(Duration.ofMinutes(1));
    lock.lock(Duration.ofDays(7));

    assertThat(client.admin().inspect("job").remaining()).isGreaterThan(Duration.ofDays(6));
  }

  @Test
  void nestedLock_withoutATime_extendsAShortTimeToThatOfTheRegistry() {
    Lock longer =
        new HoldfastLockRegistry(
                client, "", LockOptions.builder().fixedLease(Duration.ofHours(1)).build())
            .obtain("job");
    ((DistributedLock) longer).lock(OWN_TIME);

    longer.lock();

    assertThat(client.admin().inspect("job").remaining()).isGreaterThan(OWN_TIME);
  }

  @Test
  void nestedLock_withoutATime_keepsALongerTime() {
    lock.lock(OWN_TIME);

    lock.lock();

    assertHeldForItsOwnTime();
  }

  @Test
  void lock_withATimeAndARenewalScheduler_isRenewedInstead() {
    registry.setRenewalTaskScheduler(new SimpleAsyncTaskScheduler());

    lock.lock(OWN_TIME);

    assertThat(client.admin().inspect("job").remaining())
        .isLessThanOrEqualTo(Duration.ofSeconds(30));
  }

  @Test
  void tryLock_withATime_isHeldForIt() throws Exception {
    assertThat(lock.tryLock(Duration.ofSeconds(1), OWN_TIME)).isTrue();

    assertHeldForItsOwnTime();
    lock.unlock();
  }
}
