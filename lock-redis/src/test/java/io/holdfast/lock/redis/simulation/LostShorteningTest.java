package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.simulation.VirtualNetwork;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A lock is released with a delay at the old master, after its replica has been promoted. */
class LostShorteningTest {

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final LockOptions OPTIONS =
      LockOptions.builder().fixedLease(Duration.ofMinutes(30)).build();

  private final VirtualNetwork network = new VirtualNetwork(1);
  private VirtualRedis next;
  private FollowingNode node;
  private LockClient client;
  private String master = "a";

  @BeforeEach
  void start() {
    VirtualRedis.start(network, network.host("a"));
    next = VirtualRedis.start(network, network.host("b"));
    next.execute("REPLICAOF", "a", Integer.toString(VirtualRedis.PORT));
    VirtualMachine machine = new VirtualMachine(network.host("client"));
    node = new FollowingNode(machine, () -> master, /* checksLeases= */ true);
    network.advance(Duration.ofSeconds(10));
    client = RedisLocks.builder().defaultOptions(OPTIONS).build(node, machine);
    network.advance(SECOND);
  }

  private DistributedLock lock(LockType type) {
    return switch (type) {
      case READ_WRITE -> client.readWriteLock("job").writeLock();
      case SEMAPHORE -> client.semaphore("job", 1).permits(1);
      default -> client.lock("job");
    };
  }

  /** Ends two seconds after the release. */
  private void releaseDuringFailover(DistributedLock lock, Duration delay) {
    CompletableFuture<Lease> lease = lock.acquireAsync().toCompletableFuture();
    network.advance(SECOND);
    next.execute("REPLICAOF", "NO", "ONE");
    lease.join().releaseAfter(delay);
    network.advance(SECOND);
    master = "b";
    node.checkMaster();
    network.advance(SECOND);
  }

  @ParameterizedTest
  @EnumSource(names = {"MUTEX", "READ_WRITE", "SEMAPHORE"})
  void lock_atTheNewMaster_isFreeAfterTheDelay_andNotBefore(LockType type) {
    releaseDuringFailover(lock(type), Duration.ofSeconds(5));
    CompletableFuture<Lease> waiter = lock(type).acquireAsync().toCompletableFuture();

    network.advance(Duration.ofMillis(2_999));
    assertThat(waiter).isNotDone();
    network.advance(Duration.ofMillis(500));
    assertThat(waiter).isCompleted();
  }

  @Test
  void lock_whoseDelayEndedBeforeTheReconnect_isFree() {
    releaseDuringFailover(client.lock("job"), Duration.ofMillis(500));
    CompletableFuture<Lease> waiter = client.lock("job").acquireAsync().toCompletableFuture();

    network.advance(Duration.ofMillis(100));
    assertThat(waiter).isCompleted();
  }
}
