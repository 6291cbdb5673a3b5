package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.core.Bare;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.test.AutoConfigureNoOpLocks;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;

/** Which applications must choose a key prefix. */
@Tag("ci")
class KeyPrefixTest extends LockFixture {

  static class Cleanup {
    @Scheduled(cron = "@yearly")
    @DistributedJob("cleanup")
    public void run() {}
  }

  @AutoConfigureNoOpLocks
  static class NoOpLocks {}

  private static ApplicationContextRunner onRedis() {
    return withoutKeyPrefix().withPropertyValues("holdfast.lock.redis.uri=" + redis().uri());
  }

  private static void assertStarts(ApplicationContextRunner application) {
    application.run(context -> assertThat(context).hasNotFailed());
  }

  private static void assertNeedsKeyPrefix(ApplicationContextRunner application) {
    application
        .withBean(Cleanup.class)
        .run(context ->
            assertRejected(context, "has no key prefix", "each application and environment"));
  }

  @Test
  void job_withoutKeyPrefix_failsTheStart() {
    assertNeedsKeyPrefix(onRedis());
  }

  @Test
  void job_onTheApplicationsRedis_withoutKeyPrefix_failsTheStart() {
    assertNeedsKeyPrefix(withRedisOfBoot(withoutKeyPrefix(), redis().port()));
  }

  @Test
  void job_withTheClientOfAParentWithoutKeyPrefix_failsTheStart() {
    onRedis().run(parent -> assertNeedsKeyPrefix(withoutKeyPrefix().withParent(parent)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"key-prefix=holdfast", "keyPrefix=shop", "enabled=false"})
  void job_withAKeyPrefixOrWithoutLocks_starts(String setting) {
    assertStarts(onRedis().withBean(Cleanup.class).withPropertyValues("holdfast.lock." + setting));
  }

  @Test
  void job_onTheEmbeddedServer_needsNoKeyPrefix() {
    assertStarts(
        withoutKeyPrefix()
            .withBean(Cleanup.class)
            .withPropertyValues("holdfast.lock.embedded=true"));
  }

  @Test
  void job_withNoOpLocks_needsNoKeyPrefix() {
    assertStarts(onRedis().withBean(Cleanup.class).withUserConfiguration(NoOpLocks.class));
  }

  @Test
  void job_withAnOwnClient_needsNoKeyPrefix() {
    assertStarts(
        withoutKeyPrefix()
            .withBean(Cleanup.class)
            .withBean(LockClient.class, () -> connect(redis().uri())));
  }

  @Test
  void lockedMethod_needsNoKeyPrefix() {
    assertStarts(onRedis().withBean(Bare.Worker.class));
  }

  @Test
  void keyPrefix_thatAnOwnClientIgnores_failsTheStart() {
    withoutKeyPrefix()
        .withPropertyValues("holdfast.lock.key-prefix=shop")
        .withBean(LockClient.class, () -> connect(redis().uri()))
        .run(context ->
            assertRejected(
                context, "own LockClient bean has the default prefix", "Call keyPrefix"));
  }

  @Test
  void keyPrefix_thatAnOwnClientHasToo_isAccepted() {
    RedisLocks.Builder own =
        RedisLocks.builder()
            .uri(redis().uri())
            .keyPrefix("shop")
            .requestTimeout(Duration.ofSeconds(30));

    assertStarts(
        withoutKeyPrefix()
            .withPropertyValues("holdfast.lock.key-prefix=shop")
            .withBean(LockClient.class, own::connect));
  }

  @Test
  void keyPrefix_thatAWrappedClientIgnores_failsTheStart() {
    withoutKeyPrefix()
        .withPropertyValues("holdfast.lock.key-prefix=shop")
        .withBean(LockClient.class, () -> wrapped(connect(redis().uri())))
        .run(context -> assertRejected(context, "has the default prefix", "Call keyPrefix"));
  }

  @Test
  void keyPrefix_thatOneOfTwoOwnClientsHas_isAccepted() {
    RedisLocks.Builder own =
        RedisLocks.builder()
            .uri(redis().uri())
            .keyPrefix("shop")
            .requestTimeout(Duration.ofSeconds(30));

    assertStarts(
        withoutKeyPrefix()
            .withPropertyValues("holdfast.lock.key-prefix=shop")
            .withBean("prefixed", LockClient.class, own::connect)
            .withBean("plain", LockClient.class, () -> connect(redis().uri())));
  }
}
