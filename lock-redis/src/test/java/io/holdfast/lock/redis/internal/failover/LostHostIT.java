package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.testing.RealRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The master's host vanishes: every packet to it and from it is dropped. The host is a network
 * namespace of this test, which only root can create. Other users need {@code sudo} without a
 * password.
 */
@DisplayName("[real] Sentinel")
@Tag("failover")
@EnabledIf("canCreateHosts")
@Timeout(value = 5, unit = MINUTES)
@ExtendWith(RedisWarmUp.class)
class LostHostIT {

  private static final String HOST = "holdfast-lost-host";
  private static final String NEAR = "10.203.17.1";
  private static final String FAR = "10.203.17.2";
  private static final int PORT = 6379;
  private static final String USER = System.getProperty("user.name");
  private static final String AS_ROOT = USER.equals("root") ? "" : "sudo --non-interactive ";

  private static final LockOptions PATIENT =
      LockOptions.builder()
          .leaseTime(Duration.ofMinutes(1))
          .waitTime(Duration.ofMinutes(1))
          .build();

  private Process master;
  private RealRedis replica;
  private RealRedis sentinel;

  static boolean canCreateHosts() throws Exception {
    return (AS_ROOT.isEmpty()
            || (Files.isExecutable(Path.of("/usr/bin/sudo"))
                && start("true").start().waitFor() == 0))
        && Files.isExecutable(Path.of("/usr/sbin/ip"))
        && Files.isExecutable(Path.of("/usr/sbin/iptables"))
        && RealRedis.isAvailable();
  }

  @BeforeEach
  void start() throws Exception {
    run("ip netns add " + HOST);
    run("ip link add holdfast0 type veth peer name holdfast1 netns " + HOST);
    run("ip address add " + NEAR + "/30 dev holdfast0");
    run("ip link set holdfast0 up");
    onHost("ip address add " + FAR + "/30 dev holdfast1");
    onHost("ip link set holdfast1 up");
    // The server belongs to the test's user, who could not end a process of root.
    String server = "setpriv --reuid " + USER + " redis-server --protected-mode no --appendonly no";
    master = start("ip netns exec " + HOST + " " + server).start();
    replica =
        RealRedis.start(
            "--bind", "127.0.0.1", NEAR, "--protected-mode", "no", "--replicaof", FAR, "6379");
    inTime().until(() -> atReplica("INFO", "replication").contains("link_status:up"));
    sentinel =
        RealRedis.startSentinel(
            replica.port(),
            "sentinel monitor far %s %d 1".formatted(FAR, PORT),
            "sentinel down-after-milliseconds far 2000",
            "sentinel failover-timeout far 5000");
    inTime()
        .until(() ->
            RawRedis.at(sentinel.port())
                .command("SENTINEL", "REPLICAS", "far")
                .contains("master-link-status"));
  }

  @AfterEach
  void stop() throws Exception {
    sentinel.close();
    replica.close();
    master.descendants().forEach(ProcessHandle::destroyForcibly);
    master.destroyForcibly().waitFor();
    run("ip link delete holdfast0");
    run("ip netns delete " + HOST);
  }

  private static ProcessBuilder start(String command) throws IOException {
    return new ProcessBuilder(List.of((AS_ROOT + command).split(" ")))
        .directory(Files.createTempDirectory("holdfast-host").toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD);
  }

  private static void run(String command) throws Exception {
    assertThat(start(command).start().waitFor()).describedAs(command).isZero();
  }

  private static void onHost(String command) throws Exception {
    run("ip netns exec " + HOST + " " + command);
  }

  private String atReplica(String... words) {
    return RawRedis.at(replica.port()).command(words);
  }

  @Test
  void unreachableMaster_isReplacedByMasterFromSentinel() throws Exception {
    try (LockClient client =
        RedisLocks.builder()
            .uri("redis-sentinel://127.0.0.1:" + sentinel.port() + "#far")
            .hazards(HazardPolicy.OFF)
            .defaultOptions(PATIENT)
            .connect()) {
      Lease lease = client.lock("job").acquire();
      inTime().until(() -> atReplica("EXISTS", "holdfast:{job}").equals(":1\r\n"));

      onHost("iptables -A INPUT -j DROP");
      onHost("iptables -A OUTPUT -j DROP");

      assertThat(client.lock("another").acquire().isHeld()).isTrue();
      inTime().until(() -> lease.state() == LeaseState.HELD);
      assertThat(atReplica("EXISTS", "holdfast:{another}")).isEqualTo(":1\r\n");
    }
  }
}
