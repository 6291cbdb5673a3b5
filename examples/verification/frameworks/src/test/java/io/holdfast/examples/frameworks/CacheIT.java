package io.holdfast.examples.frameworks;

import static io.holdfast.examples.documents.TwoInstancesFixture.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.examples.documents.TwoInstancesFixture;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;

/** Computes a value under a lock, for a cache that both instances share. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class CacheIT {

  private static final ConcurrentMapCacheManager CACHES = new ConcurrentMapCacheManager();
  private static final AtomicInteger CHANGES = new AtomicInteger();

  private static TwoInstancesFixture instances;

  /** The total is the number of changes. */
  static class LockedTotals {
    @Autowired Work work;

    @Cacheable("totals")
    @DistributedLock(name = "total", key = "#{#order}")
    public int total(long order) {
      int total = CHANGES.get();
      work.run();
      return total;
    }

    @CacheEvict("totals")
    @DistributedLock(name = "total", key = "#{#order}")
    public void change(long order) {
      CHANGES.incrementAndGet();
    }
  }

  static class Totals {
    @Autowired LockedTotals lockedTotals;

    @Cacheable(cacheNames = "totals", unless = "true")
    public int total(long order) {
      return lockedTotals.total(order);
    }

    @Cacheable(cacheNames = "totals", key = "#order", unless = "true")
    public int totalWithAPause(long order, Runnable afterTheRelease) {
      return totalThen(order, afterTheRelease);
    }

    @Cacheable(cacheNames = "totals", key = "#order")
    public int totalWithoutUnless(long order, Runnable afterTheRelease) {
      return totalThen(order, afterTheRelease);
    }

    private int totalThen(long order, Runnable afterTheRelease) {
      int total = lockedTotals.total(order);
      afterTheRelease.run();
      return total;
    }
  }

  @EnableCaching
  static class Application {
    @Bean
    CacheManager caches() {
      return CACHES;
    }
  }

  @BeforeAll
  static void start() {
    instances = new TwoInstancesFixture(Application.class, LockedTotals.class, Totals.class);
  }

  @AfterAll
  static void stop() {
    instances.close();
  }

  @BeforeEach
  void clear() {
    instances.reset();
    CACHES.getCache("totals").clear();
    CHANGES.set(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BUSY           | LockTimeoutException     | 1 | 1",
        "REDIS_DOWN     | LockUnavailableException | 0 | 0",
        "LOSS_NOTICED   | none                     | 2 | 2",
        "LOSS_UNNOTICED | none                     | 2 | 2",
        "THROWS         | IllegalStateException    | 1 | 1",
        "REPEATED       | none                     | 1 | 1",
        "STOP           | none                     | 1 | 1",
        "CRASH          | none                     | 2 | 2"
      })
  void miss_isComputedTwiceOnlyAfterALossOrACrash(String outcome) {
    instances.assertOutcome(instance -> instance.getBean(Totals.class).total(42), outcome);
  }

  @Test
  void changeAfterTheRelease_isSeenByTheNextCall() {
    totals().totalWithAPause(42, CacheIT::changeElsewhere);

    assertThat(totals().total(42)).isOne();
  }

  @Test
  void changeAfterTheRelease_withoutUnless_isHiddenByTheOldValue() {
    totals().totalWithoutUnless(42, CacheIT::changeElsewhere);

    assertThat(totals().total(42)).isZero();
  }

  @Test
  void changeAfterALoss_isHiddenByTheOldValue() {
    instances.duringNextWork(() -> {
      instances.redis().reset();
      changeElsewhere();
      patiently()
          .pollInSameThread()
          .untilAsserted(() ->
              assertThatThrownBy(LockAssert::assertHeld).isInstanceOf(LeaseLostException.class));
    });
    totals().total(42);

    assertThat(totals().total(42)).isZero();
  }

  @Test
  void hit_needsRedisOnlyWithoutTheCallersAnnotation() {
    instances.second().getBean(Totals.class).total(42);

    instances.assertOutcome(
        instance -> instance.getBean(Totals.class).total(42), "REDIS_DOWN | none | 0 | 0");
    instances.assertOutcome(
        instance -> instance.getBean(LockedTotals.class).total(42),
        "REDIS_DOWN | LockUnavailableException | 0 | 0");
  }

  private static Totals totals() {
    return instances.first().getBean(Totals.class);
  }

  private static void changeElsewhere() {
    LockedTotals other = instances.second().getBean(LockedTotals.class);
    CompletableFuture.runAsync(() -> other.change(42), task -> new Thread(task, "change").start())
        .join();
  }
}
