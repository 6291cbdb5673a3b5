package io.holdfast.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The embedded server loads files of Redis 8.8 and Valkey 9.1, and those of the installed server.
 * The dumps below {@code rdb} are from real servers with cluster mode on, after {@link #COMMANDS};
 * that of Redis also has the ID of a message that was added with {@code IDMP} and deleted.
 */
@Tag("ci")
class LaterDumpsIT {

  private static final List<String> COMMANDS =
      List.of(
          "SET string v PXAT 4102444800123",
          "SET number 42",
          "RPUSH list a b 3",
          "SADD members a b",
          "SADD numbers 1 2 3",
          "ZADD scores 1 a 2.5 b",
          "HSET hash f v",
          "HSET session user alice token x",
          "HPEXPIREAT session 4102444800123 FIELDS 1 token",
          "XADD stream 1-1 f v",
          "XADD stream 2-1 f v",
          "XGROUP CREATE stream g 0",
          "XREADGROUP GROUP g alice COUNT 1 STREAMS stream >");

  @TempDir private Path dir;

  private static InMemoryRedis start(Path dir, String... directives) {
    InMemoryRedis.Builder builder =
        InMemoryRedis.builder()
            .config("server-version", "7.4")
            .config("enable-debug-command", "yes")
            .config("dir", dir.toString());
    for (int i = 0; i < directives.length; i += 2) {
      builder.config(directives[i], directives[i + 1]);
    }
    return builder.start();
  }

  /** Returns the digest of all values, and what it does not cover. */
  private static String content(InMemoryRedis redis) {
    try (RespClient client = RespClient.connect(redis.port())) {
      return client.command("DEBUG", "DIGEST")
          + client.command("PEXPIRETIME", "string")
          + client.command("HPEXPIRETIME", "session", "FIELDS", "2", "user", "token")
          + client.command("XPENDING", "stream", "g");
    }
  }

  private static String contentAfter(List<String> commands) {
    try (InMemoryRedis redis =
            InMemoryRedis.builder()
                .config("server-version", "7.4")
                .config("enable-debug-command", "yes")
                .start();
        RespClient client = RespClient.connect(redis.port())) {
      commands.forEach(
          command -> assertThat(client.command(command.split(" "))).doesNotStartWith("-"));
      return content(redis);
    }
  }

  private void copy(String dump, Path file) throws IOException {
    try (InputStream content =
        Objects.requireNonNull(getClass().getResourceAsStream("/rdb/" + dump))) {
      Files.copy(content, file);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis-8.8.rdb", "valkey-9.1.rdb"})
  void dump_ofLaterServer_isLoaded(String dump) throws IOException {
    copy(dump, dir.resolve("dump.rdb"));

    try (InMemoryRedis redis = start(dir)) {
      assertThat(content(redis)).isEqualTo(contentAfter(COMMANDS));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis-8.8.rdb", "valkey-9.1.rdb"})
  void appendOnlyFile_thatBeginsWithDumpOfLaterServer_isLoaded(String dump) throws IOException {
    Path file = dir.resolve("appendonly.aof");
    copy(dump, file);
    Files.write(
        file,
        "*2\r\n$4\r\nINCR\r\n$6\r\nnumber\r\n".getBytes(StandardCharsets.US_ASCII),
        StandardOpenOption.APPEND);

    try (InMemoryRedis redis = start(dir, "appendonly", "yes");
        RespClient client = RespClient.connect(redis.port())) {
      assertThat(client.command("GET", "number")).contains("43");
      assertThat(client.command("DECR", "number")).isEqualTo(":42\r\n");
      assertThat(content(redis)).isEqualTo(contentAfter(COMMANDS));
    }
  }

  /** Older servers lack some of the commands, so only the others are compared. */
  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  @EnabledIf("io.holdfast.server.testing.RealRedis#isVersion7")
  void fileOfInstalledServer_isLoaded(String appendOnly) {
    List<String> run = new ArrayList<>();
    try (RealRedis redis =
            RealRedis.start(
                "--dir", dir.toString(), "--appendonly", appendOnly, "--appendfsync", "always");
        RespClient client = redis.client()) {
      for (String command : COMMANDS) {
        if (!client.command(command.split(" ")).startsWith("-ERR unknown command")) {
          run.add(command);
        }
      }
      assertThat(client.command("SAVE")).isEqualTo("+OK\r\n");
    }

    try (InMemoryRedis redis = start(dir, "appendonly", appendOnly)) {
      assertThat(content(redis)).isEqualTo(contentAfter(run));
    }
  }

  @Test
  void dumpWithExpiringFields_loadedAsVersionWithoutThem_isRejectedWithTheReason()
      throws IOException {
    copy("redis-8.8.rdb", dir.resolve("dump.rdb"));

    assertThatThrownBy(() -> start(dir, "server-version", "7.2"))
        .hasStackTraceContaining(
            "the hash \"session\" has fields that expire, which need server-version 7.4 or later");
  }
}
