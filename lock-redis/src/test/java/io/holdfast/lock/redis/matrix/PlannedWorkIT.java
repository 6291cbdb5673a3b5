package io.holdfast.lock.redis.matrix;

import static io.holdfast.lock.redis.matrix.Operator.awaitReply;
import static io.holdfast.lock.redis.matrix.Operator.awaitSync;
import static io.holdfast.lock.redis.matrix.Operator.replicate;
import static io.holdfast.lock.redis.matrix.Operator.restart;
import static io.holdfast.lock.redis.matrix.Operator.run;
import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.testing.RealCluster;
import io.holdfast.server.embedded.TlsCertificate;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RealRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Planned work on Redis while a service uses its locks. */
@DisplayName("[real] Planned work")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
class PlannedWorkIT extends MatrixFixture {

  @Test
  void restartOfOneServer_disturbsNothing() throws Exception {
    try (RealRedis server = RealRedis.start();
        Workload service = new Workload(settings().uri(server.uri()))) {
      restart(server);

      service.assertUndisturbed();
    }
  }

  @Test
  void rollingRestartWithSentinel_disturbsNothing() throws Exception {
    try (SentinelSetup setup = new SentinelSetup();
        Workload service =
            new Workload(
                settings().uri("redis-sentinel://127.0.0.1:" + setup.sentinel.port() + "#main"))) {
      RealRedis old = setup.master();
      for (RealRedis replica : setup.servers.subList(1, 3)) {
        restart(replica);
        replicate(replica, old);
      }
      setup.sentinel.restart();
      service.awaitProgress();
      run(old, "CLIENT PAUSE 30000 WRITE");
      setup.failOver();
      restart(old);
      replicate(old, setup.master());

      service.assertUndisturbed();
    }
  }

  @Test
  void rollingRestartOfACluster_disturbsNothing() throws Exception {
    try (RealCluster cluster = startCluster(3);
        Workload service = new Workload(settings().cluster().uri(cluster.nodes().get(0).uri()))) {
      for (int i = 5; i >= 0; i--) {
        RealRedis node = cluster.nodes().get(i);
        if (i < 3) {
          awaitReply(cluster.nodes().get(i + 3), "CLUSTER FAILOVER", "+OK");
          awaitSync(node);
        }
        restart(node);
        outlastPauses(node);
        awaitSync(node);
        for (RealRedis other : cluster.nodes()) {
          inTime()
              .untilAsserted(() ->
                  assertThat(run(other, "CLUSTER NODES")).doesNotContain("fail", "disconnected"));
        }
        service.awaitProgress();
      }

      service.assertUndisturbed();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 1})
  void removingAClusterNode_disturbsNothing(int shards) throws Exception {
    try (RealCluster cluster = startCluster(shards);
        Workload service = new Workload(settings().cluster().uri(cluster.nodes().get(0).uri()))) {
      cluster.remove(0);
      service.awaitProgress();
      cluster.nodes().get(0).kill();

      service.assertUndisturbed();
    }
  }

  private static RealCluster startCluster(int shards) {
    RealCluster cluster = RealCluster.start(shards);
    cluster.nodes().forEach(PlannedWorkIT::outlastPauses);
    return cluster;
  }

  private static void outlastPauses(RealRedis node) {
    awaitReply(node, "CONFIG SET cluster-node-timeout 5000", "+OK");
  }

  @Test
  void rotatingCertificates_disturbsNothing(@TempDir Path dir) throws Exception {
    TlsCertificate old = TlsCertificate.selfSigned("127.0.0.1");
    TlsCertificate next = TlsCertificate.selfSigned("127.0.0.1");
    Path trusted = Files.copy(old.file(), dir.resolve("ca.pem"));
    Path certificate = Files.copy(old.file(), dir.resolve("redis.crt"));
    Path key = Files.copy(old.keyFile(), dir.resolve("redis.key"));
    String port = Integer.toString(FreePort.next());
    try (RealRedis server =
            RealRedis.start(
                "--tls-port",
                port,
                "--tls-cert-file",
                certificate.toString(),
                "--tls-key-file",
                key.toString(),
                "--tls-auth-clients",
                "no");
        Workload service =
            new Workload(settings().uri("rediss://127.0.0.1:" + port).trust(trusted))) {
      Files.writeString(trusted, Files.readString(old.file()) + Files.readString(next.file()));
      Files.writeString(certificate, Files.readString(next.file()));
      Files.writeString(key, Files.readString(next.keyFile()));
      restart(server);
      service.awaitProgress();
      Files.writeString(trusted, Files.readString(next.file()));
      run(server, "CLIENT KILL TYPE normal");

      service.assertUndisturbed();
    }
  }

  @Test
  void restoringABackup_leavesNoOldLock_andTokensRise() throws Exception {
    LockOptions options =
        LockOptions.builder()
            .leaseTime(Duration.ofSeconds(6))
            .waitTime(Duration.ofMinutes(1))
            .build();
    try (RealRedis server = RealRedis.start();
        LockClient client = settings().uri(server.uri()).defaultOptions(options).connect()) {
      Lease inBackup = client.lock("job").acquire();
      run(server, "SAVE");
      inBackup.release();
      Lease later = client.lock("job").acquire();

      server.kill();
      inTime().pollDelay(options.leaseTime()).until(() -> later.state() == LeaseState.LOST);
      server.restart();

      awaitReply(server, "DBSIZE", ":1\r\n"); // The fencing counter of the backup.
      assertThat(client.lock("job").acquire().fencingToken()).isGreaterThan(later.fencingToken());
    }
  }
}
