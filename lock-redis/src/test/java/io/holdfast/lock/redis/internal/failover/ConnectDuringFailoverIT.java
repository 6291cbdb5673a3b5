package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.internal.connection.Endpoint;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RealCluster;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.lock.redis.testing.ReplicatedServers;
import io.holdfast.server.testing.RealRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** A client that starts while another server becomes the master. */
@DisplayName("[real] connect")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 5, unit = MINUTES)
@ExtendWith(RedisWarmUp.class)
@Tag("ci")
class ConnectDuringFailoverIT {

  private static final LockOptions PATIENT =
      LockOptions.builder().waitTime(Duration.ofSeconds(30)).build();

  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();

  @AfterEach
  void closeAll() throws Exception {
    while (!toClose.isEmpty()) {
      toClose.pop().close();
    }
  }

  private <T extends AutoCloseable> T closed(T closeable) {
    toClose.push(closeable);
    return closeable;
  }

  private static void assertLocks(LockClient client) throws InterruptedException {
    assertLocks(client, "job");
  }

  private static void assertLocks(LockClient client, String name) throws InterruptedException {
    try (Lease lease = client.lock(name).acquire()) {
      assertThat(lease.isHeld()).isTrue();
    }
  }

  private static LockClient connect(RedisLocks.Builder builder) {
    return builder
        .hazards(HazardPolicy.OFF)
        .connectTimeout(Duration.ofSeconds(30))
        .defaultOptions(PATIENT)
        .connect();
  }

  private RealRedis sentinelOf(ReplicatedServers servers) {
    RealRedis sentinel = closed(RealRedis.startSentinel(servers.master().port()));
    RawRedis watching = RawRedis.at(sentinel.port());
    watching.command("SENTINEL", "SET", "main", "down-after-milliseconds", "1000");
    watching.command("SENTINEL", "SET", "main", "failover-timeout", "5000");
    inTime()
        .until(
            () -> watching.command("SENTINEL", "REPLICAS", "main").contains("master-link-status"));
    return sentinel;
  }

  private static String uri(RealRedis sentinel) {
    return "redis-sentinel://127.0.0.1:" + sentinel.port() + "#main";
  }

  @Test
  void connect_whileMasterIsDown_waitsForTheNextOne() throws Exception {
    ReplicatedServers servers = closed(ReplicatedServers.start());
    RealRedis sentinel = sentinelOf(servers);

    servers.master().kill();

    assertLocks(closed(connect(RedisLocks.builder().uri(uri(sentinel)))));
  }

  @Test
  void connect_duringPlannedFailover_alwaysSucceeds() throws Exception {
    ReplicatedServers servers = closed(ReplicatedServers.start());
    RealRedis sentinel = sentinelOf(servers);
    RawRedis watching = RawRedis.at(sentinel.port());
    inTime().until(() -> watching.command("SENTINEL", "FAILOVER", "main").equals("+OK\r\n"));

    boolean isOver;
    int clients = 0;
    do {
      isOver = watching.command("SENTINEL", "MASTER", "main").contains("flags\r\n$6\r\nmaster\r\n");
      try (LockClient client = connect(RedisLocks.builder().uri(uri(sentinel)))) {
        assertLocks(client, "job:" + clients++); // A release may be lost with the old master.
      }
    } while (!isOver);
  }

  @Test
  void connect_toClusterWithoutOneMaster_waitsForItsReplica() throws Exception {
    RealCluster cluster = closed(RealCluster.start(3));
    RedisLocks.Builder builder = RedisLocks.builder().cluster();
    cluster.nodes().forEach(node -> builder.uri(node.uri()));

    cluster.nodes().get(cluster.masterOf("holdfast:{job}")).kill();

    assertLocks(closed(connect(builder)));
  }

  /** As a name whose address changes does. */
  @Test
  void connect_toNameThatMoves_looksItUpAgain() {
    ReplicatedServers servers = closed(ReplicatedServers.start());
    RedisClient client = RedisClient.create();
    closed(client::shutdown);
    AtomicInteger lookups = new AtomicInteger();
    Route name =
        new Route() {
          @Override
          public String description() {
            return "redis://db";
          }

          @Override
          public CompletionStage<Destination> find() {
            RealRedis now = lookups.incrementAndGet() < 3 ? servers.replica() : servers.master();
            return CompletableFuture.completedStage(
                Destination.at(client, RedisURI.create(now.uri())));
          }
        };
    Master connection =
        new Master(
            name,
            new Endpoint("redis://db", client, Duration.ofSeconds(5), "holdfast"),
            Duration.ofSeconds(30));
    closed(connection);

    assertThat(connection.connect().hello().isReplica()).isFalse();
    assertThat(lookups).hasValue(3);
  }

  @Test
  void addressOfAMachine_isFixed_andNameMayMove() {
    assertThat(List.of("redis://127.0.0.1", "redis://[::1]", "redis://localhost"))
        .allMatch(uri -> Route.isFixed(RedisURI.create(uri)));
    assertThat(Route.isFixed(RedisURI.create("redis://db.example"))).isFalse();
  }
}
