package io.holdfast.examples.documents;

import io.holdfast.examples.documents.ShedLockCode.BothCalls;
import io.holdfast.examples.documents.ShedLockCode.Calls;
import io.holdfast.examples.documents.ShedLockCode.OldCalls;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.spring.integration.IntegrationLockAutoConfiguration;
import io.holdfast.lock.spring.shedlock.ShedLockAutoConfiguration;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.support.locks.LockRegistry;

/** Takes code that keeps the API of its former lock through an orderly stop and a crash. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class MigratedCodeIT {

  /** The work has no transaction, so the write before a crash stays. */
  private static final String REPEATED_ONLY_AFTER_A_CRASH =
      """
      event | exception | runs | commits
      STOP  | none      | 1    | 1
      CRASH | none      | 2    | 2
      """;

  @EnableSchedulerLock(defaultLockAtMostFor = "10m")
  @ImportAutoConfiguration(ShedLockAutoConfiguration.class)
  static class NewProvider {}

  @EnableSchedulerLock(defaultLockAtMostFor = "10m", proxyTargetClass = true)
  static class OldProvider {
    @Bean
    LettuceConnectionFactory connections(@Value("${holdfast.lock.redis.uri}") URI uri) {
      return new LettuceConnectionFactory(uri.getHost(), uri.getPort());
    }

    @Bean
    LockProvider lockProvider(LettuceConnectionFactory connections) {
      return new RedisLockProvider(connections);
    }
  }

  @ImportAutoConfiguration(IntegrationLockAutoConfiguration.class)
  static class NewRegistry {}

  static class OwnAnnotation {
    @OwnLockCode.RedisLock(name = "order")
    public void ship(Runnable work) {
      work.run();
    }
  }

  @Test
  void schedulerLock_withHoldfastsProvider_runsAgainOnlyAfterACrash() {
    try (var instances = new TwoInstancesFixture(NewProvider.class, OldCalls.class)) {
      instances.assertOutcomes(
          instance -> instance.getBean(Calls.class).triesOnce(work(instance)),
          REPEATED_ONLY_AFTER_A_CRASH);
    }
  }

  @Test
  void bothAnnotations_withShedLocksProvider_runAgainOnlyAfterACrash() {
    try (var instances = new TwoInstancesFixture(OldProvider.class, BothCalls.class)) {
      instances.assertOutcomes(
          instance -> instance.getBean(Calls.class).leavesItsLock(work(instance)),
          REPEATED_ONLY_AFTER_A_CRASH);
    }
  }

  @Test
  void lockRegistry_runsAgainOnlyAfterACrash() {
    try (var instances = new TwoInstancesFixture(NewRegistry.class)) {
      instances.assertOutcomes(
          instance -> {
            LockRegistry<?> registry = instance.getBean(LockRegistry.class);
            registry.executeLocked("order:42", Duration.ZERO, () -> work(instance).run());
          },
          REPEATED_ONLY_AFTER_A_CRASH);
    }
  }

  @Test
  void ownAnnotation_runsAgainOnlyAfterACrash() {
    try (var instances = new TwoInstancesFixture(OwnAnnotation.class)) {
      instances.assertOutcomes(
          instance -> instance.getBean(OwnAnnotation.class).ship(work(instance)),
          REPEATED_ONLY_AFTER_A_CRASH);
    }
  }

  private static Work work(ApplicationContext instance) {
    return instance.getBean(Work.class);
  }
}
