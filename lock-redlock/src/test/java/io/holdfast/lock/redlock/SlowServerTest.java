package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A safeguard against a dead server must let a slow server work, also after a failure. */
class SlowServerTest {

  private static final String NAME = "order";
  private static final Duration JUST_IN_TIME = RedisLocks.DEFAULT_REQUEST_TIMEOUT.minusMillis(50);
  private static final Duration TOO_LATE = RedisLocks.DEFAULT_REQUEST_TIMEOUT.plusMillis(500);
  private static final Duration VERY_SLOW = Duration.ofSeconds(4);
  private static final Duration PAUSE = Duration.ofSeconds(3);
  private static final Duration STEP = Duration.ofMillis(50);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration LEASE_TIME = LockOptions.defaults().leaseTime();
  private static final int CALLS = 3;

  private final VirtualRuntime time = new VirtualRuntime();
  private final List<SimulatedNode> slowLinks = new ArrayList<>();
  private int servers;

  /** Names the servers that are slow. The other side of a move is fast. */
  enum Deployment {
    ONE_REDIS,
    QUORUM,
    MOVE_TO_ONE_REDIS,
    MOVE_TO_QUORUM,
    MOVE_FROM_ONE_REDIS,
    MOVE_FROM_QUORUM
  }

  enum Kind {
    MUTEX,
    READ,
    WRITE,
    PERMITS,
    MULTI
  }

  static Stream<Arguments> allCases() {
    return Stream.of(Deployment.values())
        .flatMap(where -> Stream.of(Kind.values()).map(kind -> Arguments.of(where, kind)));
  }

  private static DistributedLock lock(LockClient client, Kind kind, String name) {
    return switch (kind) {
      case MUTEX -> client.lock(name);
      case READ -> client.readWriteLock(name).readLock();
      case WRITE -> client.readWriteLock(name).writeLock();
      case PERMITS -> client.semaphore(name, 3).permits(2);
      case MULTI -> client.multiLock(List.of(name, name + ":second"));
    };
  }

  private SimulatedNode link() {
    return new SimulatedNode(time, new SimulatedServer(time, "redis-" + ++servers));
  }

  private RedisNode slowLink() {
    SimulatedNode link = link();
    slowLinks.add(link);
    return link;
  }

  private LockClient oneRedis(RedisLocks.Builder builder) {
    return builder.build(slowLink(), time);
  }

  private LockClient quorum(RedLocks.Builder builder) {
    return builder
        .delayedRestart(DelayedRestart.NO_NODE)
        .build(List.of(slowLink(), slowLink(), slowLink()), time);
  }

  private LockClient fastRedis() {
    return RedisLocks.builder().build(link(), time);
  }

  private LockClient connect(Deployment deployment) {
    LockClient client =
        switch (deployment) {
          case ONE_REDIS -> oneRedis(RedisLocks.builder());
          case QUORUM -> quorum(RedLocks.builder());
          case MOVE_TO_ONE_REDIS -> oneRedis(RedisLocks.builder().previous(this::fastRedis));
          case MOVE_TO_QUORUM -> quorum(RedLocks.builder().previous(this::fastRedis));
          case MOVE_FROM_ONE_REDIS ->
              RedisLocks.builder()
                  .previous(() -> oneRedis(RedisLocks.builder()))
                  .build(link(), time);
          case MOVE_FROM_QUORUM ->
              RedisLocks.builder().previous(() -> quorum(RedLocks.builder())).build(link(), time);
        };
    time.advance(STEP);
    return client;
  }

  private void replyAfter(Duration roundTrip) {
    slowLinks.forEach(link -> link.delays(Duration.ZERO, roundTrip));
  }

  /** Returns a client whose last call has timed out, and whose servers stay slow. */
  private LockClient afterOneFailure(Deployment deployment, Duration roundTrip) {
    LockClient client = connect(deployment);
    replyAfter(roundTrip.compareTo(TOO_LATE) > 0 ? roundTrip : TOO_LATE);
    CompletionStage<Optional<Lease>> failed = client.lock("first").tryAcquireAsync(Duration.ZERO);
    time.advance(STEP);
    replyAfter(roundTrip);
    assertThat(untilDone(failed)).isCompletedExceptionally();
    return client;
  }

  private <T> CompletableFuture<T> untilDone(CompletionStage<T> call) {
    CompletableFuture<T> result = call.toCompletableFuture();
    for (long steps = MINUTE.dividedBy(STEP); steps > 0 && !result.isDone(); steps--) {
      time.advance(STEP);
    }
    return result;
  }

  private void assertAllCallsAreGranted(LockClient client, Kind kind, Duration waitTime) {
    for (int call = 0; call < CALLS; call++) {
      time.advance(PAUSE);
      var result = untilDone(lock(client, kind, NAME + call).tryAcquireAsync(waitTime));

      assertThat(result).as("call %s", call).isCompletedWithValueMatching(Optional::isPresent);
      result.join().orElseThrow().releaseAsync();
    }
  }

  @ParameterizedTest
  @MethodSource("allCases")
  void tryAcquire_withoutAWaitTime_isGranted(Deployment deployment, Kind kind) {
    assertAllCallsAreGranted(afterOneFailure(deployment, JUST_IN_TIME), kind, Duration.ZERO);
  }

  @ParameterizedTest
  @MethodSource("allCases")
  void tryAcquire_withTheDefaultWaitTime_isGranted(Deployment deployment, Kind kind) {
    LockClient client = afterOneFailure(deployment, JUST_IN_TIME);

    assertAllCallsAreGranted(client, kind, LockOptions.DEFAULT_WAIT_TIME);
  }

  @ParameterizedTest
  @EnumSource
  void campaign_leadsForManyLeaseTimes(Deployment deployment) {
    LockClient client = afterOneFailure(deployment, JUST_IN_TIME);
    time.advance(PAUSE);
    List<Object> terms = new ArrayList<>();

    Candidacy candidacy = client.election(NAME).campaign(terms::add);
    time.advance(LEASE_TIME.multipliedBy(3));

    assertThat(candidacy.term()).isPresent();
    assertThat(terms).hasSize(1);
  }

  /** The timeout of a quorum's votes follows the round trip, so it exceeds the request timeout. */
  @ParameterizedTest
  @EnumSource(names = {"QUORUM", "MOVE_TO_QUORUM", "MOVE_FROM_QUORUM"})
  void tryAcquire_mastersReplyAfterFourSeconds_isGranted(Deployment deployment) {
    LockClient client = afterOneFailure(deployment, VERY_SLOW);

    assertAllCallsAreGranted(client, Kind.MUTEX, LockOptions.DEFAULT_WAIT_TIME);
  }

  /** The wait time suffices for the two round trips of permits, but not for a health check too. */
  @Test
  void acquire_afterACallThatAHealthCheckHasMadeLate_isGranted() {
    DistributedLock permits =
        lock(afterOneFailure(Deployment.MOVE_TO_QUORUM, VERY_SLOW), Kind.PERMITS, NAME);
    time.advance(PAUSE);
    assertThat(untilDone(permits.acquireAsync())).isCompletedExceptionally();
    time.advance(MINUTE);

    assertThat(untilDone(permits.acquireAsync())).isCompleted();
  }
}
