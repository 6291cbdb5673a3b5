package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.CredentialsProvider;
import io.lettuce.core.RedisCredentials;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/**
 * The bean {@code lockRedisCredentials} with the type that Lettuce 7.9 has added. The starter's own
 * tests have the older Lettuce versions of Spring Boot.
 */
@Tag("ci")
class CredentialsBeanIT {

  @Test
  void credentialsProvider_replacesThePasswordInTheUri() {
    CredentialsProvider provider =
        () -> CompletableFuture.completedFuture(RedisCredentials.just(null, "new"));
    try (InMemoryRedis redis = InMemoryRedis.builder().config("requirepass", "new").start()) {
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class))
          .withPropertyValues(
              "holdfast.lock.redis.uri=redis://:old@127.0.0.1:" + redis.port(),
              "holdfast.lock.redis.request-timeout=30s",
              "holdfast.lock.redis.connect-timeout=2m",
              "holdfast.lock.wait-time=1m")
          .withBean("lockRedisCredentials", CredentialsProvider.class, () -> provider)
          .run(context -> {
            try (Lease lease = context.getBean(LockClient.class).lock("order").acquire()) {
              assertThat(lease.isHeld()).isTrue();
            }
          });
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void credentialsProvider_thatIsNull_isNotNamed(CapturedOutput output) {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class))
        .withPropertyValues("holdfast.lock.embedded=true")
        .withBean("lockRedisCredentials", CredentialsProvider.class, () -> null)
        .run(context -> assertThat(context).hasSingleBean(LockClient.class));

    assertThat(output).doesNotContain("lockRedisCredentials");
  }
}
