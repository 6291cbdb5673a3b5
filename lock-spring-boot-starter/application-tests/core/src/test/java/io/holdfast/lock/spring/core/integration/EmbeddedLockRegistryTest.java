package io.holdfast.lock.spring.core.integration;

import io.holdfast.server.embedded.InMemoryRedis;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;

@DisplayName("LockRegistry [embedded]")
@Tag("ci")
class EmbeddedLockRegistryTest extends LockRegistryContract {

  private static InMemoryRedis redis;

  @BeforeAll
  static void start() {
    redis = InMemoryRedis.start();
  }

  @AfterAll
  static void stop() {
    redis.close();
  }

  @Override
  String uri() {
    return redis.uri();
  }
}
