package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Runs the manual's advice about keys, leaders and options, each with the trap that it avoids. */
@Tag("ci")
class AdviceIT {

  private static final Duration BUSY = Duration.ofMinutes(1);

  record AccountId(long value) {}

  /** Each method returns the name of its lock. */
  static class Keys {

    @DistributedLock(name = "account", key = "#{#key}")
    public String asGiven(Object key) {
      return HeldLock.current().get(0).name();
    }

    @DistributedLock(name = "account", key = "#{#id.value}")
    public String byValue(AccountId id) {
      return HeldLock.current().get(0).name();
    }

    @DistributedLock(name = "account", key = "#{#email.toLowerCase()}")
    public String inLowerCase(String email) {
      return HeldLock.current().get(0).name();
    }
  }

  static class Poller {
    final CompletableFuture<Void> started = new CompletableFuture<>();
    final CompletableFuture<Void> stopped = new CompletableFuture<>();

    void awaitAndHandleNext() throws InterruptedException {
      started.complete(null);
      try {
        new CountDownLatch(1).await();
      } finally {
        stopped.complete(null);
      }
    }
  }

  static class Leadership {
    @Bean
    @Lazy(false)
    LeaderElection.Candidacy polling(LockClient locks, Poller poller) {
      return locks
          .election("poller")
          .lead(term -> {
            while (term.isHeld() && !Thread.currentThread().isInterrupted()) {
              poller.awaitAndHandleNext();
            }
          });
    }
  }

  private final InMemoryRedis redis = InMemoryRedis.start();
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class))
          .withPropertyValues(
              "holdfast.lock.redis.uri=" + redis.uri(),
              "holdfast.lock.mistakes=fail",
              "holdfast.lock.redis.request-timeout=10s",
              "holdfast.lock.redis.connect-timeout=1m");

  @AfterEach
  void stop() {
    redis.close();
  }

  @Test
  void twoSpellings_shareALockOnlyInOneForm() {
    application
        .withBean(Keys.class)
        .run(context -> {
          Keys keys = context.getBean(Keys.class);

          assertThat(keys.asGiven(42L))
              .isNotEqualTo(keys.asGiven(new AccountId(42)))
              .isEqualTo(keys.byValue(new AccountId(42)));
          assertThat(keys.asGiven("ann@example.com"))
              .isNotEqualTo(keys.asGiven("Ann@example.com"))
              .isEqualTo(keys.inLowerCase("Ann@example.com"));
        });
  }

  @Test
  void shutdown_stopsTheLeadersWorkButDoesNotCallOnLost() {
    Poller poller = new Poller();
    CompletableFuture<LeaseLostException> lost = new CompletableFuture<>();

    application
        .withBean(Poller.class, () -> poller)
        .withUserConfiguration(Leadership.class)
        .run(context -> {
          poller.started.join();
          context.getBean(Candidacy.class).term().orElseThrow().onLost(lost::complete);
        });

    assertThat(poller.stopped).succeedsWithin(BUSY);
    assertThat(lost).isNotDone();
  }

  @Test
  void leader_onAQuorum_keepsTheConfiguredLeaseTime() {
    try (InMemoryRedis second = InMemoryRedis.start();
        InMemoryRedis third = InMemoryRedis.start()) {
      leadership()
          .withPropertyValues(
              "holdfast.lock.redis.uri=",
              "holdfast.lock.redlock.nodes="
                  + String.join(",", redis.uri(), second.uri(), third.uri()),
              "holdfast.lock.redlock.delayed-restart=no-node",
              "holdfast.lock.redlock.connect-timeout=1m",
              "holdfast.lock.lease-time=20s")
          .run(context -> {
            assertThat(context.getBean(Poller.class).started).succeedsWithin(BUSY);
            LockOptions fresh = LockOptions.builder().group("election").build();
            assertThat(context.getBean(LockClient.class).election("other", fresh).name())
                .isEqualTo("other");
          });
    }
  }

  @Test
  void leader_withADefaultForRetain_isElected() {
    leadership()
        .withPropertyValues("holdfast.lock.retain=1s")
        .run(context -> assertThat(context.getBean(Poller.class).started).succeedsWithin(BUSY));
  }

  @Test
  void leader_withLazyInitialization_isElected() {
    leadership()
        .withBean(LazyInitializationBeanFactoryPostProcessor.class)
        .run(context -> assertThat(context.getBean(Poller.class).started).succeedsWithin(BUSY));
  }

  @Test
  void leader_whosePollIgnoresInterrupts_endsItsTermWhenItResigns() {
    Poller poller =
        new Poller() {
          @Override
          void awaitAndHandleNext() {
            started.complete(null);
            new CompletableFuture<Boolean>()
                .completeOnTimeout(true, 10, TimeUnit.MILLISECONDS)
                .join();
          }
        };

    application
        .withBean(Poller.class, () -> poller)
        .withUserConfiguration(Leadership.class)
        .run(context -> {
          poller.started.join();
          Candidacy leader = context.getBean(Candidacy.class);
          Lease term = leader.term().orElseThrow();

          leader.resign();

          assertThat(term.ended()).succeedsWithin(BUSY);
        });
  }

  private ApplicationContextRunner leadership() {
    return application.withUserConfiguration(Poller.class, Leadership.class);
  }

  @Test
  void defaultMaxHold_endsATermButNoLeaseWithAMaxHoldOfZero() {
    application
        .withPropertyValues("holdfast.lock.max-hold=1s")
        .run(context -> {
          LockClient locks = context.getBean(LockClient.class);
          CompletableFuture<LeaseLostException> lost = new CompletableFuture<>();
          try (Lease own =
              locks.lock("own", LockOptions.builder().maxHold(Duration.ZERO).build()).acquire()) {
            locks.election("leader").campaign(term -> term.onLost(lost::complete));

            assertThat(lost.join().reason()).isEqualTo(LossReason.MAX_HOLD_REACHED);
            assertThat(own.isHeld()).isTrue();
          }
        });
  }

  @Test
  void changedCapacity_holdsUntilRedisLosesItsData() {
    application.run(context -> {
      LockClient locks = context.getBean(LockClient.class);
      var empty = redis.snapshot();
      locks.semaphore("gpus", 8).changeCapacity(12);
      assertThat(locks.semaphore("gpus", 2).capacity()).isEqualTo(12);

      redis.restore(empty);

      assertThat(locks.semaphore("gpus", 2).capacity()).isEqualTo(2);
    });
  }
}
