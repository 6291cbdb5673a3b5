package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.RedisNode;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The server runs the requests of one client, but its replies do not reach that client. */
class LostRepliesTest extends VirtualServerFixture {

  private static final Duration LEASE_TIME = Duration.ofSeconds(10);
  private static final Duration A_FEW_SECONDS = Duration.ofSeconds(5);
  private static final LockOptions PATIENT =
      LockOptions.builder().leaseTime(LEASE_TIME).waitTime(Duration.ofHours(1)).build();

  private boolean areRepliesLost;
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
    var unused = waitFor(deaf, kind);
    network.advance(Duration.ofMillis(10));
    CompletableFuture<Lease> next = waitFor(healthy, kind);
    network.advance(LEASE_TIME.dividedBy(2));
    assertThat(next).isNotDone();

    network.advance(LEASE_TIME.dividedBy(2).plus(A_FEW_SECONDS));

    assertThat(next).isCompleted();
  }

  private void endOutageAfterAFailedCall() {
    areRepliesLost = true;
    var unused = deaf.lock(NAME).tryAcquireAsync(Duration.ZERO);
    network.advance(A_FEW_SECONDS);
    areRepliesLost = false;
    network.advance(A_FEW_SECONDS);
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
