package io.holdfast.lock.redis.matrix;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.testing.LogWarnings;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RealCluster;
import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that leave a cluster or join it while a client is connected. */
@DisplayName("[real] Nodes of a cluster")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class ClusterNodesIT extends MatrixFixture {

  /** A master whose address is not in the client's configuration. */
  private static final int CRASHING = 2;

  private RealCluster cluster;
  private LockClient client;

  @BeforeEach
  void start() {
    cluster = closed(RealCluster.start(3));
    client =
        settings()
            .cluster()
            .uri(cluster.nodes().get(0).uri())
            // Outlasts a pause. A request to a crashed master waits for it.
            .requestTimeout(Duration.ofSeconds(4))
            .defaultOptions(
                LockOptions.builder()
                    .leaseTime(Duration.ofHours(1)) // No renewal is due during a test.
                    .waitTime(Duration.ofSeconds(30))
                    .build())
            .connect();
  }

  private String lockAt(int master) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "job-" + i)
        .filter(name -> cluster.at(master, "GET", "holdfast:{" + name + "}").startsWith("$"))
        .findFirst()
        .orElseThrow();
  }

  /** One of the masters also has the connection for commands without a key. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void crashedMaster_isLogged(int master) throws Exception {
    String name = lockAt(master);
    client.lock(name).acquire().release();
    try (LogWarnings warnings =
        new LogWarnings("io.holdfast.lock.redis.internal.failover.TopologyRefresher")) {
      cluster.nodes().get(master).kill();

      inTime().until(() -> !warnings.soFar().isEmpty());
      assertThat(warnings.soFar().get(0)).contains(cluster.nodes().get(master).uri());
    }
  }

  @Test
  void crashedMaster_causesNoWarningsAfterFailover() throws Exception {
    String name = lockAt(CRASHING);
    client.lock(name).acquire().release();
    try (LogWarnings warnings = new LogWarnings("io.lettuce")) {
      cluster.nodes().get(CRASHING).kill();
      client.lock(name).acquire().release();

      AtomicInteger before = new AtomicInteger(-1);
      inTime()
          .during(Duration.ofSeconds(4))
          .until(() -> before.getAndSet(warnings.soFar().size()) == warnings.soFar().size());
    }
  }

  @Test
  void release_afterSlotMovedToNewNode_isConfirmed() throws Exception {
    String name = lockAt(CRASHING);
    Lease lease = client.lock(name).acquire();
    try (RealRedis added = RealRedis.start("--cluster-enabled", "yes")) {
      cluster.moveSlot("holdfast:{" + name + "}", CRASHING, added);

      assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
    }
  }

  @Test
  void deletedLock_onPromotedReplica_isDetectedBeforeRenewal() throws Exception {
    String name = lockAt(CRASHING);
    int replica = 3 + CRASHING;
    cluster.promote(replica);
    Lease lease = client.lock(name).acquire();
    RawRedis.at(cluster.nodes().get(replica).port()).awaitTrackedKey();

    inTime()
        .until(() -> {
          cluster.at(replica, "DEL", "holdfast:{" + name + "}");
          return lease.state() == LeaseState.LOST;
        });
  }

  @Test
  void deletedLock_onNewNode_isDetectedBeforeRenewal() throws Exception {
    String name = lockAt(CRASHING);
    try (RealRedis added = RealRedis.start("--cluster-enabled", "yes")) {
      cluster.moveSlot("holdfast:{" + name + "}", CRASHING, added);
      // Lettuce takes its topology from any node, and would keep a stale one until its next
      // refresh.
      cluster.awaitKnownAsMaster(added);
      Lease lease = client.lock(name).acquire();
      RawRedis.at(added.port()).awaitTrackedKey();

      inTime()
          .until(() -> {
            RawRedis.at(added.port()).command("DEL", "holdfast:{" + name + "}");
            return lease.state() == LeaseState.LOST;
          });
    }
  }

  /** Happens briefly during a failover. */
  @Test
  void acquire_whileTwoMastersRedirectToEachOther_isRetried() throws Exception {
    String name = lockAt(CRASHING);
    String slot = cluster.at(0, "CLUSTER", "KEYSLOT", name).substring(1).strip();
    cluster.assign(CRASHING, slot, 0);
    cluster.assign(0, slot, CRASHING);
    DistributedLock lock = client.lock(name);

    assertThatThrownBy(() -> lock.tryAcquire(Duration.ofMillis(200)))
        .hasMessageContaining("which is changing masters; it is tried again");
    cluster.assign(CRASHING, slot, CRASHING);
    assertThat(lock.acquire().isHeld()).isTrue();
  }

  /** The node keeps running, and answers CLUSTERDOWN instead of a redirect. */
  @Test
  void removedMaster_ofAnIdleClient_isReplacedAtTheNextRequest() throws Exception {
    String name = lockAt(CRASHING);
    client.lock(name).acquire().release();

    cluster.remove(CRASHING);

    assertThat(client.lock(name).acquire().isHeld()).isTrue();
  }

  /** The node keeps running, so the client's connection stays open. */
  @Test
  void removedNode_isNoLongerUsedForMessages() throws Exception {
    int leaving = subscriptions().get(0);
    int another = (leaving + 1) % 3;
    String name = lockAt(another);
    cluster.remove(leaving);
    cluster.promote(3 + another); // The redirect makes the client refresh its topology.

    inTime()
        .untilAsserted(() -> {
          client.lock(name).acquire().release();
          assertThat(subscriptions()).isNotEmpty().doesNotContain(leaving);
        });
  }

  /** Returns the nodes on which the client has subscribed to its own channel. */
  private List<Integer> subscriptions() {
    return IntStream.range(0, 6)
        .filter(node -> cluster.at(node, "PUBSUB", "CHANNELS").contains(":inbox:"))
        .boxed()
        .toList();
  }
}
