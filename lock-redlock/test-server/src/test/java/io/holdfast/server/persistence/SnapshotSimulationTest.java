package io.holdfast.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.testing.Seeds;
import io.holdfast.server.testing.VirtualClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A background save contains the keys as they were when it started, whatever commands run
 * meanwhile. {@code -Dholdfast.seeds=1000} sets the number of schedules.
 */
@Tag("ci")
class SnapshotSimulationTest {

  private static final Duration SLICE = Duration.ofNanos(10_000);
  private static final int COMMANDS_BEFORE = 4_000;
  private static final int KEYS = 3_000;

  // Every command that changes a key; % stands for a key, # for a small number.
  private static final List<String> CHANGES =
      List.of(
          "SET % #",
          "SET % # EX 100",
          "GETEX % PERSIST",
          "GETDEL %",
          "APPEND % x",
          "SETRANGE % # abc",
          "SETBIT % # 1",
          "BITFIELD % SET u8 # 9",
          "INCR %",
          "DEL %",
          "UNLINK % %",
          "RENAME % %",
          "RENAMENX % %",
          "COPY % % REPLACE",
          "MOVE % 1",
          "EXPIRE % 100",
          "PEXPIRE % 1",
          "PERSIST %",
          "SORT % BY nosort STORE %",
          "RPUSH % a # b",
          "LPUSH % #",
          "LPOP % 2",
          "RPOP %",
          "LSET % 0 x",
          "LTRIM % 1 -1",
          "LREM % 1 #",
          "LINSERT % BEFORE a z",
          "LMOVE % % LEFT RIGHT",
          "HSET % f# v g #",
          "HDEL % f#",
          "HINCRBY % n #",
          "SADD % # a# 7",
          "SREM % # a#",
          "SPOP %",
          "SMOVE % % #",
          "SUNIONSTORE % % %",
          "SDIFFSTORE % % %",
          "ZADD % # m# 1 n",
          "ZINCRBY % # n",
          "ZREM % n",
          "ZPOPMIN %",
          "ZREMRANGEBYRANK % 0 0",
          "ZUNIONSTORE % 2 % %",
          "XADD % * f #",
          "XADD % MAXLEN 2 * g #",
          "XTRIM % MAXLEN 1",
          "XDEL % 0-1",
          "XGROUP CREATE % g 0 MKSTREAM",
          "XGROUP CREATECONSUMER % g c#",
          "XREADGROUP GROUP g c# COUNT 1 STREAMS % >",
          "XREADGROUP GROUP g c# COUNT 1 STREAMS % 0",
          "XAUTOCLAIM % g c# 0 0",
          "XGROUP SETID % g 0",
          "XGROUP DESTROY % g",
          "SWAPDB 0 1",
          "SWAPDB 0 2",
          "SELECT 1",
          "SELECT 0");

  static LongStream seeds() {
    return Seeds.usually(12);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void bgsave_concurrentWrites_savesTheDatasetOfItsStart(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    SavingServer server = new SavingServer(new VirtualHost(seed));
    VirtualClient client = server.client();
    for (int i = 0; i < COMMANDS_BEFORE; i++) {
      client.line(change(random));
    }
    client.line("SELECT 0");
    server.advance(Duration.ofMillis(2)); // Some keys have expired but are not deleted yet.

    Map<String, String> before = contentOf(server);
    assertThat(client.line("BGSAVE")).startsWith("+");
    for (int i = 0; i < 200 && server.info("rdb_bgsave_in_progress").equals("1"); i++) {
      for (int commands = random.nextInt(20); commands > 0; commands--) {
        client.line(random.nextInt(400) == 0 ? "FLUSHDB" : change(random));
      }
      server.advance(SLICE);
    }
    server.advance(Duration.ofSeconds(1));

    assertThat(server.info("rdb_last_bgsave_status")).isEqualTo("ok");
    assertThat(server.info("rdb_saves")).isEqualTo("1");
    assertThat(contentOf(new SavingServer(server.host())))
        .describedAs("seed %d", seed)
        .isEqualTo(before);
  }

  private static String change(SplittableRandom random) {
    String change = CHANGES.get(random.nextInt(CHANGES.size()));
    StringBuilder command = new StringBuilder();
    for (int i = 0; i < change.length(); i++) {
      switch (change.charAt(i)) {
        case '%' -> command.append(random.nextInt(KEYS));
        case '#' -> command.append(random.nextInt(20));
        default -> command.append(change.charAt(i));
      }
    }
    return command.toString();
  }

  /** Returns digest and expiry of each key, independent of element order. */
  private static Map<String, String> contentOf(SavingServer server) {
    Map<String, String> content = new TreeMap<>();
    VirtualClient client = server.client();
    for (int database = 0; database < 3; database++) {
      client.line("SELECT " + database);
      for (int key = 0; key < KEYS; key++) {
        String type = client.line("TYPE " + key).strip();
        if (!type.equals("+none")) {
          String held =
              client.line("DEBUG DIGEST-VALUE " + key)
                  + client.line("PEXPIRETIME " + key)
                  + (type.equals("+stream") ? client.line("DUMP " + key) : "");
          content.put(database + ":" + key, type + held);
        }
      }
    }
    return content;
  }
}
