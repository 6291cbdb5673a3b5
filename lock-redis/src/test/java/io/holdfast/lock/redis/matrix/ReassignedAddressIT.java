package io.holdfast.lock.redis.matrix;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static io.holdfast.lock.redis.testing.ServerFixture.HELD_FOR_AN_HOUR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.redis.testing.LinkedCluster;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TcpLink;
import io.holdfast.lock.redis.testing.TcpLink.Failure;
import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** A server loses its address, as a pod does, and another deployment may get that address. */
@DisplayName("[real] A reassigned address")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class ReassignedAddressIT extends MatrixFixture {

  private static final String LINKED = LinkedCluster.name("job", true);
  private static final String HEALTHY = LinkedCluster.name("job", false);

  /** Shorter than the 20 seconds after which a ping or a periodic refresh could help. */
  private static final Duration SOON = Duration.ofSeconds(15);

  private static String at(RealRedis server, String... words) {
    return RawRedis.at(server.port()).command(words);
  }

  private static long calls(RealRedis server, String command) {
    return ServerFixture.calls(at(server, "INFO", "commandstats"), command);
  }

  /** Starts a cluster of one node, with a higher epoch than a new cluster has. */
  private RealRedis singleNodeCluster() {
    return withAllSlots(closed(RealRedis.start("--cluster-enabled", "yes")));
  }

  private static RealRedis withAllSlots(RealRedis node) {
    at(node, "CLUSTER", "SET-CONFIG-EPOCH", "100");
    at(node, "CONFIG", "SET", "cluster-announce-ip", "127.0.0.1");
    at(
        node,
        Stream.concat(
                Stream.of("CLUSTER", "ADDSLOTS"),
                IntStream.range(0, 16_384).mapToObj(Integer::toString))
            .toArray(String[]::new));
    return node;
  }

  /** Gives a node of a cluster a new address. */
  private TcpLink announceNewLink(RealRedis node) throws Exception {
    TcpLink link = closed(new TcpLink(node.port()));
    at(node, "CONFIG", "SET", "cluster-announce-port", Integer.toString(link.port()));
    inTime().until(() -> at(node, "CLUSTER", "NODES").contains(":" + link.port() + "@"));
    inTime().until(() -> at(node, "CLUSTER", "INFO").contains("cluster_state:ok"));
    return link;
  }

  private LockClient connectToCluster(String seed) throws InterruptedException {
    LockClient client = settings().cluster().uri(seed).defaultOptions(HELD_FOR_AN_HOUR).connect();
    client.lock(LINKED).acquire().release();
    return client;
  }

  private static void awaitQueries(RealRedis node, int count) {
    await()
        .atMost(SOON)
        .until(() -> calls(node, "cluster|nodes") + calls(node, "cluster") >= count);
  }

  private static void awaitGrantBy(RealRedis server, LockClient client, String name) {
    await()
        .atMost(SOON)
        .ignoreExceptions()
        .until(() -> {
          try (Lease lease = client.lock(name).tryAcquire().orElseThrow()) {
            return at(server, "KEYS", "*").contains("{" + lease.lockName() + "}");
          }
        });
  }

  private static void awaitWrongPassword(LockClient client) {
    inTime()
        .untilAsserted(() ->
            assertThatThrownBy(client.lock(LINKED)::tryAcquire)
                .isInstanceOf(LockUnavailableException.class)
                .hasMessageContaining("WRONGPASS"));
  }

  // ---- a cluster

  @Test
  void nodeOfAnotherCluster_doesNotTakeTheClientAway() throws Exception {
    RealRedis stranger = singleNodeCluster();
    LinkedCluster cluster = closed(new LinkedCluster());
    LockClient client = connectToCluster(cluster.healthy.uri());
    Lease lease = client.lock(HEALTHY).acquire();

    cluster.link.reassign(stranger.port());
    awaitQueries(stranger, 6);

    assertThat(lease.isHeld()).isTrue();
    awaitGrantBy(cluster.healthy, client, LinkedCluster.name("next", false));
  }

  /** No request fails there, and a search after one failure ends with about 25 queries. */
  @Test
  @Tag("slow")
  void nodeOfAnotherCluster_isLeftWhenTheMasterReturnsMuchLater() throws Exception {
    RealRedis stranger = singleNodeCluster();
    LinkedCluster cluster = closed(new LinkedCluster());
    LockClient client = connectToCluster(cluster.healthy.uri());
    cluster.link.reassign(stranger.port());
    awaitQueries(stranger, 20);
    awaitQueries(stranger, 45);

    announceNewLink(cluster.linked);

    awaitGrantBy(cluster.linked, client, LINKED);
  }

  /** The other nodes drop an address when another node ID replies at its bus port. */
  @Test
  @Tag("slow")
  @EnabledIf("io.holdfast.server.testing.RealRedis#isVersion7")
  void nodeOfAnotherCluster_thatTheOwnClusterNotices_getsNoMoreRequests() throws Exception {
    LinkedCluster cluster = closed(new LinkedCluster());
    LockClient client = connectToCluster(cluster.healthy.uri());
    cluster.healthy.stop(); // So that the client meets the stranger first.
    cluster.linked.kill();
    String bus = Integer.toString(cluster.linked.port() + 10_000);
    RealRedis stranger =
        withAllSlots(closed(RealRedis.start("--cluster-enabled", "yes", "--cluster-port", bus)));
    inTime().until(() -> at(stranger, "CLUSTER", "INFO").contains("cluster_state:ok"));
    cluster.link.reassign(stranger.port());
    awaitQueries(stranger, 2);

    cluster.healthy.resume();

    await()
        .atMost(SOON)
        .during(Duration.ofSeconds(2))
        .untilAsserted(() ->
            assertThatThrownBy(client.lock(LINKED)::tryAcquire)
                .isInstanceOf(LockUnavailableException.class));
  }

  @Test
  void nodeOfAnotherCluster_atTheOnlyKnownAddress_isLeftForTheSeed() throws Exception {
    RealRedis stranger = singleNodeCluster();
    RealRedis own = singleNodeCluster();
    TcpLink former = announceNewLink(own);
    LockClient client = connectToCluster(own.uri());
    announceNewLink(own);

    former.reassign(stranger.port());

    awaitGrantBy(own, client, LINKED);
  }

  @Test
  void clusterThatWasCreatedAgain_isFoundAtTheSeed() throws Exception {
    RealRedis next = singleNodeCluster();
    TcpLink seed = announceNewLink(singleNodeCluster());
    LockClient client = connectToCluster(seed.uri());
    TcpLink announced = announceNewLink(next);

    seed.reassign(next.port());
    await().atMost(SOON).until(() -> announced.accepted() > 1); // A refresh alone needs one.
    awaitGrantBy(next, client, LINKED);
    seed.close();

    awaitGrantBy(next, client, HEALTHY);
  }

  @Test
  void masterWithANewAddress_whoseOldOneIsSilent_keepsItsLeases() throws Exception {
    LinkedCluster cluster = closed(new LinkedCluster());
    LockClient client = connectToCluster(cluster.healthy.uri());

    assertFollows(client, cluster.linked, cluster.link);
  }

  @Test
  void onlyMasterWithANewAddress_whoseOldOneIsSilent_isFoundAtTheSeed() throws Exception {
    RealRedis master = singleNodeCluster();
    TcpLink former = announceNewLink(master);

    assertFollows(connectToCluster(master.uri()), master, former);
  }

  @Test
  @Tag("slow")
  void masterWithANewAddress_thatHasLostALock_endsItsLeaseBeforeTheRenewal() throws Exception {
    LinkedCluster cluster = closed(new LinkedCluster());
    LockClient client = connectToCluster(cluster.healthy.uri());
    Lease lease = client.lock(LinkedCluster.name("held", true)).acquire();
    RawRedis.at(cluster.linked.port()).awaitTrackedKey();
    cluster.link.fail(Failure.DROPS_PACKETS);
    at(cluster.linked, "FLUSHALL");

    announceNewLink(cluster.linked);
    awaitGrantBy(cluster.linked, client, LINKED);

    await().atMost(SOON).until(() -> !lease.isHeld());
  }

  private void assertFollows(LockClient client, RealRedis master, TcpLink former) throws Exception {
    Lease lease = client.lock(LinkedCluster.name("held", true)).acquire();

    former.fail(Failure.DROPS_PACKETS);
    announceNewLink(master);
    long movedAt = System.nanoTime();

    awaitGrantBy(master, client, LINKED);
    System.out.println("A call succeeded after " + Duration.ofNanos(System.nanoTime() - movedAt));
    assertThat(lease.isHeld()).isTrue();
    lease.release();
    inTime().until(() -> !at(master, "KEYS", "*").contains(lease.lockName()));
  }

  // ---- the manual's advice: one password for each deployment

  private static RealRedis withPassword(RealRedis server, String password) {
    RawRedis.at(server.port()).createUser("app", password);
    return server;
  }

  @Test
  void nodeOfAnotherCluster_withAnotherPassword_grantsNoLock() throws Exception {
    RealRedis stranger = withPassword(singleNodeCluster(), "theirs");
    LinkedCluster cluster = closed(new LinkedCluster());
    List.of(cluster.linked, cluster.healthy).forEach(node -> withPassword(node, "ours"));
    LockClient client = connectToCluster("redis://app:ours@127.0.0.1:" + cluster.healthy.port());

    cluster.link.reassign(stranger.port());

    awaitWrongPassword(client);
    assertThat(at(stranger, "DBSIZE")).isEqualTo(":0\r\n");
  }

  @Test
  void strangerBehindTheSentinels_withAnotherPassword_grantsNoLock() throws Exception {
    RealRedis stranger = withPassword(closed(RealRedis.start()), "theirs");
    TcpLink master = closed(new TcpLink(withPassword(closed(RealRedis.start()), "ours").port()));
    RealRedis sentinel = closed(RealRedis.startSentinel(master.port()));
    LockClient client =
        settings()
            .uri("redis-sentinel://app:ours@127.0.0.1:" + sentinel.port() + "#main")
            .connect();

    master.reassign(stranger.port());

    awaitWrongPassword(client);
    assertThat(at(stranger, "DBSIZE")).isEqualTo(":0\r\n");
  }

  @Test
  void sentinelOfAnotherMaster_withAnotherPassword_isNotFollowed() throws Exception {
    RealRedis master = closed(RealRedis.start());
    RealRedis otherMaster = closed(RealRedis.start());
    RealRedis stranger = sentinel(otherMaster, "theirs", 100);
    TcpLink first = closed(new TcpLink(sentinel(master, "ours", 1).port()));
    String uri =
        "redis-sentinel://127.0.0.1:%s,127.0.0.1:%s#main"
            .formatted(first.port(), sentinel(master, "ours", 1).port());
    LockClient client = settings().uri(uri).sentinelUser("app", "ours").connect();
    int before = first.accepted();

    first.reassign(stranger.port());
    at(master, "CLIENT", "KILL", "TYPE", "normal"); // The client queries all Sentinels again.
    inTime().until(() -> first.accepted() >= before + 3);

    awaitGrantBy(master, client, LINKED);
    assertThat(calls(otherMaster, "hello")).isZero();
  }

  private RealRedis sentinel(RealRedis master, String password, int epoch) {
    return withPassword(
        closed(RealRedis.startSentinel(master.port(), "sentinel config-epoch main " + epoch)),
        password);
  }
}
