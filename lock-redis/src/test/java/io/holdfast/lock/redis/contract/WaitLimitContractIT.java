package io.holdfast.lock.redis.contract;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.contract.WaitLimitContractTest;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** The contract of {@code maxWaiters} on one Redis. */
@Tag("ci")
class WaitLimitContractIT {

  @Test
  void maxWaiters_zero_isRejected() {
    assertThatThrownBy(() -> RedisLocks.builder().maxWaiters(0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("maxWaiters must be 1 or more");
  }

  abstract static class OnOneRedis extends WaitLimitContractTest {

    abstract String uri();

    private RedisLocks.Builder builder() {
      return RedisContract.patient().uri(uri()).connectTimeout(Duration.ofMinutes(1));
    }

    @Override
    protected LockClient connect(int maxWaiters) {
      return builder().maxWaiters(maxWaiters).connect();
    }

    @Override
    protected LockClient connect() {
      return builder().connect();
    }

    @Test
    void retainedLock_withoutAFreePlace_isRecalled() throws Exception {
      assertRetainedLockIsRecalled();
    }

    @Test
    void latch_withoutAFreePlace_isAwaited() throws Exception {
      assertLatchIsAwaited();
    }
  }

  @Nested
  @DisplayName("[embedded]")
  class Embedded extends OnOneRedis {

    private final InMemoryRedis server = InMemoryRedis.start();

    @Override
    String uri() {
      return server.uri();
    }

    @Override
    protected void stopServers() {
      server.close();
    }
  }

  @Nested
  @DisplayName("[real]")
  @EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
  class Real extends OnOneRedis {

    private final RealRedis server = RealRedis.start();

    @Override
    String uri() {
      return "redis://127.0.0.1:" + server.port();
    }

    @Override
    protected void stopServers() {
      server.close();
    }
  }
}
