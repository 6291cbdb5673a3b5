package io.holdfast.lock.redis.testing;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.testkit.WarmUp;
import io.holdfast.server.embedded.InMemoryRedis;

/** Loads the classes of a client and of the embedded server. */
public final class RedisWarmUp extends WarmUp {

  @Override
  protected void useAClient() throws InterruptedException {
    try (InMemoryRedis redis = InMemoryRedis.start();
        LockClient client =
            RedisLocks.builder()
                .uri(redis.uri())
                .connectTimeout(PATIENCE)
                .requestTimeout(PATIENCE)
                .defaultOptions(
                    LockOptions.builder()
                        .leaseTime(PATIENCE.multipliedBy(10))
                        .waitTime(PATIENCE)
                        .build())
                .connect()) {
      client.lock("warm-up").acquire().release();
    }
  }
}
