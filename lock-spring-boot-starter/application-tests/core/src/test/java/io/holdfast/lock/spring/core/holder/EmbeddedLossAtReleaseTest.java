package io.holdfast.lock.spring.core.holder;

import io.holdfast.server.embedded.InMemoryRedis;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;

@DisplayName("Loss at the release [embedded]")
@Tag("ci")
class EmbeddedLossAtReleaseTest extends LossAtReleaseContract {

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
  int port() {
    return redis.port();
  }
}
