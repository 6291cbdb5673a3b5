package io.holdfast.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Embedded and real servers load RDB files of older versions with the same result. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion70")
@Tag("slow")
class OldRdbIT {

  @TempDir private static Path dir;

  private static InMemoryRedis embedded;
  private static RealRedis real;

  @BeforeAll
  static void startServers() {
    embedded =
        InMemoryRedis.builder()
            .config("enable-debug-command", "yes")
            .config("dir", dir.toString())
            .start();
    real = RealRedis.start("--enable-debug-command", "yes", "--dir", dir.toString());
  }

  @AfterAll
  static void closeServers() {
    embedded.close();
    real.close();
  }

  static IntStream versions() {
    return IntStream.rangeClosed(1, OldRdb.NEWEST_VERSION);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void rdb_ofOlderVersion_isLoadedLikeByARealServer(int version) throws IOException {
    OldRdb dump = OldRdb.of(version);
    Files.write(dir.resolve("dump.rdb"), dump.bytes());

    Map<String, String> expected = readBy(real.port(), dump);

    assertThat(expected).hasSameSizeAs(dump.keys());
    assertThat(readBy(embedded.port(), dump)).isEqualTo(expected);
  }

  private static Map<String, String> readBy(int port, OldRdb dump) {
    try (RespClient client = RespClient.connect(port)) {
      assertThat(client.command("DEBUG", "RELOAD", "NOSAVE")).isEqualTo("+OK\r\n");
      assertThat(client.command("DBSIZE")).isEqualTo(":" + dump.keys().size() + "\r\n");
      Map<String, String> read = new TreeMap<>();
      for (String key : dump.keys()) {
        read.put(
            key,
            client.command("OBJECT", "ENCODING", key)
                + client.command("DEBUG", "DIGEST-VALUE", key)
                + client.command("PEXPIRETIME", key));
      }
      return read;
    }
  }
}
