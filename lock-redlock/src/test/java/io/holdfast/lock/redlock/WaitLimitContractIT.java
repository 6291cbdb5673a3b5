package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.contract.WaitLimitContractTest;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.testkit.RealTime;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contract of {@code maxWaiters} on a quorum and in a move. */
@ExtendWith(QuorumWarmUp.class)
@Tag("ci")
class WaitLimitContractIT {

  private static RedLocks.Builder quorum(Stream<String> uris) {
    return RedLocks.builder()
        .uris(uris.toList())
        .nodeTimeout(RealTime.RENEWED.leaseTime().dividedBy(2))
        .longestLeaseTime(RealTime.OUTLASTS_WAITS)
        .connectTimeout(Duration.ofMinutes(1))
        .delayedRestart(DelayedRestart.NO_NODE);
  }

  @Test
  void maxWaiters_zero_isRejected() {
    assertThatThrownBy(() -> RedLocks.builder().maxWaiters(0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("maxWaiters must be 1 or more");
  }

  abstract static class OnQuorum extends WaitLimitContractTest {

    abstract Stream<String> uris();

    @Override
    protected LockClient connect(int maxWaiters) {
      return quorum(uris()).maxWaiters(maxWaiters).connect();
    }

    @Override
    protected LockClient connect() {
      return quorum(uris()).connect();
    }
  }

  @Nested
  @DisplayName("[embedded] on a quorum")
  class Embedded extends OnQuorum {

    private final List<InMemoryRedis> masters =
        Stream.generate(InMemoryRedis::start).limit(3).toList();

    @Override
    Stream<String> uris() {
      return masters.stream().map(InMemoryRedis::uri);
    }

    @Override
    protected void stopServers() {
      masters.forEach(InMemoryRedis::close);
    }
  }

  @Nested
  @DisplayName("[real] on a quorum")
  @EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
  class Real extends OnQuorum {

    private final List<RealRedis> masters = Stream.generate(RealRedis::start).limit(3).toList();

    @Override
    Stream<String> uris() {
      return masters.stream().map(master -> "redis://127.0.0.1:" + master.port());
    }

    @Override
    protected void stopServers() {
      masters.forEach(RealRedis::close);
    }
  }

  /** The client with the limit moves from one Redis to a quorum, beside an old client. */
  @Nested
  @DisplayName("[embedded] in a move")
  class InAMove extends WaitLimitContractTest {

    private final List<InMemoryRedis> servers =
        Stream.generate(InMemoryRedis::start).limit(4).toList();
    private final RedisLocks.Builder old =
        RedisContract.patient().uri(servers.get(0).uri()).connectTimeout(Duration.ofMinutes(1));

    @Override
    protected LockClient connect(int maxWaiters) {
      return quorum(servers.stream().skip(1).map(InMemoryRedis::uri))
          .previous(old::connect)
          .maxWaiters(maxWaiters)
          .connect();
    }

    @Override
    protected LockClient connect() {
      return old.connect();
    }

    @Override
    protected void stopServers() {
      servers.forEach(InMemoryRedis::close);
    }

    @Test
    void lockThatAnOldClientRetains_withoutAFreePlace_isRecalled() throws Exception {
      assertRetainedLockIsRecalled();
    }
  }
}
