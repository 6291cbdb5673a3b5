package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.spi.LeaseKey;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The server runs the requests of one client, but its replies do not reach that client. */
class LostRepliesTest extends VirtualServerFixture {

  private static final Duration LEASE_TIME = Duration.ofSeconds(10);
  private static final Duration A_FEW_SECONDS = Duration.ofSeconds(5);
  private static final Duration SLOW_ONE_WAY = Duration.ofMillis(300);
  private static final List<RedisScript> RELEASES =
      List.of(Scripts.RELEASE, Scripts.SHARED_RELEASE);
  private static final LockOptions PATIENT =
      LockOptions.builder().leaseTime(LEASE_TIME).waitTime(Duration.ofHours(1)).build();

  private boolean areRepliesLost;
  private boolean areReleasesRefused;
  private final LockClient deaf = connectDeaf();
  private final LockClient healthy = connect();

  enum Kind {
    MUTEX,
    WRITE,
    PERMITS
  }

  private static CompletableFuture<Lease> waitFor(LockClient client, Kind kind) {
    DistributedLock lock =
        switch (kind) {
          case MUTEX -> client.lock(NAME, PATIENT);
          case WRITE -> client.readWriteLock(NAME, PATIENT).writeLock();
          case PERMITS -> client.semaphore(NAME, 3, PATIENT).permits(2);
        };
    return lock.acquireAsync().toCompletableFuture();
  }

  private LockClient connectDeaf() {
    VirtualMachine machine = new VirtualMachine(network.host("deaf"));
    RedisNode node = VirtualNode.withTracking(machine, "redis");
    InvocationHandler losing =
        (any, method, args) -> {
          if (areReleasesRefused && method.getName().equals("run") && RELEASES.contains(args[0])) {
            return CompletableFuture.failedStage(
                BackendException.transientFailure("did not reply", null).withoutEffect());
          }
          Object result = method.invoke(node, args);
          return areRepliesLost && method.getName().equals("run")
              ? new CompletableFuture<>()
              : result;
        };
    Class<?>[] types = {RedisNode.class};
    LockClient client =
        RedisLocks.builder()
            .build(
                (RedisNode) Proxy.newProxyInstance(getClass().getClassLoader(), types, losing),
                machine);
    network.advance(Duration.ofMillis(10));
    return client;
  }

  @ParameterizedTest
  @EnumSource
  void acquire_withoutReplies_blocksOthersForOneLeaseTimeAndAFewSeconds(Kind kind) {
    areRepliesLost = true;
    var _ = waitFor(deaf, kind);
    network.advance(Duration.ofMillis(10));
    CompletableFuture<Lease> next = waitFor(healthy, kind);
    network.advance(LEASE_TIME.dividedBy(2));
    assertThat(next).isNotDone();

    network.advance(LEASE_TIME.dividedBy(2).plus(A_FEW_SECONDS));

    assertThat(next).isCompleted();
  }

  /** The connection refuses even a release after many timeouts: see {@code ServerState}. */
  @ParameterizedTest
  @EnumSource
  void holder_withoutRepliesOrARelease_blocksOthersForTwoLeaseTimes(Kind kind) {
    Lease lease = await(waitFor(deaf, kind));
    CompletableFuture<Lease> next = waitFor(healthy, kind);
    areRepliesLost = true;
    areReleasesRefused = true;
    network.advance(LEASE_TIME.plusSeconds(1));
    assertThat(lease.isHeld()).isFalse();
    assertThat(next).isNotDone();

    network.advance(LEASE_TIME);

    assertThat(next).isCompleted();
  }

  /** Outlasts the repeated releases of the call, so that no reply shows the end of the outage. */
  private void endOutageAfterAFailedCall() {
    endOutageAfterAFailedCall(Duration.ofMinutes(2));
  }

  private void endOutageAfterAFailedCall(Duration length) {
    areRepliesLost = true;
    var _ = deaf.lock(NAME).tryAcquireAsync(Duration.ZERO);
    network.advance(length);
    areRepliesLost = false;
    network.advance(A_FEW_SECONDS);
  }

  @Test
  void tryAcquire_twoRoundTripsOutlastTheRequestTimeout_isGranted() {
    endOutageAfterAFailedCall();
    network.delay(SLOW_ONE_WAY, SLOW_ONE_WAY);

    var call = deaf.lock(NAME).tryAcquireAsync(Duration.ZERO);
    network.advance(A_FEW_SECONDS);

    assertThat(call).isCompletedWithValueMatching(Optional::isPresent);
  }

  @Test
  void acquire_afterAConfirmedRelease_runsOneScript() {
    endOutageAfterAFailedCall(A_FEW_SECONDS);
    resetCounts();

    acquire(deaf.lock(NAME));

    assertThat(scriptsRun()).isOne();
  }

  @Test
  void acquire_afterTheHealthCheckOfAMove_runsOneScript() {
    endOutageAfterAFailedCall();
    var backend = LockFactory.of(deaf).orElseThrow().engine().backend;
    await(backend.checkHealthOfShard(new LeaseKey(NAME, "token", LEASE_TIME, Duration.ZERO)));
    resetCounts();

    acquire(deaf.lock(NAME));

    assertThat(scriptsRun()).isOne();
  }

  @Test
  void tryAcquire_firstCallAfterTheOutage_isGranted() {
    endOutageAfterAFailedCall();

    assertThat(await(deaf.lock(NAME).tryAcquireAsync(Duration.ZERO))).isPresent();
  }

  @Test
  void acquire_secondCallAfterTheOutage_runsOneScript() {
    endOutageAfterAFailedCall();
    acquireAndRelease(deaf.lock(NAME));
    resetCounts();

    acquire(deaf.lock(NAME));

    assertThat(scriptsRun()).isOne();
  }
}
