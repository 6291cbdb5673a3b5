package io.holdfast.lock.redis.matrix;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A holder and a waiter while the cluster changes. */
@DisplayName("[embedded] Cluster that changes")
@Tag("ci")
class ClusterChangesIT extends MatrixFixture {

  private static final String NAME = "job";
  private static final String KEY = "holdfast:{job}";

  private ClusterTopology cluster;
  private Lease lease;
  private CompletableFuture<Lease> waiting;

  @BeforeEach
  void start() throws Exception {
    // A pause must not start a failover.
    cluster = closed(Topology.cluster(3, 1, Duration.ofSeconds(3)));
    LockClient holder = connect();
    LockClient waiter = connect();
    lease = holder.lock(NAME).acquire();
    waiting = waiter.lock(NAME).acquireAsync().toCompletableFuture();
    await().until(() -> at(cluster.masterOf(KEY), "EXISTS", KEY + ":queue").equals(":1\r\n"));
  }

  private LockClient connect() {
    Settings.Builder builder =
        settings()
            .cluster()
            .defaultOptions(
                LockOptions.builder()
                    .leaseTime(Duration.ofSeconds(30))
                    .waitTime(Duration.ofMinutes(1))
                    .build());
    cluster.uris().forEach(builder::uri);
    return builder.connect();
  }

  private static String at(InMemoryRedis node, String... words) {
    return RawRedis.at(node.port()).command(words);
  }

  /** The lease is still held, and its release grants the lock to the waiter. */
  private void assertLeaseAndWaiterAreKept() throws Exception {
    await()
        .atMost(Duration.ofSeconds(30))
        .ignoreExceptions() // Until the cluster serves again.
        .until(() -> at(cluster.masterOf(KEY), "EXISTS", KEY).equals(":1\r\n"));
    assertThat(lease.isHeld()).isTrue();
    assertThat(waiting).isNotDone();
    // Unconfirmed if the client does not know the new master yet; it then retries the release.
    assertThat(lease.release()).isIn(ReleaseResult.RELEASED, ReleaseResult.UNCONFIRMED);
    assertThat(waiting.get(15, SECONDS).fencingToken()).isGreaterThan(lease.fencingToken());
  }

  @Test
  @Tag("failover")
  void slotMove_keepsLeaseAndWaiter() throws Exception {
    cluster.moveSlotOf(KEY, cluster.masters().stream().filter(this::isElsewhere).findAny().get());

    assertLeaseAndWaiterAreKept();
  }

  private boolean isElsewhere(InMemoryRedis master) {
    return master != cluster.masterOf(KEY);
  }

  @Test
  @Tag("failover")
  void replicaPromotion_keepsLeaseAndWaiter() throws Exception {
    cluster.promote(cluster.replicasOf(cluster.masterOf(KEY)).get(0));

    assertLeaseAndWaiterAreKept();
  }

  @Test
  void masterCrash_keepsReplicatedLeaseAndWaiter() throws Exception {
    InMemoryRedis master = cluster.masterOf(KEY);
    InMemoryRedis replica = cluster.replicasOf(master).get(0);
    await().until(() -> at(replica, "DBSIZE").equals(at(master, "DBSIZE")));

    master.close();

    assertLeaseAndWaiterAreKept();
  }
}
