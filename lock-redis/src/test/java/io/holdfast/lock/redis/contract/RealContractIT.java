package io.holdfast.lock.redis.contract;

import io.holdfast.lock.contract.Deployment;
import io.holdfast.lock.contract.LargeMultiLockContract;
import io.holdfast.lock.contract.SimultaneousMultiLocksContract;
import io.holdfast.lock.redis.compatibility.FormatOneUser;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.server.testing.RealRedis;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The lock contract on a real server, as a user with the minimal permissions for locks. */
@DisplayName("[real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class RealContractIT extends RedisContract {

  private final String uri = FormatOneUser.on(closedAfterAll(RealRedis.start()).port());

  @Override
  public String uri() {
    return uri;
  }

  @Nested
  class LargeMulti extends LargeMultiLockContract {
    @Override
    protected Deployment deployment() {
      return RealContractIT.this;
    }
  }

  @Nested
  class SimultaneousMulti extends SimultaneousMultiLocksContract {
    @Override
    protected Deployment deployment() {
      return RealContractIT.this;
    }
  }
}
