package io.holdfast.lock.spring.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.autoconfigure.LockProperties;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemorySentinel;
import io.holdfast.server.testing.RespClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** An application that finds its Redis through Sentinels. */
@Tag("ci")
class SentinelTest extends LockFixture {

  private static InMemorySentinel sentinel;

  @BeforeAll
  static void startSentinel() {
    sentinel = InMemorySentinel.builder().monitor("main", redis().port(), 1).start();
  }

  @AfterAll
  static void stopSentinel() {
    sentinel.close();
  }

  private static void assertHoldsOnMaster(LockClient client, String name) throws Exception {
    try (Lease lease = client.lock(name).acquire()) {
      assertThat(lease.isHeld()).isTrue();
      assertThat(isFree(name)).isFalse();
    }
  }

  @Test
  void sentinelFactory_usesTheCurrentMaster() {
    bare()
        .withBean(
            LettuceConnectionFactory.class,
            () ->
                new LettuceConnectionFactory(
                    new RedisSentinelConfiguration()
                        .master("main")
                        .sentinel("127.0.0.1", sentinel.port())))
        .run(context -> assertHoldsOnMaster(context.getBean(LockClient.class), "sentinel:factory"));
  }

  @Test
  void sentinelUri_usesTheCurrentMaster() {
    bare()
        .withPropertyValues(
            "holdfast.lock.redis.uri=redis-sentinel://127.0.0.1:%d#main".formatted(sentinel.port()))
        .run(context -> assertHoldsOnMaster(context.getBean(LockClient.class), "sentinel:uri"));
  }

  @ParameterizedTest
  @CsvSource({"'', s3cret", "watcher, other"})
  void sentinelUri_withALoginForTheSentinels_usesIt(String user, String password) {
    try (InMemorySentinel guarded =
            InMemorySentinel.builder().monitor("main", redis().port(), 1).start();
        RespClient admin = RespClient.connect(guarded.port())) {
      admin.command("ACL", "SETUSER", "watcher", "on", ">other", "&*", "+@all");
      admin.command("ACL", "SETUSER", "default", ">s3cret");
      bare()
          .withPropertyValues(
              "holdfast.lock.redis.uri=redis-sentinel://127.0.0.1:%d#main"
                  .formatted(guarded.port()),
              "holdfast.lock.redis.sentinel.username=" + user,
              "holdfast.lock.redis.sentinel.password=" + password)
          .run(context -> {
            assertHoldsOnMaster(context.getBean(LockClient.class), "sentinel:login");
            assertThat(context.getBean(LockProperties.class).toString()).doesNotContain(password);
          });
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void loginForSentinels_thatHasNoEffect_isNamed(CapturedOutput log) {
    bare()
        .withPropertyValues(
            "holdfast.lock.redis.uri=" + redis().uri(), "holdfast.lock.redis.sentinel.password=pw")
        .run(context -> assertThat(log).contains("sentinel.password, because", "no Sentinels"));
    bare()
        .withPropertyValues(
            "holdfast.lock.redis.uri=redis-sentinel://127.0.0.1:%d#main".formatted(sentinel.port()),
            "holdfast.lock.redis.sentinel.username=watcher")
        .run(context -> assertThat(log).contains("sentinel.username, because", "is not set"));
  }

  @Test
  void factoryWithAStaticListOfReplicas_isRejected() {
    bare()
        .withBean(
            LettuceConnectionFactory.class,
            () ->
                new LettuceConnectionFactory(
                    new RedisStaticMasterReplicaConfiguration("127.0.0.1", redis().port())))
        .run(
            context -> assertRejected(context, "a list of a master and its replicas", "redis.uri"));
  }
}
