package io.holdfast.lock.redis.contract;

import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.StandIn;
import io.holdfast.lock.redis.testing.TestServer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The lock contract on a server whose scripts can run neither TIME nor PUBLISH. */
@DisplayName("[real] Serverless")
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion7")
@Tag("slow")
class ServerlessContractIT extends RedisContract {

  private final StandIn redis = closedAfterAll(StandIn.Service.SERVERLESS.start(TestServer::real));

  @Override
  public String uri() {
    return redis.uri();
  }
}
