package io.holdfast.lock.spring.core.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.test.AutoConfigureNoOpLocks;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.CompositeCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.Lazy;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.StringUtils;

/**
 * The Redis cache writes in the background by default. No connection factory of these tests is
 * started, so a check that used a cache would fail.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class RedisCacheTest extends LockFixture {

  private static final String WARNING = "sends puts and evictions in the background";

  static class Service {
    @DistributedLock("a")
    public void update() {}
  }

  static class ManagerFactory implements FactoryBean<CacheManager> {
    @Override
    public CacheManager getObject() {
      return redisCache();
    }

    @Override
    public Class<?> getObjectType() {
      return CacheManager.class;
    }
  }

  @AutoConfigureNoOpLocks
  static class NoOpLocks {}

  record CacheUser(CacheManager manager) {}

  static class TenantManager extends ConcurrentMapCacheManager {

    final List<CacheManager> tenants;

    TenantManager(@Lazy List<CacheManager> tenants) {
      this.tenants = Collections.unmodifiableList(tenants);
    }
  }

  private final ApplicationContextRunner locked =
      application().withBean(Service.class).withPropertyValues("holdfast.lock.mistakes=fail");

  private static CacheManager redisCache() {
    return RedisCacheManager.create(new LettuceConnectionFactory("127.0.0.1", redis().port()));
  }

  private static int warnings(CapturedOutput log) {
    return StringUtils.countOccurrencesOf(log.getAll(), WARNING);
  }

  private static void start(ApplicationContextRunner application) {
    application.run(context -> assertThat(context).hasNotFailed());
  }

  static Stream<Supplier<CacheManager>> managers() {
    return Stream.of(
        RedisCacheTest::redisCache,
        () -> new CompositeCacheManager(new ConcurrentMapCacheManager(), redisCache()),
        () -> new TransactionAwareCacheManagerProxy(redisCache()),
        () -> (CacheManager) new ProxyFactory(redisCache()).getProxy());
  }

  @ParameterizedTest
  @MethodSource("managers")
  void redisCache_causesAWarningAndNoFailure(Supplier<CacheManager> manager, CapturedOutput log) {
    start(locked.withBean(CacheManager.class, manager));

    assertThat(warnings(log)).isOne();
  }

  @Test
  void twoManagers_causeOneWarning(CapturedOutput log) {
    start(
        locked
            .withBean("first", CacheManager.class, RedisCacheTest::redisCache)
            .withBean("second", CacheManager.class, RedisCacheTest::redisCache));

    assertThat(warnings(log)).isOne();
  }

  @Test
  void managerOfAFactoryBean_causesAWarning(CapturedOutput log) {
    start(locked.withBean(ManagerFactory.class).withBean(CacheUser.class));

    assertThat(warnings(log)).isOne();
  }

  @Test
  void managerOfAParentContext_causesAWarning(CapturedOutput log) {
    new ApplicationContextRunner()
        .withBean(CacheManager.class, RedisCacheTest::redisCache)
        .run(parent -> start(locked.withParent(parent)));

    assertThat(warnings(log)).isOne();
  }

  @Test
  void lazyManager_isCheckedWhenTheApplicationCreatesIt(CapturedOutput log) {
    locked
        .withBean(
            "lazy", CacheManager.class, RedisCacheTest::redisCache, bean -> bean.setLazyInit(true))
        .run(context -> {
          assertThat(context.getBeanFactory().containsSingleton("lazy")).isFalse();
          assertThat(context.getBean(CacheManager.class).getCacheNames()).isEmpty();
        });

    assertThat(warnings(log)).isOne();
  }

  @Test
  void collectionOfAnApplicationsManager_isNotRead() {
    locked
        .withBean(TenantManager.class)
        .withBean(
            "lazy", CacheManager.class, RedisCacheTest::redisCache, bean -> bean.setLazyInit(true))
        .run(context -> assertThat(context.getBeanFactory().containsSingleton("lazy")).isFalse());
  }

  @Test
  void cachesThatWriteImmediately_causeNoWarning(CapturedOutput log) {
    CompositeCacheManager circular = new CompositeCacheManager();
    circular.setCacheManagers(List.of(new ConcurrentMapCacheManager(), circular));

    start(
        locked
            .withBean("local", CacheManager.class, () -> circular)
            .withBean(
                "jedis",
                CacheManager.class,
                () ->
                    RedisCacheManager.create(
                        new JedisConnectionFactory(
                            new RedisStandaloneConfiguration("127.0.0.1", redis().port())))));

    assertThat(log).doesNotContain(WARNING, "Mistakes");
  }

  @Test
  void applicationWithoutLockedMethods_getsNoWarning(CapturedOutput log) {
    start(application().withBean(CacheManager.class, RedisCacheTest::redisCache));

    assertThat(warnings(log)).isZero();
  }

  @Test
  void acceptedFinding_causesNoWarning(CapturedOutput log) {
    start(
        locked
            .withBean(CacheManager.class, RedisCacheTest::redisCache)
            .withPropertyValues(
                "holdfast.lock.accepted-mistakes=background-cache-writes:RedisCacheManager"));

    assertThat(warnings(log)).isZero();
  }

  @Test
  void noOpLocks_causeNoWarning(CapturedOutput log) {
    start(
        new ApplicationContextRunner()
            .withUserConfiguration(NoOpLocks.class)
            .withBean(Service.class)
            .withBean(CacheManager.class, RedisCacheTest::redisCache));

    assertThat(warnings(log)).isZero();
  }
}
