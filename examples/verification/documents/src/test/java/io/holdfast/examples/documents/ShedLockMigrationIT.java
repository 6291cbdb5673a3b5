package io.holdfast.examples.documents;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.server.embedded.InMemoryRedis;
import io.micrometer.core.instrument.search.MeterNotFoundException;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Tests the statements of docs/migration/shedlock.md, with both libraries in one application. */
@Timeout(value = 10, unit = MINUTES) // Applications start, perhaps on a busy machine.
@Tag("ci")
class ShedLockMigrationIT {

  @SpringBootConfiguration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableSchedulerLock(defaultLockAtMostFor = "10m")
  static class Application {

    private final AtomicReference<Shop> shop = new AtomicReference<>((order, token) -> {});

    @Bean
    LettuceConnectionFactory connections(@Value("${port}") int port) {
      return new LettuceConnectionFactory("127.0.0.1", port);
    }

    @Bean
    LockProvider lockProvider(LettuceConnectionFactory connections) {
      return new RedisLockProvider(connections);
    }

    @Bean
    AtomicReference<Shop> shop() {
      return shop;
    }

    @Bean
    ShedLockCode.Before before() {
      return new ShedLockCode.Before((order, token) -> shop.get().ship(order, token));
    }

    @Bean
    ShedLockCode.During during() {
      return new ShedLockCode.During((order, token) -> shop.get().ship(order, token));
    }
  }

  /** Replaces the job of the rollout, which has the same name. */
  static class PortedJob {

    @Bean("during")
    ShedLockCode.After after(AtomicReference<Shop> shop) {
      return new ShedLockCode.After((order, token) -> shop.get().ship(order, token));
    }
  }

  /** A job with both annotations, whose old lock a crashed instance has left behind. */
  @EnableScheduling
  static class BlockedJob {

    private final AtomicInteger runs = new AtomicInteger();

    BlockedJob(LockProvider old) {
      old.lock(new LockConfiguration(Instant.now(), "blocked", Duration.ofHours(1), Duration.ZERO))
          .orElseThrow();
    }

    @Scheduled(fixedRateString = "PT1H")
    @SchedulerLock(name = "blocked")
    @DistributedJob("blocked")
    public void run() {
      runs.incrementAndGet();
    }

    public int runs() {
      return runs.get();
    }
  }

  @Test
  void transition_countsACallThatShedLockSkipsAsASuccess() {
    try (InMemoryRedis redis = InMemoryRedis.start();
        ConfigurableApplicationContext application =
            start(redis, BlockedJob.class, SimpleMeterRegistry.class)) {
      RequiredSearch successes =
          application
              .getBean(SimpleMeterRegistry.class)
              .get("holdfast.job.runs")
              .tags("name", "blocked", "result", "succeeded");

      Awaitility.await()
          .atMost(1, MINUTES)
          .ignoreException(MeterNotFoundException.class)
          .until(() -> successes.functionCounter().count() == 1);

      assertThat(application.getBean(BlockedJob.class).runs()).isZero();
    }
  }

  @Test
  void transition_excludesOldAndNewCode() throws Exception {
    try (InMemoryRedis redis = InMemoryRedis.start();
        OtherThread other = new OtherThread();
        ConfigurableApplicationContext application = start(redis)) {
      AtomicInteger shipped = new AtomicInteger();
      shopOf(application)
          .set((order, token) -> {
            if (shipped.incrementAndGet() == 1) {
              ShedLockCode.assertLockedTwice();
              runElsewhere(other, application);
            }
          });
      application.getBean(ShedLockCode.During.class).report();
      assertThat(shipped).hasValue(1);
    }
  }

  /** One task has the old annotation, the other one the new. */
  @Test
  void oldAnnotationOnHoldfast_excludesTheNewOne() throws Exception {
    try (InMemoryRedis redis = InMemoryRedis.start();
        LockClient locks = connect(redis)) {
      LockProvider provider = new ShedLockCode.Provider().lockProvider(locks);
      LockConfiguration task =
          new LockConfiguration(
              Instant.now(), "report", Duration.ofMinutes(30), Duration.ofMinutes(10));

      provider.lock(task).orElseThrow().unlock();

      assertThat(locks.lock("report").tryAcquire()).isEmpty();
    }
  }

  @Test
  void replacedAnnotation_whileTheJobRuns_excludesTheOldOneOnHoldfast() {
    try (InMemoryRedis redis = InMemoryRedis.start();
        ConfigurableApplicationContext application = start(redis, PortedJob.class);
        LockClient locks = connect(redis)) {
      LockProvider provider = new ShedLockCode.Provider().lockProvider(locks);
      LockConfiguration task =
          new LockConfiguration(Instant.now(), "report", Duration.ofMinutes(30), Duration.ZERO);
      List<Boolean> acquired = new CopyOnWriteArrayList<>();
      shopOf(application).set((order, token) -> acquired.add(provider.lock(task).isPresent()));

      application.getBean(ShedLockCode.After.class).report();

      assertThat(acquired).containsExactly(false);
    }
  }

