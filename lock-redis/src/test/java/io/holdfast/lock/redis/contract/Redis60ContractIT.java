package io.holdfast.lock.redis.contract;

import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.StandIn;
import io.holdfast.lock.redis.testing.TestServer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The lock contract on a server that refuses what Redis 6.0 lacks. */
@DisplayName("[real] Like Redis 6.0")
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion7")
@Tag("slow")
class Redis60ContractIT extends RedisContract {

  private final StandIn redis = closedAfterAll(StandIn.Service.REDIS_6_0.start(TestServer::real));

  @Override
  public String uri() {
    return redis.uri();
  }
}
