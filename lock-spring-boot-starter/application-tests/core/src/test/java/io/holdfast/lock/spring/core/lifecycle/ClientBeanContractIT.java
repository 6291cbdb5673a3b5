package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import io.holdfast.lock.contract.Deployment;
import io.holdfast.lock.contract.KindsContractTest;
import io.holdfast.lock.contract.RetentionContract;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.server.embedded.InMemoryRedis;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import redis.clients.jedis.Jedis;

/** The lock contract on the starter's bean, which has connected in the background. */
@DisplayName("[embedded] the starter's bean")
@Tag("ci")
class ClientBeanContractIT extends KindsContractTest {

  private final InMemoryRedis server = closedAfterAll(InMemoryRedis.start());

  @Nested
  class Retention extends RetentionContract {
    @Override
    protected Deployment deployment() {
      return ClientBeanContractIT.this;
    }
  }

  @Override
  public LockClient newClient() {
    AnnotationConfigApplicationContext application = new AnnotationConfigApplicationContext();
    synchronized (this) {
      closedAfterAll(application);
    }
    TestPropertyValues.of(
            "holdfast.lock.redis.uri=" + server.uri(),
            "holdfast.lock.redis.request-timeout=10s",
            "holdfast.lock.redis.connect-timeout=2m")
        .applyTo(application);
    application.register(LockAutoConfiguration.class);
    application.refresh();
    return application.getBean(LockClient.class);
  }

  @Override
  public void delete(LockType type, String lockName) {
    try (Jedis redis = new Jedis("127.0.0.1", server.port(), 60_000)) {
      redis.del(new RedisKeys("holdfast").holders(type, lockName));
    }
  }

  @Test
  void bean_isTheClientOfTheBuilder() {
    assertThat(newClient()).isExactlyInstanceOf(DefaultLockClient.class);
  }
}
