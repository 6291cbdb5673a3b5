package io.holdfast.server.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Embedded and real servers load each other's append-only files with the same dataset. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion70")
@Tag("slow")
class AofInterchangeIT {

  /** Kinds of append-only files. */
  enum FileFormat {
    /** Only an INCR file. */
    INCR_ONLY("no", false),
    /** A BASE file of commands and an INCR file. */
    AOF_BASE("no", true),
    /** A BASE file in RDB format and an INCR file. */
    RDB_BASE("yes", true);

    private final String preamble;
    private final boolean rewritten;

    FileFormat(String preamble, boolean rewritten) {
      this.preamble = preamble;
      this.rewritten = rewritten;
    }
  }

  @TempDir Path dir;

  private InMemoryRedis embedded(String preamble) {
    return InMemoryRedis.builder()
        .config("dir", dir.toString())
        .config("appendonly", "yes")
        .config("aof-use-rdb-preamble", preamble)
        .config("enable-debug-command", "yes")
        .start();
  }

  private RealRedis real(String preamble) {
    return RealRedis.start(
        "--dir",
        dir.toString(),
        "--appendonly",
        "yes",
        "--aof-use-rdb-preamble",
        preamble,
        "--enable-debug-command",
        "yes");
  }

  /** Fills a server that writes files of the given format; returns the digest of its dataset. */
  private static String fill(int port, FileFormat format) {
    try (RespClient client = RespClient.connect(port)) {
      writeSamples(client);
      if (format.rewritten) {
        assertThat(client.command("BGREWRITEAOF")).startsWith("+Background");
        await().until(() -> isRewritten(client));
      }
      // Otherwise a busy disk delays the last writes, and the kill loses them.
      client.command("CONFIG", "SET", "appendfsync", "always");
      client.command("RPUSH", "list:after", "1", "2");
      client.command("DEL", "set:3");
      return client.command("DEBUG", "DIGEST");
    }
  }

  /** Sends all requests in a pipeline, which is much faster than waiting for each reply. */
  private static void writeSamples(RespClient client) {
    List<byte[][]> requests = new ArrayList<>();
    new SampleDataset(
            args -> {
              requests.add(
                  Stream.of(args)
                      .map(arg -> arg.getBytes(StandardCharsets.UTF_8))
                      .toArray(byte[][]::new));
              return "";
            })
        .write();
    client.requestAll(requests.stream());
    requests.forEach(request -> assertThat(client.reply()).isNotEmpty().doesNotStartWith("-"));
  }

  private static boolean isRewritten(RespClient client) {
    String info = client.command("INFO", "persistence");
    return info.contains("aof_rewrite_in_progress:0") && info.contains("aof_rewrites:1");
  }

  private static String digest(int port) {
    try (RespClient client = RespClient.connect(port)) {
      await().until(() -> !client.command("DBSIZE").startsWith("-LOADING"));
      assertThat(client.command("FCALL", "f", "0")).isEqualTo(":1\r\n");
      return client.command("DEBUG", "DIGEST");
    }
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void filesOfEmbeddedServer_areLoadedByRealServer(FileFormat format) throws Exception {
    String written;
    try (InMemoryRedis embedded = embedded(format.preamble)) {
      written = fill(embedded.port(), format);
    }

    assertThat(runRedisCheckAof()).isZero();
    try (RealRedis real = real(format.preamble)) {
      assertThat(digest(real.port())).isEqualTo(written);
    }
  }

  @ParameterizedTest
  @EnumSource(FileFormat.class)
  void filesOfRealServer_areLoadedByEmbeddedServer_andByRealServerAfterRewrite(FileFormat format) {
    String written;
    try (RealRedis real = real(format.preamble)) {
      written = fill(real.port(), format);
    }

    String loaded;
    try (InMemoryRedis embedded = embedded(format.preamble)) {
      loaded = digest(embedded.port());
      try (RespClient client = RespClient.connect(embedded.port())) {
        client.command("BGREWRITEAOF");
        await().until(() -> isRewritten(client));
      }
    }
    assertThat(loaded).isEqualTo(written);
    try (RealRedis real = real(format.preamble)) {
      assertThat(digest(real.port())).isEqualTo(written);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  void singleAofFileOfOlderVersion_isLoadedByBoth(String preamble) throws IOException {
    String written;
    try (InMemoryRedis embedded = embedded(preamble)) {
      written =
          fill(embedded.port(), preamble.equals("no") ? FileFormat.AOF_BASE : FileFormat.RDB_BASE);
    }
    Path single = asSingleFile();
    byte[] content = Files.readAllBytes(single);

    try (RealRedis real = real(preamble)) {
      assertThat(digest(real.port())).isEqualTo(written);
    }
    deleteDirectory();
    Files.write(single, content);
    try (InMemoryRedis embedded = embedded(preamble)) {
      assertThat(digest(embedded.port())).isEqualTo(written);
    }
    assertThat(single).doesNotExist();
  }

  /** Joins the BASE and INCR files into a single file, the format of older versions. */
  private Path asSingleFile() throws IOException {
    Path single = dir.resolve("appendonly.aof");
    for (String part : new String[] {".base.", ".incr."}) {
      try (Stream<Path> files = Files.list(dir.resolve("appendonlydir"))) {
        Path file = files.filter(path -> path.toString().contains(part)).findAny().orElseThrow();
        byte[] both =
            Files.exists(single)
                ? concatenated(Files.readAllBytes(single), Files.readAllBytes(file))
                : Files.readAllBytes(file);
        Files.write(single, both);
      }
    }
    deleteDirectory();
    return single;
  }

  private static byte[] concatenated(byte[] one, byte[] other) {
    return (new String(one, StandardCharsets.ISO_8859_1)
            + new String(other, StandardCharsets.ISO_8859_1))
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private void deleteDirectory() throws IOException {
    Path directory = dir.resolve("appendonlydir");
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }

  private int runRedisCheckAof() throws IOException, InterruptedException {
    return new ProcessBuilder(
            "redis-check-aof", dir.resolve("appendonlydir/appendonly.aof.manifest").toString())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }
}
