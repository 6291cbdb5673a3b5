package io.holdfast.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.moilioncircle.redis.replicator.FileType;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the server's files with an independent parser. */
@Tag("slow")
class IndependentParserIT {

  private static final String INCR_FILE = "appendonlydir/appendonly.aof.%d.incr.aof";

  @TempDir Path dir;

  private InMemoryRedis start(String appendOnly) {
    return InMemoryRedis.builder()
        .config("dir", dir.toString())
        .config("appendonly", appendOnly)
        .config("appendfsync", "no")
        .config("enable-debug-command", "yes")
        .start();
  }

  /** Returns all values except streams, for which redis-replicator 3.11 has no event of its own. */
  private static Map<String, List<List<String>>> values() {
    Map<String, List<List<String>>> values = new TreeMap<>(InterchangeValues.all());
    values.keySet().removeIf(key -> key.startsWith("stream"));
    return values;
  }

  private static void write(RespClient client, Map<String, List<List<String>>> values) {
    for (List<List<String>> commands : values.values()) {
      for (List<String> command : commands) {
        assertThat(client.command(command.toArray(String[]::new))).doesNotStartWith("-");
      }
    }
  }

  private InputStream open(String name) throws IOException {
    return Files.newInputStream(dir.resolve(name));
  }

  private static String digestByParser(InputStream file, FileType type) throws IOException {
    try (InMemoryRedis other =
            InMemoryRedis.builder().config("enable-debug-command", "yes").start();
        RespClient client = RespClient.connect(other.port())) {
      IndependentParser.replay(file, type, client);
      return client.command("DEBUG", "DIGEST");
    }
  }

  @Test
  void rdb_readByIndependentParser_hasTheSameDataset() throws IOException {
    String digest;
    try (InMemoryRedis server = start("no");
        RespClient client = RespClient.connect(server.port())) {
      write(client, values());
      assertThat(client.command("SAVE")).isEqualTo("+OK\r\n");
      digest = client.command("DEBUG", "DIGEST");
    }

    assertThat(digestByParser(open("dump.rdb"), FileType.RDB)).isEqualTo(digest);
  }

  @Test
  void aof_readByIndependentParser_hasTheSameDataset() throws IOException {
    String digest;
    try (InMemoryRedis server = start("yes");
        RespClient client = RespClient.connect(server.port())) {
      write(client, InterchangeValues.all());
      digest = client.command("DEBUG", "DIGEST");
    }

    assertThat(digestByParser(open(INCR_FILE.formatted(1)), FileType.AOF)).isEqualTo(digest);
  }

  @Test
  void aofWithRdbPreamble_readByIndependentParser_hasTheSameDataset() throws IOException {
    String digest;
    try (InMemoryRedis server = start("yes");
        RespClient client = RespClient.connect(server.port())) {
      write(client, values());
      client.command("BGREWRITEAOF");
      await()
          .until(
              () -> client.command("INFO", "persistence"), IndependentParserIT::isRewriteComplete);
      client.command("RPUSH", "list:1", "after");
      digest = client.command("DEBUG", "DIGEST");
    }

    // Joined, they form the single file of older versions.
    InputStream both =
        new SequenceInputStream(
            open("appendonlydir/appendonly.aof.2.base.rdb"), open(INCR_FILE.formatted(2)));
    assertThat(digestByParser(both, FileType.MIXED)).isEqualTo(digest);
  }

  private static boolean isRewriteComplete(String info) {
    return info.contains("aof_rewrites:1") && info.contains("aof_rewrite_in_progress:0");
  }
}
