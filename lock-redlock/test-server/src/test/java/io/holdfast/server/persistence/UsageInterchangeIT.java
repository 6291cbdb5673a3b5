package io.holdfast.server.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** RDB files preserve the access frequency and idle time of keys, in both directions. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
class UsageInterchangeIT {

  private static final int MAX_TEST_SECONDS = 600;

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({"allkeys-lfu, FREQ, 77", "allkeys-lru, IDLETIME, 10000"})
  void usageOfKey_inRdb_isRestoredByTheOtherServer(String policy, String use, String value) {
    int min = Integer.parseInt(value);
    try (InMemoryRedis embedded =
            InMemoryRedis.builder()
                .config("dir", dir.toString())
                .config("maxmemory-policy", policy)
                .config("lfu-decay-time", "0")
                .config("enable-debug-command", "yes")
                .start();
        RealRedis real =
            RealRedis.start(
                "--dir",
                dir.toString(),
                "--maxmemory-policy",
                policy,
                "--lfu-decay-time",
                "0",
                "--enable-debug-command",
                "yes");
        RespClient embeddedClient = RespClient.connect(embedded.port());
        RespClient realClient = real.client()) {

      assertThat(transfer(embeddedClient, realClient, use, value))
          .isBetween(min, min + MAX_TEST_SECONDS);
      assertThat(transfer(realClient, embeddedClient, use, value))
          .isBetween(min, min + MAX_TEST_SECONDS);
    }
  }

  private static int transfer(RespClient writer, RespClient reader, String use, String value) {
    writer.command("FLUSHALL");
    writer.command("SET", "made", "v");
    String payload = writer.command("DUMP", "made").replaceFirst("^\\$\\d+\r\n", "");
    byte[][] restore =
        Stream.of("RESTORE", "k", "0", payload.substring(0, payload.length() - 2), use, value)
            .map(arg -> arg.getBytes(ISO_8859_1))
            .toArray(byte[][]::new);
    assertThat(writer.command(restore)).isEqualTo("+OK\r\n");
    assertThat(writer.command("SAVE")).isEqualTo("+OK\r\n");

    assertThat(reader.command("DEBUG", "RELOAD", "NOSAVE")).isEqualTo("+OK\r\n");
    return Integer.parseInt(reader.command("OBJECT", use, "k").strip().substring(1));
  }
}
