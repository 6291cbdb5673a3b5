package io.holdfast.lock.redis.matrix;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.testing.LogWarnings;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** A master that fails, and the replica that real Sentinels promote. */
@DisplayName("[real] Sentinel")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class SentinelFailoverIT extends MatrixFixture {

  private static final String NAME = "job";
  private static final String KEY = "holdfast:{job}";

  private static final LockOptions PATIENT =
      LockOptions.builder()
          .leaseTime(Duration.ofMinutes(1))
          .waitTime(Duration.ofMinutes(1))
          .build();

  private RealRedis master;
  private RealRedis replica;
  private RealRedis sentinel;

  @BeforeEach
  void start() {
    master = closed(RealRedis.start("--repl-diskless-sync-delay", "0"));
    replica = closed(RealRedis.start("--replicaof", "127.0.0.1", Integer.toString(master.port())));
    inTime().until(() -> atReplica("INFO", "replication").contains("link_status:up"));
    sentinel = closed(RealRedis.startSentinel(master.port()));
    RawRedis watching = RawRedis.at(sentinel.port());
    watching.command("SENTINEL", "SET", "main", "down-after-milliseconds", "2000");
    watching.command("SENTINEL", "SET", "main", "failover-timeout", "5000");
    inTime()
        .until(
            () -> watching.command("SENTINEL", "REPLICAS", "main").contains("master-link-status"));
  }

  private static ConditionFactory inTime() {
    return await().atMost(Duration.ofMinutes(1));
  }

  private String atReplica(String... words) {
    return RawRedis.at(replica.port()).command(words);
  }

  private LockClient connect() {
    return patient()
        .uri("redis-sentinel://127.0.0.1:" + sentinel.port() + "#main")
        .defaultOptions(PATIENT)
        .connect();
  }

  @Test
  void failover_keepsReplicatedLease_andServesWaiter() throws Exception {
    try (LockClient holder = connect();
        LockClient waiter = connect()) {
      Lease lease = holder.lock(NAME).acquire();
      CompletableFuture<Lease> waiting = waiter.lock(NAME).acquireAsync().toCompletableFuture();
      inTime().until(() -> atReplica("EXISTS", KEY, KEY + ":queue").equals(":2\r\n"));

      master.kill();

      assertThat(holder.lock("another").acquire().isHeld()).isTrue(); // At the new master.
      assertThat(lease.isHeld()).isTrue();
      assertThat(waiting).isNotDone();
      assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
      assertThat(waiting.get(30, SECONDS).fencingToken()).isGreaterThan(lease.fencingToken());
    }
  }

  @Test
  void unresponsiveMaster_isReplacedByMasterFromSentinel() throws Exception {
    try (LockClient client = connect()) {
      Lease lease = client.lock(NAME).acquire();
      inTime().until(() -> atReplica("EXISTS", KEY).equals(":1\r\n"));

      master.stop(); // Its connections stay open, but nothing replies.

      assertThat(client.lock("another").acquire().isHeld()).isTrue();
      inTime().until(() -> lease.state() == LeaseState.HELD);
    }
  }

  @Test
  void request_withoutMaster_failsWithAddressOfMaster_notOfSentinels() {
    try (LockClient client = connect()) {
      replica.kill();
      master.kill();
      DistributedLock lock =
          client.lock(NAME, LockOptions.builder().waitTime(Duration.ofMillis(100)).build());

      inTime()
          .untilAsserted(() ->
              assertThatThrownBy(lock::acquire)
                  .hasMessageContaining(
                      "no connection to redis://127.0.0.1:%s (connection refused)"
                          .formatted(master.port())));
    }
  }

  @Test
  void close_logsNoWarning() throws Exception {
    try (LogWarnings warnings = new LogWarnings("io.lettuce")) {
      try (LockClient client = connect()) {
        assertThat(client.lock(NAME).acquire().isHeld()).isTrue();
      }

      assertThat(warnings.soFar()).isEmpty();
    }
  }

  /** The old master accepts writes for about ten more seconds, so the client must leave it. */
  @Test
  void plannedFailover_movesClientToNewMaster_andKeepsLease() throws Exception {
    try (LockClient client = connect()) {
      Lease lease = client.lock(NAME).acquire();
      inTime().until(() -> atReplica("EXISTS", KEY).equals(":1\r\n"));

      inTime()
          .until(() ->
              RawRedis.at(sentinel.port())
                  .command("SENTINEL", "FAILOVER", "main")
                  .equals("+OK\r\n"));

      inTime().until(() -> locksAtTheReplica(client));
      inTime().until(() -> lease.state() == LeaseState.HELD);
    }
  }

  private boolean locksAtTheReplica(LockClient client) throws InterruptedException {
    try (Lease probe = client.lock("probe").acquire()) {
      return probe.isHeld()
          && atReplica("INFO", "replication").contains("role:master")
          && atReplica("EXISTS", "holdfast:{probe}").equals(":1\r\n");
    }
  }
}
