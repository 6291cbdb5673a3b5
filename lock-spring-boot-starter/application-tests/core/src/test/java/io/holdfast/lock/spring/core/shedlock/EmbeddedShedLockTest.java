package io.holdfast.lock.spring.core.shedlock;

import io.holdfast.server.embedded.InMemoryRedis;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;

@DisplayName("ShedLock [embedded]")
@Tag("ci")
class EmbeddedShedLockTest extends ShedLockContract {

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
