package io.holdfast.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replies of a replica while it loads its master's RDB. */
@Tag("ci")
class LoadingReplicaIT {

  private static final int KEYS = 10_000;

  private final InMemoryRedis master =
      InMemoryRedis.builder()
          .config("repl-diskless-sync", "no")
          .config("repl-backlog-size", "16kb")
          .start();
  private final InMemoryRedis replica = InMemoryRedis.start();
  private final RespClient masterClient = RespClient.connect(master.port());
  private final RespClient replicaClient = RespClient.connect(replica.port());

  LoadingReplicaIT() {
    masterClient.commands(
        IntStream.range(0, KEYS).mapToObj(i -> "SET k" + i + " old").toArray(String[]::new));
  }

  @AfterEach
  void close() {
    masterClient.close();
    replicaClient.close();
    replica.close();
    master.close();
  }

  private void follow() {
    follow(master.port());
  }

  private void follow(int port) {
    assertThat(replicaClient.command("REPLICAOF", "127.0.0.1", Integer.toString(port)))
        .isEqualTo("+OK\r\n");
  }

  private void awaitInfo(String line) {
    await().until(() -> replicaClient.command("INFO").contains("\n" + line + "\r\n"));
  }

  @Test
  void commands_duringLoading_failWithLoadingError() {
    replicaClient.command("CONFIG", "SET", "key-load-delay", "1000");
    follow();
    awaitInfo("loading:1");

    assertThat(replicaClient.command("GET", "k1")).startsWith("-LOADING ");

    replicaClient.command("CONFIG", "SET", "key-load-delay", "0");
    awaitInfo("master_link_status:up");
    assertThat(replicaClient.command("GET", "k1")).isEqualTo("$3\r\nold\r\n");
  }

  @Test
  void restart_withRdb_resynchronizesPartially() {
    follow();
    awaitInfo("master_link_status:up");
    replicaClient.command("SAVE");
    try (InMemoryRedis again =
            InMemoryRedis.builder()
                .config("dir", dirOf(replicaClient))
                .config("replicaof", "127.0.0.1 " + master.port())
                .start();
        RespClient client = RespClient.connect(again.port())) {
      await().until(() -> client.command("INFO").contains("\nmaster_link_status:up\r\n"));

      assertThat(masterClient.command("INFO", "stats"))
          .contains("sync_full:1\r\nsync_partial_ok:1\r\n");
    }
  }

  @Test
  void restart_ofMaster_replicatesKeysThatExpiredMeanwhile() {
    follow();
    awaitInfo("master_link_status:up");
    masterClient.commands("DEBUG SET-ACTIVE-EXPIRE 0", "SET gone 1 PX 1", "SAVE");
    try (InMemoryRedis again = InMemoryRedis.builder().config("dir", dirOf(masterClient)).start();
        RespClient client = RespClient.connect(again.port())) {
      assertThat(client.command("INFO"))
          .contains("\nrdb_last_load_keys_expired:1\r\n")
          .doesNotContain("\nrepl_backlog_histlen:0\r\n");
    }
  }

  @Test
  void longLoad_replicaSendsNewlinesToTheMaster() throws IOException {
    masterClient.command("SAVE");
    byte[] dump = Files.readAllBytes(Path.of(dirOf(masterClient), "dump.rdb"));
    replicaClient.command("CONFIG", "SET", "key-load-delay", "1000");
    try (ServerSocket listening = ScriptedMaster.listen()) {
      follow(listening.getLocalPort());
      try (ScriptedMaster scriptedMaster = ScriptedMaster.of(listening)) {
        scriptedMaster.send(dump, dump.length);

        assertThat(scriptedMaster.lines().readLine()).isEmpty();
      }
    }
    replicaClient.command("CONFIG", "SET", "key-load-delay", "0");
  }

  @Test
  void swapdbLoad_isInterrupted_keepsOldDataAndReplicationId() throws IOException {
    replicaClient.command("CONFIG", "SET", "repl-diskless-load", "swapdb");
    replicaClient.command("SET", "own", "1");
    try (ServerSocket listening = ScriptedMaster.listen()) {
      follow(listening.getLocalPort());
      String replicationId;
      try (ScriptedMaster scriptedMaster = ScriptedMaster.of(listening)) {
        replicationId = scriptedMaster.replicationId();
        scriptedMaster.send("REDIS0010".getBytes(StandardCharsets.ISO_8859_1), 1_000);
      }

      try (ScriptedMaster again = ScriptedMaster.of(listening)) {
        assertThat(again.replicationId()).isEqualTo(replicationId).hasSize(40);
        assertThat(replicaClient.command("GET", "own")).isEqualTo("$1\r\n1\r\n");
      }
    }
  }

  private static String dirOf(RespClient client) {
    return client.command("CONFIG", "GET", "dir").split("\r\n", -1)[4];
  }

  @Test
  void swapdbLoad_reads_returnOldData() {
    replicaClient.command("CONFIG", "SET", "repl-diskless-load", "swapdb");
    follow();
    awaitInfo("master_link_status:up");
    replicaClient.command("CONFIG", "SET", "key-load-delay", "1000");
    replica.stop();
    masterClient.command("CLIENT", "KILL", "TYPE", "replica");
    masterClient.command("SET", "k1", "x".repeat(20_000)); // Exceeds the backlog.
    replica.resume();
    awaitInfo("async_loading:1");

    assertThat(replicaClient.command("GET", "k1")).isEqualTo("$3\r\nold\r\n");

    replicaClient.command("CONFIG", "SET", "key-load-delay", "0");
    awaitInfo("master_link_status:up");
    assertThat(replicaClient.command("STRLEN", "k1")).isEqualTo(":20000\r\n");
  }
}
