package io.holdfast.lock.spring.redisson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.spring.starter.RedissonAutoConfigurationCustomizer;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;

/** Locks go to the Redis of {@code spring.data.redis.*}, with a warning if Redisson does not. */
@ExtendWith(OutputCaptureExtension.class)
class RedissonStarterTest {

  private static final int TIMEOUT_MILLIS = 60_000;
  private static final String WARNING = "but the RedissonClient uses";

  @AutoClose private final InMemoryRedis named = InMemoryRedis.start();
  @AutoClose private final InMemoryRedis other = InMemoryRedis.start();

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {}

  private ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withUserConfiguration(Application.class)
        .withPropertyValues(
            "spring.data.redis.host=localhost",
            "spring.data.redis.port=" + named.port(),
            "spring.data.redis.timeout=1m",
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m");
  }

  private ApplicationContextRunner withOwnClientOf(String uri) {
    Config config = new Config();
    config
        .useSingleServer()
        .setAddress(uri)
        .setTimeout(TIMEOUT_MILLIS)
        .setConnectTimeout(TIMEOUT_MILLIS);
    return application()
        .withBean(
            RedissonClient.class,
            () -> Redisson.create(config),
            bean -> bean.setDestroyMethodName("shutdown"));
  }

  private static void assertLocksAtRedisson(AssertableApplicationContext context)
      throws InterruptedException {
    try (Lease lease = context.getBean(LockClient.class).lock("job").acquire()) {
      assertThat(context.getBean(RedissonClient.class).getKeys().countExists("holdfast:{job}"))
          .isOne();
      assertThat(lease.isHeld()).isTrue();
    }
  }

  private void assertLocksAtTheNamedRedis(AssertableApplicationContext context)
      throws InterruptedException {
    try (Lease lease = context.getBean(LockClient.class).lock("job").acquire();
        LockClient rival =
            RedisLocks.builder()
                .uri(named.uri())
                .requestTimeout(Duration.ofSeconds(30))
                .connect()) {
      assertThat(rival.lock(lease.lockName()).tryAcquire()).isEmpty();
    }
  }

  private void assertNamesBothAddresses(CapturedOutput log, int portOfRedisson) {
    assertThat(log.getAll().lines().filter(line -> line.contains(WARNING)))
        .singleElement()
        .asString()
        .contains(
            "localhost:" + named.port(), "127.0.0.1:" + portOfRedisson, "holdfast.lock.redis.uri");
  }

  @Test
  void clientOfTheStarter_sharesItsRedis(CapturedOutput log) {
    application().run(RedissonStarterTest::assertLocksAtRedisson);

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void ownClient_ofTheNamedRedis_sharesIt(CapturedOutput log) {
    withOwnClientOf(named.uri()).run(RedissonStarterTest::assertLocksAtRedisson);

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void ownClient_ofAnotherRedis_causesAWarning(CapturedOutput log) {
    withOwnClientOf(other.uri()).run(this::assertLocksAtTheNamedRedis);

    assertNamesBothAddresses(log, other.port());
  }

  @Test
  void ownClient_withASecondAddressOfTheRedis_causesAWarning(CapturedOutput log) {
    try (FaultyRedis proxy = FaultyRedis.inFrontOf(named)) {
      withOwnClientOf(proxy.uri()).run(RedissonStarterTest::assertLocksAtRedisson);

      assertNamesBothAddresses(log, proxy.port());
    }
  }

  @Test
  void customizer_thatNamesAnotherRedis_causesAWarning(CapturedOutput log) {
    application()
        .withBean(
            RedissonAutoConfigurationCustomizer.class,
            () -> config -> config.useSingleServer().setAddress(other.uri()))
        .run(this::assertLocksAtTheNamedRedis);

    assertNamesBothAddresses(log, other.port());
  }

  @Test
  void mockedClient_isIgnored(CapturedOutput log) {
    application()
        .withBean(RedissonClient.class, () -> mock(RedissonClient.class))
        .run(this::assertLocksAtTheNamedRedis);

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void ownClient_ofAnotherRedis_isAcceptedWithTheProperty(CapturedOutput log) {
    withOwnClientOf(other.uri())
        .withPropertyValues("holdfast.lock.redis.uri=" + other.uri())
        .run(RedissonStarterTest::assertLocksAtRedisson);

    assertThat(log).doesNotContain(WARNING);
  }
}
