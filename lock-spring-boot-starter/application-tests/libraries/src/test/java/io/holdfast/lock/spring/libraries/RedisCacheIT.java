package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.testing.RealRedis;
import io.lettuce.core.resource.DefaultEventLoopGroupProvider;
import io.lettuce.core.resource.EventLoopGroupProvider;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.boot.data.redis.autoconfigure.ClientResourcesBuilderCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.serializer.GenericToStringSerializer;
import org.springframework.data.redis.serializer.RedisSerializationContext.SerializationPair;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Spring Boot's Redis cache writes immediately. The cache has a real server of its own. */
@DisplayName("Redis cache [real]")
@Tag("ci")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@ExtendWith(OutputCaptureExtension.class)
class RedisCacheIT extends LockFixture {

  private static final String WARNING = "bean 'cacheManager' sends puts and evictions";
  private static final int THREADS = 4;
  private static final int CALLS = 250;

  @EnableCaching
  static class Application {}

  static class OwnWriter {
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    RedisCacheManagerBuilderCustomizer ownWriter(RedisConnectionFactory connections) {
      return cache -> cache.cacheWriter(RedisCacheWriter.nonLockingRedisCacheWriter(connections));
    }
  }

  static class OwnFormat {
    @Bean
    RedisCacheManagerBuilderCustomizer ownFormat() {
      return cache ->
          cache.cacheDefaults(
              cache
                  .cacheDefaults()
                  .entryTtl(Duration.ofHours(1))
                  .serializeValuesWith(
                      SerializationPair.fromSerializer(
                          new GenericToStringSerializer<>(Integer.class))));
    }
  }

  static class Counter {

    private final AtomicInteger stored = new AtomicInteger();
    private final CacheManager caches;

    Counter(CacheManager caches) {
      this.caches = caches;
    }

    public int stored() {
      return stored.get();
    }

    @DistributedLock("counter")
    @CachePut(cacheNames = "counter", key = "'value'")
    public int put() {
      stored.set(read() + 1);
      return stored.get();
    }

    @DistributedLock("counter")
    @CacheEvict(cacheNames = "counter", key = "'value'")
    public void evict() {
      stored.set(read() + 1);
    }

    @DistributedLock(name = "total", key = "#{#order}")
    @Cacheable("totals")
    public int total(int order) {
      return stored.incrementAndGet();
    }

    @DistributedLock("counter")
    @CachePut(cacheNames = "counter", key = "'value'")
    public int set(int value) {
      return value;
    }

    private int read() {
      return caches.getCache("counter").get("value", stored::get);
    }
  }

  private final RealRedis server = RealRedis.start();

  private final ApplicationContextRunner byDefault =
      withRedisOfBoot(application(), server.port())
          .withConfiguration(AutoConfigurations.of(CacheAutoConfiguration.class))
          .withUserConfiguration(Application.class, Counter.class)
          .withPropertyValues("spring.cache.type=redis", "holdfast.lock.mistakes=fail");

  @AfterEach
  void stopCacheServer() {
    server.close();
  }

  private static Counter counter(ApplicationContext context) {
    return context.getBean(Counter.class);
  }

  private static void onAllThreads(IntConsumer call) {
    Runnable calls = () -> IntStream.range(0, CALLS).forEach(call);
    IntStream.range(0, THREADS)
        .mapToObj(i -> CompletableFuture.runAsync(calls, task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void ownWriter_isKept_andReleasesTheLockBeforeThePutArrives(CapturedOutput log) {
    byDefault
        .withUserConfiguration(OwnWriter.class)
        .run(context -> {
          counter(context).set(1); // Connects.
          server.stop();
          try {
            counter(context).set(2);

            assertThat(isFree("counter")).isTrue();
          } finally {
            server.resume();
          }
        });

    assertThat(log.getAll())
        .containsOnlyOnce(WARNING)
        .contains("Use Spring Boot's cache manager", "only caches of methods that block");
  }

  @Test
  void byDefault_putLosesNoUpdate(CapturedOutput log) {
    byDefault.run(context -> {
      onAllThreads(i -> counter(context).put());

      assertThat(counter(context).stored()).isEqualTo(THREADS * CALLS);
    });

    assertThat(log).doesNotContain(WARNING);
  }

  /** The statistics make Spring Data Redis copy the writer. */
  @Test
  void byDefault_evictionLosesNoUpdate(CapturedOutput log) {
    byDefault
        .withPropertyValues("spring.cache.redis.enable-statistics=true")
        .run(context -> {
          onAllThreads(i -> counter(context).evict());

          assertThat(counter(context).stored()).isEqualTo(THREADS * CALLS);
        });

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void byDefault_eachValueIsComputedOnce() {
    byDefault.run(context -> {
      onAllThreads(order -> counter(context).total(order));

      assertThat(counter(context).stored()).isEqualTo(CALLS);
    });
  }

  @Test
  void ownSerializerAndTimeToLive_areKept(CapturedOutput log) {
    byDefault
        .withUserConfiguration(OwnFormat.class)
        .run(context -> {
          counter(context).set(7);

          StringRedisTemplate redis = context.getBean(StringRedisTemplate.class);
          assertThat(redis.opsForValue().get("counter::value")).isEqualTo("7");
          assertThat(redis.getExpire("counter::value")).isBetween(1L, 3_600L);
        });
    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void ownManager_withTheAdvisedWriter_causesNoWarning(CapturedOutput log) {
    byDefault
        .withUserConfiguration(FrameworksCode.Caching.class)
        .run(context ->
            assertThat(context).doesNotHaveBean(RedisCacheManagerBuilderCustomizer.class));

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void applicationWithoutLockedMethods_stillWritesInTheBackground() {
    withRedisOfBoot(application(), server.port())
        .withConfiguration(AutoConfigurations.of(CacheAutoConfiguration.class))
        .withUserConfiguration(Application.class)
        .withPropertyValues("spring.cache.type=redis")
        .run(context ->
            assertThat(context.getBean(CacheManager.class))
                .extracting("cacheWriter.asynchronousWrites")
                .isEqualTo(true));
  }

  static class Prices {
    @Cacheable("prices")
    public Mono<String> price(int id) {
      return Mono.just("price " + id);
    }
  }

  /**
   * Spring puts the value on the thread that has received the miss, and would receive the reply.
   */
  @Test
  void reactiveMiss_doesNotBlockTheEventLoop_andCausesOneWarning(CapturedOutput log) {
    EventLoopGroupProvider oneThread = new DefaultEventLoopGroupProvider(1);
    byDefault
        .withUserConfiguration(Prices.class)
        .withBean(
            ClientResourcesBuilderCustomizer.class,
            () -> resources -> resources.eventLoopGroupProvider(oneThread))
        .withPropertyValues("spring.cache.redis.enable-statistics=true")
        .run(context -> {
          StringRedisTemplate redis = context.getBean(StringRedisTemplate.class);
          Prices prices = context.getBean(Prices.class);

          assertThat(Flux.range(0, 100).flatMap(prices::price).count().toFuture())
              .succeedsWithin(Duration.ofSeconds(20));

          await().until(() -> redis.hasKey("prices::99"));
        });

    assertThat(log.getAll()).containsOnlyOnce("background-cache-writes:RedisCacheManager");
  }
}
