package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.shedlock.HoldfastLockProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Annotated methods inherit the default options of an application's own client. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class OwnClientOptionsTest extends LockFixture {

  private static final Duration TWO_HOURS = Duration.ofHours(2);

  static class Orders {
    private final LockClient client;

    Orders(LockClient client) {
      this.client = client;
    }

    @DistributedLock("order")
    public Duration validity() {
      return remaining();
    }

    @DistributedLock(name = "order", leaseTime = "5h")
    public Duration validityWithOwnLeaseTime() {
      return remaining();
    }

    @DistributedLock(name = "order", maxHold = "0")
    public Duration validityWithoutMaxHold() {
      return remaining();
    }

    @DistributedLock("lost")
    public CompletableFuture<Void> finish(CompletableFuture<Void> work) {
      return work;
    }

    private Duration remaining() {
      return client.admin().localLeases().get(0).validity();
    }
  }

  /** Returns an application without the properties that set options. */
  private static ApplicationContextRunner withOwnClient(LockOptions.Builder defaults) {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class))
        .withBean(Orders.class)
        .withBean(
            "own",
            LockClient.class,
            () ->
                RedisLocks.builder()
                    .uri(redis().uri())
                    .requestTimeout(Duration.ofSeconds(30))
                    .connectTimeout(Duration.ofMinutes(2))
                    .defaultOptions(defaults.build())
                    .connect());
  }

  private static LockOptions.Builder options() {
    return LockOptions.builder();
  }

  private static void assertValidity(
      ApplicationContextRunner application, Function<Orders, Duration> call, Duration expected) {
    application.run(context ->
        assertThat(call.apply(context.getBean(Orders.class)))
            .isCloseTo(expected, Duration.ofMinutes(10)));
  }

  @Test
  void leaseTime_ofTheClient_isInherited() {
    assertValidity(withOwnClient(options().leaseTime(TWO_HOURS)), Orders::validity, TWO_HOURS);
  }

  @Test
  void leaseTime_ofTheProperty_overridesTheClient() {
    assertValidity(
        withOwnClient(options().leaseTime(TWO_HOURS))
            .withPropertyValues("holdfast.lock.lease-time=3h"),
        Orders::validity,
        Duration.ofHours(3));
  }

  @Test
  void leaseTime_ofTheAnnotation_overridesTheClient() {
    assertValidity(
        withOwnClient(options().leaseTime(TWO_HOURS)),
        Orders::validityWithOwnLeaseTime,
        Duration.ofHours(5));
  }

  @Test
  void maxHold_ofTheClient_isInherited() {
    assertValidity(
        withOwnClient(options().maxHold(TWO_HOURS)), Orders::validityWithOwnLeaseTime, TWO_HOURS);
  }

  @Test
  void maxHold_ofZero_liftsTheLimitOfTheClient() {
    assertValidity(
        withOwnClient(options().leaseTime(TWO_HOURS).maxHold(Duration.ofHours(1))),
        Orders::validityWithoutMaxHold,
        TWO_HOURS);
  }

  @Test
  void interruptOnLoss_ofTheClient_failsAStageAndInterruptsNoThread() {
    withOwnClient(options().interruptOnLoss(true))
        .run(context -> {
          CompletableFuture<Void> work = new CompletableFuture<>();
          CompletableFuture<Void> result = context.getBean(Orders.class).finish(work);

          rival().admin().forceRelease("lost");

          assertThat(result)
              .failsWithin(Duration.ofMinutes(1))
              .withThrowableOfType(ExecutionException.class)
              .withCauseInstanceOf(LeaseLostException.class);
          assertThat(Thread.interrupted()).isFalse();
          work.complete(null);
        });
  }

  @Test
  void maxHold_ofTheClient_doesNotShortenTheLockOfShedLock() {
    Duration lockAtMostFor = Duration.ofHours(3);
    LockConfiguration task =
        new LockConfiguration(Instant.now(), "task", lockAtMostFor, Duration.ZERO);

    withOwnClient(options().maxHold(TWO_HOURS))
        .run(context -> {
          SimpleLock lock =
              new HoldfastLockProvider(context.getBean(LockClient.class)).lock(task).orElseThrow();
          Duration validity =
              context.getBean(LockClient.class).admin().localLeases().get(0).validity();
          lock.unlock();

          assertThat(validity).isCloseTo(lockAtMostFor, Duration.ofMinutes(10));
        });
  }

  @Test
  void maxWaiters_besideAnOwnClient_isNamedAsUnused(CapturedOutput output) {
    withOwnClient(options())
        .withPropertyValues("holdfast.lock.max-waiters=50")
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output)
        .contains("does not use holdfast.lock.max-waiters", "Call maxWaiters on the builder");
  }
}
