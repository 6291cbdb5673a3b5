package io.holdfast.lock.redis.contract;

import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.StandIn;
import io.holdfast.lock.redis.testing.TestServer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The lock contract on a server whose scripts may use only declared keys. */
@DisplayName("[real] Declared keys")
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion7")
@Tag("slow")
class DeclaredKeysContractIT extends RedisContract {

  private final StandIn redis =
      closedAfterAll(StandIn.Service.DECLARED_KEYS_ONLY.start(TestServer::real));

  @Override
  public String uri() {
    return redis.uri();
  }
}
