package io.holdfast.lock.redlock;

import static io.holdfast.lock.testkit.RealTime.awaitRenewal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.testkit.RealTime;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Five real masters that are stopped, killed and restarted empty. */
@DisplayName("[real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@ExtendWith(QuorumWarmUp.class)
@Execution(ExecutionMode.CONCURRENT) // Each test has its own servers, and mostly waits.
@Tag("ci")
class MastersOutageIT {

  private static final String LOCK = "job";
  private static final String KEY = "holdfast:{job}";
  private static final Duration MAX_LEASE = Duration.ofSeconds(3);

  /** For tests that wait for it, or do not mind a request that fails after a pause. */
  private static final Duration NODE_TIMEOUT = Duration.ofMillis(500);

  private static final Duration LONG_NODE_TIMEOUT = Duration.ofSeconds(10);
  private static final LockOptions OPTIONS =
      LockOptions.builder().leaseTime(MAX_LEASE).waitTime(Duration.ofSeconds(10)).build();

  private final List<RealRedis> servers = new ArrayList<>();
  private final List<RedLockClient> clients = new ArrayList<>();

  @BeforeEach
  void start() {
    IntStream.range(0, 5).forEach(i -> servers.add(RealRedis.start()));
  }

  @AfterEach
  void stop() {
    servers.forEach(RealRedis::resume);
    clients.forEach(RedLockClient::close);
    servers.forEach(RealRedis::close);
  }

  private RedLocks.Builder builder(DelayedRestart delayedRestart) {
    return RedLocks.builder()
        .uris(servers.stream().map(RealRedis::uri).toList())
        .defaultOptions(OPTIONS)
        .nodeTimeout(NODE_TIMEOUT)
        .connectTimeout(Duration.ofMinutes(1)) // The first client of a JVM loads all classes.
        .delayedRestart(delayedRestart);
  }

  private RedLockClient connect(DelayedRestart delayedRestart) {
    return connect(builder(delayedRestart));
  }

  private RedLockClient connect(RedLocks.Builder builder) {
    RedLockClient client = builder.connect();
    clients.add(client);
    return client;
  }

  private RedLockClient connect() {
    RedLockClient client = connect(DelayedRestart.NO_NODE);
    inTime().until(() -> client.status().voting() == 5);
    return client;
  }

  /** Connects a client whose leases and requests outlast a pause. */
  private RedLockClient connectPatiently() {
    return connect(
        builder(DelayedRestart.NO_NODE)
            .defaultOptions(RealTime.RENEWED)
            .nodeTimeout(RealTime.RENEWED.leaseTime().dividedBy(2)));
  }

  /** Nodes that miss the short timeout on a busy machine are connected to again. */
  private static ConditionFactory inTime() {
    return await().atMost(Duration.ofMinutes(1));
  }

  private void stop(int count) {
    servers.subList(0, count).forEach(RealRedis::stop);
  }

  private String get(int node) {
    return command(node, "GET", KEY);
  }

  private String command(int node, String... words) {
    try (RespClient client = servers.get(node).client()) {
      return client.command(words);
    }
  }

  private static NodeStatus.State stateOf(RedLockClient client, int node) {
    return client.status().nodes().get(node).state();
  }

  /** {@link QuorumAcquireTest} shows that it does not wait for them. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void acquire_withAMinorityStopped_succeeds(int stopped) throws Exception {
    RedLockClient client = connectPatiently();
    stop(stopped);

    assertThat(client.lock(LOCK).acquire().isHeld()).isTrue();
  }

  /**
   * Only shows that the timeout ends the attempt; QuorumAcquireTest checks the exact time in
   * virtual time.
   */
  @Test
  void acquire_withThreeNodesStopped_failsAtTheNodeTimeout() {
    RedLockClient client = connect();
    stop(3);

    assertThatThrownBy(() -> client.lock(LOCK).tryAcquire())
        .isInstanceOf(LockUnavailableException.class)
        .hasMessageContaining(servers.get(0).uri() + " failed: did not reply within 500 ms");
  }

  @Test
  void failedAcquire_isUndoneOnUnresponsiveNodes() throws Exception {
    LockOptions forAnHour = OPTIONS.toBuilder().leaseTime(RealTime.OUTLASTS_WAITS).build();
    RedLockClient client = connect(builder(DelayedRestart.NO_NODE).defaultOptions(forAnHour));
    stop(3);
    assertThatThrownBy(() -> client.lock(LOCK).tryAcquire())
        .isInstanceOf(LockUnavailableException.class);

    servers.forEach(RealRedis::resume);

    for (int node = 0; node < 5; node++) {
      int index = node;
      inTime().until(() -> get(index).startsWith("$-1"));
    }
  }

  @Test
  void lease_withAMinorityStopped_isRenewedAndReleased() throws Exception {
    RedLockClient client = connectPatiently();
    Lease lease = client.lock(LOCK).acquire();

    stop(2);

    awaitRenewal(lease);
    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void lease_withAMajorityStopped_isLost() throws Exception {
    RedLockClient client = connect();
    Lease lease = client.lock(LOCK).acquire();

    stop(3);

    inTime().until(() -> lease.state() == LeaseState.LOST);
    assertThatThrownBy(() -> client.lock(LOCK).tryAcquire())
        .isInstanceOf(LockUnavailableException.class);
  }

  @Test
  void nodeRestartedEmpty_isLockedAgainForAHeldLease() throws Exception {
    RedLockClient client = connectPatiently();
    Lease lease = client.lock(LOCK).acquire();

    servers.get(0).restart();

    inTime().until(() -> !get(0).startsWith("$-1"));
    inTime().until(() -> lease.state() == LeaseState.HELD);
  }

  @Test
  void nodesThatMayHaveLostLocks_doNotVote() {
    RedLockClient client =
        connect(builder(DelayedRestart.EVERY_NODE).longestLeaseTime(Duration.ofHours(1)));

    inTime()
        .until(() ->
            client.status().nodes().stream()
                .allMatch(node -> node.state() == NodeStatus.State.QUARANTINED));

    assertThatThrownBy(() -> client.lock(LOCK).tryAcquire())
        .isInstanceOf(LockUnavailableException.class)
        .hasMessageContaining("may have lost locks");
  }

  @Test
  void nodesRestartedEmpty_voteAgainAfterTheLongestLeaseTime() throws Exception {
    RedLockClient client = connect(DelayedRestart.EVERY_NODE);
    inTime().until(() -> client.status().voting() == 5);
    Lease lease = client.lock(LOCK).acquire();

    servers.subList(0, 3).forEach(RealRedis::restart);

    assertThat(lease.release()).isNotNull();
    assertThat(client.lock(LOCK).tryAcquire(Duration.ofMinutes(1))).isPresent();
    inTime().until(() -> client.status().voting() == 5);
  }

  @Test
  void masterThatWasAReplicaByMistake_isQuarantined() throws Exception {
    RedLockClient client = connect(DelayedRestart.EVERY_NODE);
    inTime().until(() -> client.status().voting() == 5);

    command(0, "REPLICAOF", "127.0.0.1", Integer.toString(servers.get(1).port()));
    inTime()
        .until(() -> {
          client.lock(LOCK).acquire().release(); // Its requests reach the replica.
          return stateOf(client, 0) == NodeStatus.State.UNREACHABLE;
        });
    command(0, "REPLICAOF", "NO", "ONE");
    inTime().until(() -> stateOf(client, 0) != NodeStatus.State.UNREACHABLE);

    assertThat(stateOf(client, 0)).isEqualTo(NodeStatus.State.QUARANTINED);
  }

  @Test
  void replicaInTheList_isRejected() {
    RealRedis replica =
        RealRedis.start("--replicaof", "127.0.0.1", Integer.toString(servers.get(0).port()));
    try {
      String absent = "redis://127.0.0.1:" + FreePort.next(); // So a quorum needs the replica.

      assertThatThrownBy(() -> RedLocks.connect(servers.get(0).uri(), absent, replica.uri()))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage(
              "%s is a replica of 127.0.0.1:%d; name independent masters only"
                  .formatted(replica.uri(), servers.get(0).port()));
    } finally {
      replica.close();
    }
  }

  @Test
  void nodesThatSyncEveryWrite_voteImmediatelyIfExempted() throws Exception {
    List<RealRedis> durable =
        IntStream.range(0, 3)
            .mapToObj(i -> RealRedis.start("--appendonly", "yes", "--appendfsync", "always"))
            .toList();
    try (RedLockClient client =
        RedLocks.builder()
            .uris(durable.stream().map(RealRedis::uri).toList())
            .nodeTimeout(LONG_NODE_TIMEOUT)
            .delayedRestart(DelayedRestart.EXCEPT_FSYNC_ALWAYS)
            .connect()) {
      inTime()
          .until(() ->
              client.status().nodes().stream()
                  .noneMatch(node -> node.state() == NodeStatus.State.UNREACHABLE));

      assertThat(client.status().voting()).isEqualTo(3);
      assertThat(client.lock(LOCK).tryAcquire()).isPresent();
    } finally {
      durable.forEach(RealRedis::close);
    }
  }
}
