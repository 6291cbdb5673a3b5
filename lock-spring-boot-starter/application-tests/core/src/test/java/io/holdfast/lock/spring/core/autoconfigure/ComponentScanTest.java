package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.core.Bare;
import io.holdfast.lock.spring.core.LockFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurationExcludeFilter;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.FilterType;

/** Applications whose component scan includes the starter. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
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

  /** Has the effect of a scan that finds the classes in another order. */
  @ComponentScan(
      basePackages = PACKAGES,
      excludeFilters =
          @ComponentScan.Filter(type = FilterType.REGEX, pattern = ".*ComponentScanConfiguration"))
  @ImportAutoConfiguration({LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class})
  static class ClientAfterAnnotations {}

  @Test
  void scanOfSpringBoot_locksOnTheConfiguredRedis(CapturedOutput log) {
    assertLocks(
        withRedisOfBoot(bare(), redis().port())
            .withUserConfiguration(LikeSpringBootApplication.class));

    assertThat(log).doesNotContain("component scan");
  }

  @Test
  void scanOfTheAutoConfigurations_locksWithAWarning(CapturedOutput log) {
    assertLocks(scanning(WithoutFilter.class));

    assertThat(log).containsOnlyOnce("component scan");
  }

  @Test
  void scanThatSkipsTheAnnotations_failsTheStart() {
    scanning(ClientAfterAnnotations.class)
        .run(context -> assertRejected(context, "component scan", "scanBasePackages"));
  }

  @Test
  void scanThatFindsNoRedis_failsTheStart() {
    new ApplicationContextRunner()
        .withUserConfiguration(WithoutFilter.class)
        .run(context -> assertRejected(context, "component scan", "scanBasePackages"));
  }

  @Test
  void scan_withAnnotationsSwitchedOff_starts() {
    scanning(WithoutFilter.class)
        .withPropertyValues("holdfast.lock.annotation.enabled=false")
        .run(context -> assertThat(context).hasNotFailed());
  }

  private ApplicationContextRunner scanning(Class<?> configuration) {
    return new ApplicationContextRunner()
        .withPropertyValues(longTimeouts())
        .withPropertyValues("holdfast.lock.redis.uri=" + redis().uri())
        .withUserConfiguration(configuration);
  }

  private void assertLocks(ApplicationContextRunner application) {
    application
        .withPropertyValues("holdfast.lock.wait-time=0s")
        .withBean(Bare.Worker.class)
        .run(context -> {
          Bare.Worker worker = context.getBean(Bare.Worker.class);
          try (Lease held = holdElsewhere("bare:1")) {
            assertThatThrownBy(() -> worker.work("1"))
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContaining(held.lockName());
          }
        });
  }
}
