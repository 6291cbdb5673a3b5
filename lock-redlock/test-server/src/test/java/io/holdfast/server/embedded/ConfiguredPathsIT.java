package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RespClient;
import io.holdfast.server.testing.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Paths in a configuration may contain any character and are relative to {@code dir}. */
@Tag("slow")
class ConfiguredPathsIT {

  @TempDir private Path root;
  private Path dir;
  private final int port = FreePort.next();

  @BeforeEach
  void makeDirectory() throws IOException {
    dir = Files.createDirectory(root.resolve("jörg"));
  }

  private static String utf8(String reply) {
    return new String(reply.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  @Test
  void process_pathsWithUmlauts_areUsedAndReported() throws IOException {
    Files.writeString(dir.resolve("größe.conf"), "maxmemory 10mb\n");
    Files.writeString(dir.resolve("nutzer.acl"), "user jürgen on >pässword ~* +@all\n");
    Path conf = Files.writeString(root.resolve("jörgs.conf"), "include jörg/größe.conf\n");
    try (ServerProcess server =
            ServerProcess.start(
                root,
                conf.toString(),
                "--port",
                "" + port,
                "--dir",
                dir.toString(),
                "--aclfile",
                "nutzer.acl",
                "--logfile",
                "protoköll.log",
                "--dbfilename",
                "däten.rdb");
        RespClient client = connect(server)) {
      assertThat(utf8(client.command("CONFIG", "GET", "dir"))).contains(dir.toString());
      assertThat(client.command("CONFIG", "GET", "maxmemory")).contains("10485760");
      assertThat(client.command("SAVE")).isEqualTo("+OK\r\n");
      assertThat(dir.resolve("däten.rdb")).exists();
      assertThat(dir.resolve("protoköll.log")).content().contains("Ready to accept connections");
      assertThat(client.command("AUTH", "jürgen", "pässword")).isEqualTo("+OK\r\n");
    }
  }

  private RespClient connect(ServerProcess server) {
    await()
        .until(() -> {
          assertThat(server.isAlive()).describedAs(server.output()).isTrue();
          return isServing();
        });
    return RespClient.connect(port);
  }

  private boolean isServing() {
    try (RespClient client = RespClient.connect(port)) {
      return client.command("PING").equals("+PONG\r\n");
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  /** Without a locale, as in containers, Java decodes arguments as ASCII. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  void launcher_withoutLocale_findsDirWithUmlauts() throws IOException {
    ProcessBuilder launcher =
        new ProcessBuilder("bin/redis-server", "--dir", dir.toString(), "--port", "none");
    launcher.environment().put("LC_ALL", "C");
    Process launched = launcher.redirectErrorStream(true).start();

    assertThat(new String(launched.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("argument couldn't be parsed into an integer");
  }

  @Test
  void embedded_passwordAndDirWithUmlauts_matchThoseOfClients() {
    try (InMemoryRedis server =
            InMemoryRedis.builder()
                .config("dir", dir.toString())
                .config("requirepass", "gehe im")
                .user("jürgen", "on", ">pässword", "~*", "+@all")
                .start();
        RespClient client = RespClient.connect(server.port())) {
      assertThat(server.uri()).isEqualTo("redis://:gehe%20im@127.0.0.1:" + server.port());
      assertThat(client.command("AUTH", "jürgen", "pässword")).isEqualTo("+OK\r\n");
      assertThat(utf8(client.command("CONFIG", "GET", "dir"))).contains(dir.toString());
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  void sentinel_relativeScriptPath_isResolvedInDir() throws IOException {
    Path script = Files.writeString(root.resolve("notify.sh"), "#!/bin/sh\necho $1 >>told\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    Path conf =
        Files.writeString(
            root.resolve("sentinel.conf"),
            """
            port %d
            dir %s
            sentinel deny-scripts-reconfig no
            sentinel monitor main 127.0.0.1 %d 1
            sentinel down-after-milliseconds main 100
            """
                .formatted(port, dir, FreePort.next()));
    try (ServerProcess server = ServerProcess.start(root, conf.toString(), "--sentinel");
        RespClient client = connect(server)) {
      assertThat(client.command("SENTINEL", "SET", "main", "notification-script", "../no.sh"))
          .startsWith("-ERR ");
      assertThat(client.command("SENTINEL", "SET", "main", "notification-script", "../notify.sh"))
          .isEqualTo("+OK\r\n");

      await().untilAsserted(() -> assertThat(dir.resolve("told")).exists().content().isNotEmpty());
    }
  }
}
