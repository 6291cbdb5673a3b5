package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.testkit.RealTime;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Forced releases during a move, on real connections. */
@DisplayName("[embedded]")
@Tag("ci")
class MoveForcedReleaseIT {

  private static final String NAME = "order";
  private static final int ROUNDS = 40;

  private static RedisLocks.Builder redis(InMemoryRedis server, String owner) {
    Duration hour = RealTime.OUTLASTS_WAITS;
    return RedisContract.patient()
        .uri(server.uri())
        .owner(owner)
        .connectTimeout(Duration.ofMinutes(1))
        .defaultOptions(LockOptions.builder().leaseTime(hour).waitTime(hour).build());
  }

  private static DistributedLock lock(LockClient client, LockType type) {
    return switch (type) {
      case READ_WRITE -> client.readWriteLock(NAME).writeLock();
      case SEMAPHORE -> client.semaphore(NAME, 1).permit();
      default -> client.lock(NAME);
    };
  }

  /** The release races with the holder, which releases its other half when it is notified. */
  @ParameterizedTest
  @EnumSource(names = {"MUTEX", "READ_WRITE", "SEMAPHORE"})
  void forceRelease_oldClientWaitsBehindAMovingHolder_endsOnlyThatHolder(LockType type)
      throws InterruptedException {
    try (InMemoryRedis from = InMemoryRedis.start();
        InMemoryRedis to = InMemoryRedis.start();
        LockClient old = redis(from, "old").connect();
        LockClient moving = redis(to, "moving").previous(redis(from, "moving")::connect).connect();
        LockClient operator =
            redis(to, "admin").previous(redis(from, "admin")::connect).connect()) {
      for (int round = 0; round < ROUNDS; round++) {
        Lease stuck = lock(moving, type).acquire();
        CompletableFuture<Lease> next = lock(old, type).acquireAsync().toCompletableFuture();
        await()
            .pollInterval(Duration.ofMillis(1))
            .until(() -> RedisContract.hasWaiterAt(from.uri(), type, NAME));

        assertThat(operator.admin().forceRelease(type, NAME, null).owner()).isEqualTo("moving");

        assertThat(next.join().release()).isEqualTo(ReleaseResult.RELEASED);
        stuck.ended().toCompletableFuture().join();
      }
    }
  }

  /** Each step waits for the frozen master. The first master also passes on the questions. */
  @ParameterizedTest
  @CsvSource({"MUTEX, 0", "SEMAPHORE, 4"})
  void forceRelease_oneMasterOfTheQuorumIsFrozen_reportsTheHolder(LockType type, int frozen)
      throws InterruptedException {
    List<InMemoryRedis> masters = Stream.generate(InMemoryRedis::start).limit(5).toList();
    try (InMemoryRedis from = InMemoryRedis.start();
        LockClient moving = movingToQuorum(from, masters, "moving");
        LockClient operator = movingToQuorum(from, masters, "admin")) {
      Lease stuck = lock(moving, type).acquire();
      masters.get(frozen).stop();

      assertThat(operator.admin().forceRelease(type, NAME, null).owner()).isEqualTo("moving");

      await().until(() -> !stuck.isHeld());
      masters.get(frozen).resume();
    } finally {
      masters.forEach(InMemoryRedis::close);
    }
  }

  private static LockClient movingToQuorum(
      InMemoryRedis from, List<InMemoryRedis> masters, String owner) {
    Duration hour = RealTime.OUTLASTS_WAITS;
    return RedLocks.builder()
        .uris(masters.stream().map(InMemoryRedis::uri).toList())
        .owner(owner)
        .connectTimeout(Duration.ofMinutes(1))
        .delayedRestart(DelayedRestart.NO_NODE)
        .defaultOptions(LockOptions.builder().leaseTime(hour).waitTime(hour).build())
        .previous(redis(from, owner).requestTimeout(RedisLocks.DEFAULT_REQUEST_TIMEOUT)::connect)
        .connect();
  }
}
