package io.holdfast.server.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** MEMORY USAGE returns about the same as a real server, so that maxmemory has the same effect. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion70")
@Tag("slow")
class MemoryUsageIT {

  private static final int[] COUNTS = {1, 10, 100, 1_000};
  private static final int[] LENGTHS = {1, 20, 100, 2_000};
  private static final double MAX_RATIO = 1.2;

  private static InMemoryRedis embedded;
  private static RealRedis real;
  private static RespClient embeddedClient;
  private static RespClient realClient;

  @BeforeAll
  static void startServers() {
    embedded = InMemoryRedis.start();
    real = RealRedis.start();
    embeddedClient = RespClient.connect(embedded.port());
    realClient = real.client();
  }

  @AfterAll
  static void closeServers() {
    embeddedClient.close();
    realClient.close();
    embedded.close();
    real.close();
  }

  /**
   * In {@code element}, # stands for the number of the element and ? for a text of the tested
   * length.
   */
  @ParameterizedTest
  @CsvSource({
    "string, SET k ?",
    "list, RPUSH k ?#",
    "hash, HSET k field# ?#",
    "hash of numbers, HSET k # #",
    "set, SADD k ?#",
    "set of numbers, SADD k #",
    "sorted set, ZADD k # ?#",
    "sorted set of numbers, ZADD k # #",
    "stream, XADD k #-1 field ?#",
    "places, GEOADD k 13.# 38.1 ?#"
  })
  void usage_ofAnySize_isCloseToARealServer(String type, String element) {
    for (int count : COUNTS) {
      for (int length : LENGTHS) {
        assertSimilarUsage("%d x %d, %s".formatted(count, length, type), count, element, length);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"1", "10", "1000"})
  void usage_ofPendingEntries_isCloseToARealServer(int count) {
    for (RespClient client : new RespClient[] {embeddedClient, realClient}) {
      fill(client, count, "XADD k #-1 field ?", 20);
      client.commands("XGROUP CREATE k group 0", "XREADGROUP GROUP group one STREAMS k >");
    }
    assertSimilarUsage("pending: " + count);
  }

  private static void assertSimilarUsage(
      String description, int count, String element, int length) {
    fill(embeddedClient, count, element, length);
    fill(realClient, count, element, length);
    assertSimilarUsage(description);
  }

  private static void assertSimilarUsage(String description) {
    double embeddedUsage = usage(embeddedClient);
    double realUsage = usage(realClient);
    assertThat(embeddedUsage)
        .describedAs(description)
        .isBetween(realUsage / MAX_RATIO, realUsage * MAX_RATIO);
  }

  private static void fill(RespClient client, int count, String element, int length) {
    String[] lines = new String[count];
    String text = "v".repeat(length);
    for (int i = 1; i <= count; i++) {
      lines[i - 1] = element.replace("?", text).replace("#", Integer.toString(i));
    }
    client.commands("FLUSHALL");
    client.commands(lines);
  }

  private static double usage(RespClient client) {
    String reply = client.command("MEMORY", "USAGE", "k", "SAMPLES", "0");
    return Double.parseDouble(reply.substring(1).strip());
  }
}
