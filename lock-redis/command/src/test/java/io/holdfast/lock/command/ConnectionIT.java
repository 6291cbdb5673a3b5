package io.holdfast.lock.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.TlsCertificate;
import io.holdfast.server.embedded.Topology;
import io.holdfast.server.testing.RealRedis;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The connection settings with a real server that requires a password. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Execution(ExecutionMode.CONCURRENT)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs POSIX programs")
@Tag("ci")
class ConnectionIT {

  private static final String PASSWORD = "s3cret/word";

  private static RealRedis redis;

  @BeforeAll
  static void start() {
    redis = RealRedis.start("--requirepass", PASSWORD);
  }

  @AfterAll
  static void stop() {
    redis.close();
  }

  private Command.Result run(String password, String... options) {
    String[] arguments = new String[options.length + 5];
    System.arraycopy(options, 0, arguments, 0, options.length);
    String[] command = {"-p", Integer.toString(redis.port()), "run", "job", "true"};
    System.arraycopy(command, 0, arguments, options.length, command.length);
    return Command.call(Map.of("REDISCLI_AUTH", password), arguments);
  }

  @Test
  void password_fromTheEnvironment_isUsed() {
    assertThat(run(PASSWORD)).isEqualTo(new Command.Result(0, "", ""));
  }

  @Test
  void password_withAUser_isUsed() {
    assertThat(run(PASSWORD, "--user", "default").status()).isZero();
  }

  @Test
  void sentinels_withTheirOwnLogin_areUsedOrNameItsSettings() {
    try (RealRedis sentinel =
        RealRedis.startSentinel(
            redis.port(),
            "sentinel auth-pass main " + PASSWORD,
            "requirepass watch",
            "user few on >other &* +@all")) {
      String ls = "ls -u redis-sentinel://127.0.0.1:%d#main".formatted(sentinel.port());

      assertThat(call(ls, "watch").status()).isZero();
      assertThat(call(ls + " --sentinel-user few", "other").status()).isZero();
      assertThat(call(ls, "").errors()).contains("NOAUTH", "HOLDFAST_SENTINEL_PASSWORD");
      assertThat(call(ls + " --sentinel-user few", "").errors())
          .contains("--sentinel-user needs a password: set HOLDFAST_SENTINEL_PASSWORD");
    }
  }

  private static Command.Result call(String line, String sentinelPassword) {
    return Command.call(
        Map.of("REDISCLI_AUTH", PASSWORD, "HOLDFAST_SENTINEL_PASSWORD", sentinelPassword),
        line.split(" "));
  }

  @Test
  void wrongPassword_isReportedWithoutIt() {
    Command.Result result = run("wr0ng");

    assertThat(result.status()).isEqualTo(69);
    assertThat(result.errors()).startsWith("holdfast: Cannot connect").doesNotContain("wr0ng");
  }

  @Test
  void missingPassword_isReported() {
    assertThat(run("").status()).isEqualTo(69);
  }

  @Test
  void password_asAnArgument_isRefused() {
    Command.Result result = run("", "-a", PASSWORD);

    assertThat(result.status()).isEqualTo(64);
    assertThat(result.errors()).contains("set REDISCLI_AUTH").doesNotContain(PASSWORD);
  }

  @Test
  void missingServer_isReported() {
    int closedPort;
    try (RealRedis gone = RealRedis.start()) {
      closedPort = gone.port();
    }
    Command.Result result =
        Command.call(Map.of(), "-p", Integer.toString(closedPort), "run", "job", "true");

    assertThat(result.status()).isEqualTo(69);
    assertThat(result.errors()).contains("connection refused").hasLineCount(1);
  }

  @Test
  void tls_besideAUri_isUsed() {
    TlsCertificate certificate = TlsCertificate.selfSigned("127.0.0.1");
    try (InMemoryRedis server = InMemoryRedis.builder().tls(certificate).start()) {
      String uri = "redis://127.0.0.1:" + server.tlsPort();
      String authority = certificate.file().toString();

      assertThat(
              Command.call(
                  Map.of(), "-u", uri, "--tls", "--cacert", authority, "run", "job", "true"))
          .isEqualTo(new Command.Result(0, "", ""));
    }
  }

  @Test
  void silentServers_areNotTakenForACluster() {
    try (RealRedis a = RealRedis.start();
        RealRedis b = RealRedis.start();
        RealRedis c = RealRedis.start()) {
      List.of(a, b, c).forEach(RealRedis::stop);

      Command.Result result =
          Command.call(Map.of(), "-u", a.uri(), "-u", b.uri(), "-u", c.uri(), "run", "job", "true");

      assertThat(result.status()).isEqualTo(69);
      assertThat(result.errors())
          .contains(a.uri() + " did not reply in time", c.uri() + " did not reply in time");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-Ex", "-E256", "--longest-lease-time=x", "--longest-lease-time=0"})
  void invalidOption_thatAFreeLockWouldNotNeed_isRefusedBeforeTheProgramRuns(String option) {
    Command.Result result =
        Command.call(
            Map.of("REDISCLI_AUTH", PASSWORD), "run", option, "-p" + redis.port(), "job", "true");

    assertThat(result.status()).isEqualTo(64);
    assertThat(result.errors()).contains("must be");
  }

  @Test
  void certificate_withoutTls_warnsOfClearText() {
    Command.Result result =
        run(PASSWORD, "--cacert", TlsCertificate.selfSigned("a").file().toString());

    assertThat(result.status()).isZero();
    assertThat(result.errors()).contains("Connecting in clear text");
  }

  @Test
  @Tag("slow")
  void nodesOfACluster_areNotTakenForAQuorum() {
    try (ClusterTopology cluster = Topology.cluster(3, 1)) {
      String replica = cluster.replicasOf(cluster.masters().get(0)).get(0).uri();

      assertThat(List.of(String.join(",", cluster.uris()), replica))
          .map(uris -> Command.call(Map.of(), "-u", uris, "run", "job", "true"))
          .containsOnly(new Command.Result(0, "", ""));
    }
  }
}
