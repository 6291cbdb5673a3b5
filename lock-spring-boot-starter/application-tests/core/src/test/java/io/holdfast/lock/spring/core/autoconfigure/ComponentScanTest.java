package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.core.Bare;
import io.holdfast.lock.spring.core.LockFixture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurationExcludeFilter;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.FilterType;

/** Applications whose component scan includes the starter. */
class ComponentScanTest extends LockFixture {

  /** A scan of io.holdfast would also find the tests. */
  private static final String PACKAGES =
      "io.holdfast.lock.spring.autoconfigure, io.holdfast.lock.spring.test";

  @ComponentScan(
      basePackages = PACKAGES,
      excludeFilters =
          @ComponentScan.Filter(
              type = FilterType.CUSTOM,
              classes = AutoConfigurationExcludeFilter.class))
  static class LikeSpringBootApplication {}

  @ComponentScan(PACKAGES)
  @ImportAutoConfiguration({LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class})
  static class WithoutFilter {}

  @Test
  void scanOfSpringBoot_locksOnTheConfiguredRedis() {
    withRedisOfBoot(bare(), redis().port())
        .withUserConfiguration(LikeSpringBootApplication.class)
        .withPropertyValues("holdfast.lock.wait-time=0s")
        .withBean(Bare.Worker.class)
        .run(
            context -> {
              Bare.Worker worker = context.getBean(Bare.Worker.class);
              try (Lease held = holdElsewhere("bare:1")) {
                assertThatThrownBy(() -> worker.work("1"))
                    .isInstanceOf(LockTimeoutException.class)
                    .hasMessageContaining(held.lockName());
              }
            });
  }

  @Test
  void scanOfTheAutoConfigurations_failsTheStart() {
    new ApplicationContextRunner()
        .withPropertyValues("holdfast.lock.redis.uri=" + redis().uri())
        .withUserConfiguration(WithoutFilter.class)
        .run(context -> assertRejected(context, "component scan", "scanBasePackages"));
  }
}
