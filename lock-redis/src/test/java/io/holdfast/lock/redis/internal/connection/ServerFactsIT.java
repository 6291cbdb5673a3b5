package io.holdfast.lock.redis.internal.connection;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** The run id changes whenever a server may have lost locks, and otherwise stays the same. */
@DisplayName("[real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class ServerFactsIT {

  private final RealRedis server = start();
  private final RealRedis other = start();

  /** Without the delay of five seconds before each synchronization. */
  private static RealRedis start() {
    return RealRedis.start("--repl-diskless-sync-delay", "0");
  }

  @AfterEach
  void stop() {
    server.close();
    other.close();
  }

  private static String command(RealRedis on, String... words) {
    try (RespClient client = on.client()) {
      return client.command(words);
    }
  }

  private static String runId(RealRedis of) {
    return ServerInfo.facts(command(of, "INFO"), "unknown").runId();
  }

  private static void replicate(RealRedis replica, RealRedis master) {
    command(replica, "REPLICAOF", "127.0.0.1", Integer.toString(master.port()));
    inTime().until(() -> command(replica, "INFO", "replication").contains("link_status:up"));
  }

  private static void promote(RealRedis replica) {
    command(replica, "REPLICAOF", "NO", "ONE");
  }

  @Test
  void restart_changesRunId() {
    String before = runId(server);

    server.restart();

    assertThat(runId(server)).isNotEqualTo(before);
  }

  @Test
  void masterThatWasAReplicaByMistake_hasAnotherRunId() {
    String before = runId(server);

    replicate(server, other);
    promote(server);

    assertThat(runId(server)).isNotEqualTo(before);
  }

  @Test
  void masterThatWasAReplicaOfTheSameServerAgain_hasAnotherRunId() {
    replicate(server, other);
    promote(server);
    String before = runId(server);

    replicate(server, other);
    command(other, "SET", "key", "value");
    inTime().until(() -> command(server, "GET", "key").contains("value"));
    promote(server);

    assertThat(runId(server)).isNotEqualTo(before);
  }

  @Test
  void masterWithAReplica_keepsItsRunId() {
    String before = runId(server);

    replicate(other, server);
    promote(other);

    assertThat(runId(server)).isEqualTo(before);
  }

  @Test
  void failoverAndBack_changesRunId() {
    String before = runId(server);
    replicate(other, server);

    promote(other);
    replicate(server, other);
    promote(server);

    assertThat(runId(server)).isNotEqualTo(before);
  }
}
