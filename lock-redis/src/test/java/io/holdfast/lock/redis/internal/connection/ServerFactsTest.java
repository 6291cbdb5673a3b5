package io.holdfast.lock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.ServerFacts;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ServerFactsTest {

  private static final String MASTER =
      String.join(
          "\r\n",
          "# Server",
          "redis_mode:standalone",
          "run_id:abc",
          "uptime_in_seconds:42",
          "",
          "# Replication",
          "role:master",
          "");

  @Test
  void parse_ofMaster_returnsRunIdAndUptime() {
    assertThat(ServerInfo.facts(MASTER, "unknown"))
        .isEqualTo(new ServerFacts("abc", Duration.ofSeconds(42), null, false, false));
  }

  @Test
  void uptime_afterServerClockWasSetBack_isZero() {
    String setBack = MASTER.replace("uptime_in_seconds:42", "uptime_in_seconds:-3600");

    assertThat(ServerInfo.facts(setBack, "unknown").uptime()).isZero();
  }

  @Test
  void parse_ofReplica_returnsItsMaster() {
    String replica = MASTER.replace("role:master", "role:slave\r\nmaster_host:h\r\nmaster_port:7");

    assertThat(ServerInfo.facts(replica, "unknown").replicaOf()).isEqualTo("h:7");
  }

  @Test
  void parse_ofActiveReplicaOfKeyDb_returnsItsMaster() {
    String role = "role:active-replica\r\nmaster_host:h\r\nmaster_port:7";

    assertThat(ServerInfo.facts(MASTER.replace("role:master", role), "unknown").replicaOf())
        .isEqualTo("h:7");
  }

  @Test
  void runId_ofMasterThatWasNeverAReplica_isThatOfTheServer() {
    String master = MASTER + "master_replid2:" + "0".repeat(40) + "\r\nsecond_repl_offset:-1\r\n";

    assertThat(ServerInfo.facts(master, "unknown").runId()).isEqualTo("abc");
  }

  @Test
  void parse_ofClusterNode_isClustered() {
    assertThat(ServerInfo.facts(MASTER.replace("standalone", "cluster"), "").clustered()).isTrue();
  }

  @Test
  void parse_ofValkeyClusterNode_isClustered() {
    String valkey = MASTER.replace("redis_mode:standalone", "server_mode:cluster");

    assertThat(ServerInfo.facts(valkey, "").clustered()).isTrue();
  }

  @Test
  void syncsEveryWrite_requiresAppendOnlyFileAndFsyncAlways() {
    String withFile = MASTER + "aof_enabled:1\r\n";

    assertThat(ServerInfo.facts(withFile, "always").syncsEveryWrite()).isTrue();
    assertThat(ServerInfo.facts(withFile, "everysec").syncsEveryWrite()).isFalse();
    assertThat(ServerInfo.facts(MASTER, "always").syncsEveryWrite()).isFalse();
  }

  @Test
  void syncsEveryWrite_ofMasterThatWasAReplica_isFalse() {
    String promoted = MASTER + "aof_enabled:1\r\nmaster_replid2:def\r\nsecond_repl_offset:7\r\n";

    assertThat(ServerInfo.facts(promoted, "always").syncsEveryWrite()).isFalse();
  }

  @Test
  void parse_ofInvalidInfo_isRejected() {
    for (String bad : new String[] {"", "run_id:abc", "run_id:abc\r\nuptime_in_seconds:x"}) {
      assertThatThrownBy(() -> ServerInfo.facts(bad, ""))
          .isInstanceOf(BackendException.class)
          .hasMessageContaining("run_id");
    }
  }
}
