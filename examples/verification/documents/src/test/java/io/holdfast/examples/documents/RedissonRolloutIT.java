package io.holdfast.examples.documents;

import io.holdfast.examples.documents.GuideCode.Bank;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockException;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.context.ApplicationContext;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;

/** Takes the code of docs/migration/rollout.md, which holds two locks, through their failures. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class RedissonRolloutIT {

  private static TwoInstancesFixture instances;
  private static RedissonClient redisson;

  @EnableResilientMethods
  static class Retries {}

  static class Caller {
    @Retryable(
        delay = 1,
        excludes = {LockException.class, StaleFencingTokenException.class})
    public void asInTheGuide(ApplicationContext instance) {
      deposit(instance);
    }

    @Retryable(
        delay = 1,
        excludes = {
          LockException.class,
          StaleFencingTokenException.class,
          IllegalMonitorStateException.class
        })
    public void asAdvised(ApplicationContext instance) {
      deposit(instance);
    }
  }

  @BeforeAll
  static void start() {
    instances = new TwoInstancesFixture(Bank.class, Retries.class, Caller.class);
    Config config = new Config();
    config.setLockWatchdogTimeout(Duration.ofHours(1).toMillis());
    config
        .useSingleServer()
        .setAddress(instances.redis().uri())
        .setTimeout(60_000)
        .setConnectTimeout(60_000)
        .setConnectionMinimumIdleSize(1);
    redisson = Redisson.create(config);
  }

  @AfterAll
  static void stop() {
    redisson.shutdown();
    instances.close();
  }

  private static RedissonCode.Rollout rollout(ApplicationContext instance) {
    return new RedissonCode.Rollout(redisson, instance.getBean(LockClient.class));
  }

  private static void deposit(ApplicationContext instance) {
    rollout(instance).triesOnce("old", () -> instance.getBean(Bank.class).deposit(42));
  }

  @Test
  void bothLocks_afterALoss_throwTheOldLocksExceptionWhetherOrNotTheWorkIsCommitted() {
    instances.assertOutcomes(
        RedissonRolloutIT::deposit,
        """
        event          | exception                    | runs | commits
        BUSY           | none                         | 1    | 1
        LOSS_NOTICED   | IllegalMonitorStateException | 2    | 1
        LOSS_UNNOTICED | IllegalMonitorStateException | 2    | 2
        THROWS         | IllegalStateException        | 1    | 0
        REPEATED       | none                         | 2    | 2
        STOP           | none                         | 1    | 1
        CRASH          | none                         | 2    | 1
        """);
  }

  @Test
  void retries_thatExcludeTheOldLocksException_repeatNothing() {
    instances.assertOutcome(
        instance -> instance.getBean(Caller.class).asAdvised(instance),
        "LOSS_UNNOTICED | IllegalMonitorStateException | 2 | 2");
  }

  @Test
  void retries_withOnlyTheGuidesExclusions_repeatCommittedWork() {
    instances.assertOutcome(
        instance -> instance.getBean(Caller.class).asInTheGuide(instance),
        "LOSS_UNNOTICED | none | 3 | 3");
  }

  @Test
  void locksThatAreLeftToExpire_letARepetitionThroughOnlyAfterALoss() {
    instances.assertOutcomes(
        instance -> {
          if (rollout(instance).isFirstWithBothLocks("old", Duration.ofHours(1))) {
            instance.getBean(Work.class).run();
          }
        },
        """
        event          | exception | runs | commits
        BUSY           | none      | 1    | 1
        LOSS_UNNOTICED | none      | 2    | 2
        REPEATED       | none      | 1    | 1
        STOP           | none      | 1    | 1
        CRASH          | none      | 2    | 2
        """);
  }
}
