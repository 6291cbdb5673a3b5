package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.junit.Redis;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OrderLockTest {

  @Test
  void lockExpires(@Redis InMemoryRedis redis) throws InterruptedException {
    try (LockClient first = connect(redis);
        LockClient second = connect(redis)) {
      first.lock("order:42").acquire();
      assertThat(second.lock("order:42").tryAcquire()).isEmpty();

      redis.advance(Duration.ofMinutes(1));
      assertThat(second.lock("order:42").tryAcquire()).isPresent();
    }
  }

  // A build server can stall for longer than the default timeouts.
  private static LockClient connect(InMemoryRedis redis) {
    return RedisLocks.builder()
        .uri(redis.uri())
        .requestTimeout(Duration.ofSeconds(10))
        .connectTimeout(Duration.ofMinutes(1))
        .connect();
  }
}
