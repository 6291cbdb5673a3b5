package io.holdfast.server.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RespClient;
import io.holdfast.server.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** How a server process exits, or keeps running, after SHUTDOWN or a signal. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs signals")
@Tag("slow")
class ShutdownIT {

  private static final String REJECTED = "-ERR Errors trying to SHUTDOWN. Check logs.\r\n";

  private final int port = FreePort.next();
  @TempDir private Path dir;
  private ServerProcess server;

  private void start(String... options) {
    String[] all = new String[options.length + 2];
    all[0] = "--port";
    all[1] = Integer.toString(port);
    System.arraycopy(options, 0, all, 2, options.length);
    server = ServerProcess.start(dir, all).awaitReady();
  }

  @AfterEach
  void close() {
    server.close();
  }

  private RespClient client() {
    return RespClient.connect(port);
  }

  /** Returns a replica that receives the data but never acknowledges an offset. */
  private RespClient unacknowledgingReplica() {
    RespClient replica = client();
    replica.command("PSYNC", "?", "-1");
    replica.skipDump();
    return replica;
  }

  @Test
  void shutdown_replicaIsBehind_waitsUntilAborted() {
    start("--repl-diskless-sync", "no");
    try (RespClient replica = unacknowledgingReplica();
        RespClient requester = client();
        RespClient other = client()) {
      other.command("SET", "k", "v");
      requester.request("SHUTDOWN".getBytes(ISO_8859_1));
      Awaitility.await()
          .until(() -> other.command("INFO", "server").contains("\nshutdown_in_milliseconds:"));

      assertThat(other.command("SHUTDOWN", "ABORT")).isEqualTo("+OK\r\n");

      assertThat(requester.reply()).isEqualTo(REJECTED);
      assertThat(other.command("SET", "k", "v")).isEqualTo("+OK\r\n");
      assertThat(replica.hasReply()).isTrue();
    }
  }

  @Test
  void terminate_replicaStaysBehind_exitsAfterTheTimeout() {
    start("--repl-diskless-sync", "no", "--shutdown-timeout", "1");
    try (RespClient replica = unacknowledgingReplica();
        RespClient client = client()) {
      client.command("SET", "k", "v");

      assertThat(server.terminate().awaitExit()).isZero();

      assertThat(replica.hasReply()).isTrue();
      assertThat(server.output())
          .contains("Waiting for replicas before shutting down.")
          .contains("0 of 1 replicas are in sync when shutting down.");
    }
  }

  @Test
  void terminate_saveFails_keepsRunning() throws IOException {
    start();
    Files.createDirectory(dir.resolve("dump.rdb"));

    server.terminate();

    Awaitility.await().until(() -> server.output().contains("Errors trying to shut down"));
    try (RespClient client = client()) {
      assertThat(client.command("PING")).isEqualTo("+PONG\r\n");
    }
  }

  @Test
  void terminate_withShutdownOnSigtermNosave_savesNothing() {
    start("--shutdown-on-sigterm", "nosave");

    assertThat(server.terminate().awaitExit()).isZero();

    assertThat(dir.resolve("dump.rdb")).doesNotExist();
  }
}
