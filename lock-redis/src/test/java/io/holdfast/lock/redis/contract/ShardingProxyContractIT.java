package io.holdfast.lock.redis.contract;

import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.StandIn;
import io.holdfast.lock.redis.testing.TestServer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The lock contract on independent servers behind a proxy that never says CROSSSLOT. */
@DisplayName("[real] Sharding proxy")
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion7")
@Tag("slow")
class ShardingProxyContractIT extends RedisContract {

  private final StandIn redis =
      closedAfterAll(StandIn.Service.SHARDING_PROXY.start(TestServer::real));

  @Override
  public String uri() {
    return redis.uri();
  }
}