  /** Its shortest time is 30 s. */
  @Test
  void renewingProvider_locks() {
    try (InMemoryRedis redis = InMemoryRedis.start();
        LockClient locks = connect(redis)) {
      LockProvider provider = new ShedLockCode.RenewingProvider().lockProvider(locks);
      LockConfiguration task =
          new LockConfiguration(Instant.now(), "report", Duration.ofMinutes(30), Duration.ZERO);

      SimpleLock lock = provider.lock(task).orElseThrow();

      assertThat(provider.lock(task)).isEmpty();
      lock.unlock();
    }
  }

  /** Connects a client that waits for a server on a busy machine. */
  private static LockClient connect(InMemoryRedis redis) {
    return RedisLocks.builder()
        .uri(redis.uri())
        .requestTimeout(Duration.ofSeconds(30))
        .connectTimeout(Duration.ofMinutes(2))
        .connect();
  }

  private static ConfigurableApplicationContext start(InMemoryRedis redis, Class<?>... beans) {
    return new SpringApplicationBuilder(Application.class)
        .sources(beans)
        .web(WebApplicationType.NONE)
        .properties(Map.of("port", redis.port()))
        .properties(
            "spring.main.allow-bean-definition-overriding=true",
            "holdfast.lock.mistakes=fail",
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m")
        .run();
  }

  @SuppressWarnings("unchecked") // There is one such bean.
  private static AtomicReference<Shop> shopOf(ConfigurableApplicationContext application) {
    return application.getBean(AtomicReference.class);
  }

  /** Neither the old code nor the new one gets its lock. */
  private static void runElsewhere(OtherThread other, ConfigurableApplicationContext application) {
    try {
      other.call(() -> {
        application.getBean(ShedLockCode.Before.class).report();
        assertThat(application.getBean(LockClient.class).lock("report").tryAcquire()).isEmpty();
        return "done";
      });
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** ShedLock has no call that waits, so only a direct call of a ported job does. */
  @Nested
  class Rollout {

    private static InMemoryRedis redis;
    private static ConfigurableApplicationContext application;

    private final List<String> runs = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void open() {
      redis = InMemoryRedis.start();
      application =
          start(
              redis,
              ShedLockCode.OldCalls.class,
              ShedLockCode.BothCalls.class,
              ShedLockCode.NewCalls.class);
    }

    @AfterAll
    static void close() {
      application.close();
      redis.close();
    }

    @AfterEach
    void expire() {
      redis.advance(Duration.ofMinutes(6));
    }

    private static ShedLockCode.Calls calls(RolloutContract.Version version) {
      return switch (version) {
        case OLD -> application.getBean(ShedLockCode.OldCalls.class);
        case BOTH -> application.getBean(ShedLockCode.BothCalls.class);
        case NEW -> application.getBean(ShedLockCode.NewCalls.class);
      };
    }

    @Test
    void directCallOfAJob_waitsForTheNewLock() throws Exception {
      shopOf(application).set((order, token) -> runs.add("waiter"));
      LockClient locks = application.getBean(LockClient.class);
      Lease holder = locks.lock("report").acquire();
      CompletableFuture<Void> waiter =
          RolloutContract.start(application.getBean(ShedLockCode.During.class)::report);
      Awaitility.await()
          .atMost(1, MINUTES)
          .until(() -> locks.admin().inspect("report").waiters().size() == 1);

      runs.add("holder");
      holder.close();
      waiter.join();

      assertThat(runs).containsExactly("holder", "waiter");
    }

    @ParameterizedTest
    @RolloutContract.SideBySide
    void codeThatTriesOnce_refusesDuplicates_whileTheHolderRuns(
        RolloutContract.Version holder, RolloutContract.Version other) {
      Runnable duplicate = () -> calls(other).triesOnce(() -> runs.add("duplicate"));

      calls(holder)
          .triesOnce(() -> {
            RolloutContract.start(duplicate).join();
            runs.add("holder");
          });
      calls(other).triesOnce(() -> runs.add("later"));

      assertThat(runs).containsExactly("holder", "later");
    }

    @ParameterizedTest
    @RolloutContract.SideBySide
    void codeThatLeavesItsLock_refusesRepeats_untilItExpires(
        RolloutContract.Version first, RolloutContract.Version other) {
      calls(first).leavesItsLock(() -> runs.add("first"));
      calls(other).leavesItsLock(() -> runs.add("repeat"));
      expire();
      calls(other).leavesItsLock(() -> runs.add("later"));

      assertThat(runs).containsExactly("first", "later");
    }
  }
}
