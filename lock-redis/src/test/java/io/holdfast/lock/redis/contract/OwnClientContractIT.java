package io.holdfast.lock.redis.contract;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.testing.RealRedis;
import io.lettuce.core.RedisClient;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contract of mutexes through the caller's own Redis client. */
@DisplayName("[real] through the caller's RedisClient")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
@ExtendWith(RedisWarmUp.class)
class OwnClientContractIT extends RedisMutexContract {

  private final RealRedis server = closedAfterAll(RealRedis.start());
  private final RedisClient own = closedAfterAll(RedisClient.create(server.uri()));

  @Override
  String uri() {
    return server.uri();
  }

  @Override
  public LockClient newClient() {
    return RedisContract.patient().client(own).connect();
  }
}
