package io.holdfast.server.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.testing.VirtualClient;
import java.io.IOException;
import java.time.Duration;
import java.util.logging.Logger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class AppendOnlyTest {

  private static final String DIRECTORY = "/data/appendonlydir/";
  private static final String INCR_FILE = DIRECTORY + "appendonly.aof.1.incr.aof";

  private final VirtualHost host = new VirtualHost(3);

  @BeforeEach
  void makeDirectory() {
    host.disk().makeDirectory("/data");
  }

  private DurableServer start(String... directives) throws IOException {
    return new DurableServer(host, directives);
  }

  private DurableServer restart(String... directives) throws IOException {
    host.killProcess();
    return start(directives);
  }

  /** Waits for a running sync; until it ends, writes stay in the buffer. */
  private void awaitSync() {
    host.advance(Duration.ofMillis(200));
  }

  private String text(String path) throws IOException {
    return new String(host.disk().read(path), ISO_8859_1);
  }

  // ---- appending

  @Test
  void start_withoutFiles_createsBaseAndIncrFile() throws IOException {
    start();

    assertThat(text(DIRECTORY + "appendonly.aof.manifest"))
        .isEqualTo(
            """
            file appendonly.aof.1.base.rdb seq 1 type b
            file appendonly.aof.1.incr.aof seq 1 type i
            """);
  }

  @Test
  void write_isAppendedWithSelect_andTransactionsWithMultiAndExec() throws IOException {
    VirtualClient client = start().client();

    client.line("SET a 1");
    client.line("MULTI");
    client.line("INCR a");
    client.line("INCR a");
    client.line("EXEC");
    awaitSync();

    assertThat(text(INCR_FILE).replaceAll("[$*]\\d+\r\n", "").replace("\r\n", " "))
        .isEqualTo("SELECT 0 SET a 1 MULTI INCR a INCR a EXEC ");
  }

  @Test
  void timestamps_areWrittenOncePerSecond_andSkippedOnLoad() throws IOException {
    DurableServer server = start("aof-timestamp-enabled", "yes");
    server.client().line("SET a 1");
    server.client().line("SET b 1");
    host.advance(Duration.ofSeconds(1));
    server.client().line("SET c 1");
    awaitSync();

    assertThat(text(INCR_FILE).lines().filter(line -> line.startsWith("#TS:"))).hasSize(2);
    assertThat(restart().client().line("DBSIZE")).isEqualTo(":3\r\n");
  }

  @Test
  void restart_withSmallerStreamNodes_keepsTheEntriesLeftByTrim() throws IOException {
    VirtualClient client = start("stream-node-max-entries", "10").client();
    for (int i = 1; i <= 100; i++) {
      client.line("XADD k " + i + " f v");
    }
    client.line("XADD k MAXLEN ~ 55 LIMIT 30 101 f v");
    assertThat(client.line("XLEN k")).isEqualTo(":71\r\n"); // Same as Redis 7.0.
    client.line("XTRIM k MAXLEN ~ 35 LIMIT 20");
    assertThat(client.line("XLEN k")).isEqualTo(":51\r\n");
    awaitSync();

    DurableServer restarted = restart("stream-node-max-entries", "1");

    assertThat(restarted.client().line("XLEN k")).isEqualTo(":51\r\n");
  }

  @Test
  void restart_withSmallerStringLimit_loadsLongerStrings() throws IOException {
    VirtualClient client = start().client();
    client.line("SETRANGE k 2000000 x");
    client.line("SETBIT b 16000000 1");
    awaitSync();

    VirtualClient restarted = restart("proto-max-bulk-len", "1mb").client();

    assertThat(restarted.line("STRLEN k")).isEqualTo(":2000001\r\n");
    assertThat(restarted.line("STRLEN b")).isEqualTo(":2000001\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void restart_afterRewrite_restoresTheDataset(String preamble) throws IOException {
    DurableServer server = start("aof-use-rdb-preamble", preamble);
    new SampleDataset(server.client()::command).write();
    server.client().line("BGREWRITEAOF");
    host.advance(Duration.ofSeconds(1));
    server.client().line("SET after 1");
    awaitSync();
    String digest = server.digest();

    DurableServer restarted = restart("aof-use-rdb-preamble", preamble);

    assertThat(restarted.digest()).isEqualTo(digest);
    assertThat(restarted.client().line("FCALL f 0")).isEqualTo(":1\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void restart_afterRewrite_keepsFieldExpiryTimes(String preamble) throws IOException {
    String[] directives = {"aof-use-rdb-preamble", preamble, "server-version", "7.4"};
    DurableServer server = start(directives);
    server.client().line("HSET small a 1 b 2");
    server.client().line("HPEXPIREAT small 2000000000123 FIELDS 1 a");
    server.client().line("CONFIG SET hash-max-listpack-entries 0");
    server.client().line("HSET large a 1 b 2 c 3");
    server.client().line("HPEXPIREAT large 2000000000123 FIELDS 1 a");
    server.client().line("HPEXPIREAT large 2000000000456 FIELDS 1 b");
    server.client().line("BGREWRITEAOF");
    host.advance(Duration.ofSeconds(1));

    VirtualClient client = restart(directives).client();

    assertThat(client.line("HPEXPIRETIME small FIELDS 2 a b"))
        .isEqualTo("*2\r\n:2000000000123\r\n:-1\r\n");
    assertThat(client.line("HPEXPIRETIME large FIELDS 3 a b c"))
        .isEqualTo("*3\r\n:2000000000123\r\n:2000000000456\r\n:-1\r\n");
  }

  @Test
  void expiredKey_persistedBefore_remainsAfterRestart() throws IOException {
    VirtualClient client = start().client();
    client.line("SET k v PX 100");
    client.line("PERSIST k");
    client.line("SET e v");
    client.line("PEXPIRE e 100");
    host.advance(Duration.ofSeconds(5));

    VirtualClient restarted = restart().client();

    assertThat(restarted.line("GET k")).isEqualTo("$1\r\nv\r\n");
    assertThat(restarted.line("GET e")).isEqualTo("$-1\r\n");
  }

  // ---- rewriting

  @Test
  void rewrite_inTransaction_isScheduled() throws IOException {
    VirtualClient client = start().client();
    client.line("MULTI");
    client.line("BGREWRITEAOF");

    assertThat(client.line("EXEC")).contains("Background append only file rewriting scheduled");
  }

  @Test
  void rewrite_mergesWritesToTheSameKey_andShrinksTheFiles() throws IOException {
    DurableServer server = start("aof-use-rdb-preamble", "no");
    for (int i = 1; i <= 100; i++) {
      server.client().line("SET k " + i);
    }
    awaitSync();
    long before = Long.parseLong(server.info("aof_current_size"));

    server.client().line("BGREWRITEAOF");
    host.advance(Duration.ofSeconds(1));

    assertThat(text(DIRECTORY + "appendonly.aof.2.base.aof"))
        .isEqualTo("*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$3\r\n100\r\n");
    assertThat(Long.parseLong(server.info("aof_current_size"))).isLessThan(before / 20);
    assertThat(host.disk().list("/data/appendonlydir"))
        .containsExactly(
            "appendonly.aof.2.base.aof", "appendonly.aof.2.incr.aof", "appendonly.aof.manifest");
  }

  @ParameterizedTest
  @CsvSource({
    "100, 2kb, 1",
    "100, 1mb, 0", // Below the minimum size.
    "0, 2kb, 0", // Automatic rewrites are off.
    "1000000, 2kb, 0", // Not enough growth.
  })
  void growth_beyondPercentageAndMinimumSize_triggersRewrite(
      String percentage, String minimum, String rewrites) throws IOException {
    DurableServer server =
        start("auto-aof-rewrite-percentage", percentage, "auto-aof-rewrite-min-size", minimum);
    for (int i = 0; i < 100; i++) {
      server.client().line("SET k " + i);
    }

    host.advance(Duration.ofSeconds(1));

    assertThat(server.info("aof_rewrites")).isEqualTo(rewrites);
  }

  @Test
  void growth_isMeasuredFromTheSizeAfterTheLastRewrite() throws IOException {
    DurableServer server = start("auto-aof-rewrite-min-size", "0", "aof-use-rdb-preamble", "no");
    server.client().line("SET k " + "v".repeat(10_000));
    server.client().line("BGREWRITEAOF");
    host.advance(Duration.ofSeconds(1));

    server.client().line("SET l " + "v".repeat(9_000));
    host.advance(Duration.ofSeconds(1));
    assertThat(server.info("aof_rewrites")).isEqualTo("1");

    server.client().line("SET m " + "v".repeat(2_000));
    host.advance(Duration.ofSeconds(1));
    assertThat(server.info("aof_rewrites")).isEqualTo("2");
  }

  @Test
  void rewrite_withTimestamps_startsWithATimestamp() throws IOException {
    DurableServer server = start("aof-timestamp-enabled", "yes", "aof-use-rdb-preamble", "no");
    server.client().line("BGREWRITEAOF");
    host.advance(Duration.ofSeconds(1));

    assertThat(text(DIRECTORY + "appendonly.aof.2.base.aof")).startsWith("#TS:");
  }

  @Test
  void save_duringRewrite_succeeds() throws IOException {
    DurableServer server = start();
    server.client().line("DEBUG POPULATE 10000");
    awaitSync();
    server.client().line("BGREWRITEAOF");
    await(server, "current_save_keys_total", "10000");

    assertThat(server.client().line("SAVE")).isEqualTo("+OK\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void rewrite_finished_reportsCopyOnWriteSize(String preamble) throws IOException {
    DurableServer server = start("aof-use-rdb-preamble", preamble);
    server.client().line("DEBUG POPULATE 10000");
    awaitSync();
    server.client().line("BGREWRITEAOF");
    await(server, "current_save_keys_total", "10000");

    server.client().line("SET key:1 changed");
    server.client().line("SET new v"); // Did not exist yet.
    host.advance(Duration.ofSeconds(1));

    assertThat(Integer.parseInt(server.info("aof_last_cow_size"))).isBetween(10, 100);
    assertThat(server.info("holdfast_last_cow_values")).isEqualTo("1");
  }

  /** Advances time in small steps until the INFO field has the given value. */
  private void await(DurableServer server, String field, String value) {
    for (int steps = 0; !server.info(field).equals(value); steps++) {
      assertThat(steps).isLessThan(10_000);
      host.advance(Duration.ofNanos(1_000));
    }
  }

  @Test
  void rewrite_onFullDisk_failsWithoutDataLoss() throws IOException {
    DurableServer server = start();
    server.client().line("SET k 1");
    host.advance(Duration.ofSeconds(2));
    host.disk().full(true);
    server.client().line("BGREWRITEAOF");
    host.advance(Duration.ofSeconds(1));
    assertThat(server.info("aof_last_bgrewrite_status")).isEqualTo("err");
    assertThat(server.info("aof_rewrite_in_progress")).isEqualTo("0");

    host.disk().full(false);
    server.client().line("SET l 1");
    awaitSync();

    assertThat(restart().client().line("DBSIZE")).isEqualTo(":2\r\n");
  }

  @Test
  void enableAof_atRuntime_includesExistingData() throws IOException {
    DurableServer server = start("appendonly", "no");
    server.client().line("SET before 1");

    server.client().line("CONFIG SET appendonly yes");
    assertThat(server.info("aof_rewrite_in_progress")).isEqualTo("1");
    host.advance(Duration.ofSeconds(1));
    server.client().line("SET after 1");

    assertThat(restart().client().line("DBSIZE")).isEqualTo(":2\r\n");
  }

  @Test
  void disableAof_atRuntime_syncsExistingData_andStopsAppending() throws IOException {
    DurableServer server = start();
    server.client().line("SET before 1");
    server.client().line("CONFIG SET appendonly no");
    server.client().line("SET after 1");

    assertThat(server.info("aof_enabled")).isEqualTo("0");
    host.disk().crash();
    assertThat(restart().client().line("DBSIZE")).isEqualTo(":1\r\n");
  }

  @Test
  void debugLoadaof_reloads_withoutAppending() throws IOException {
    DurableServer server = start();
    server.client().line("SET k 1");
    awaitSync();
    String before = text(INCR_FILE);

    assertThat(server.client().line("DEBUG LOADAOF")).isEqualTo("+OK\r\n");

    assertThat(server.client().line("GET k")).isEqualTo("$1\r\n1\r\n");
    assertThat(text(INCR_FILE)).isEqualTo(before);
    assertThat(server.client().line("INFO commandstats")).contains("cmdstat_set:calls=1,");
    assertThat(server.info("rdb_changes_since_last_save")).isEqualTo("0");
  }

  // ---- failing disk

  @Test
  void fullDisk_rejectsWrites_untilSpaceIsFreed() throws IOException {
    DurableServer server = start();
    VirtualClient client = server.client();
    client.line("SET a 1");
    awaitSync();
    host.disk().room(10);
    client.line("SET b 1"); // Acknowledged: everysec does not wait for the disk.

    assertThat(client.line("SET c 1"))
        .isEqualTo("-MISCONF Errors writing to the AOF file: No space left on device\r\n");
    assertThat(client.line("PING")).startsWith("-MISCONF");
    assertThat(client.line("GET a")).isEqualTo("$1\r\n1\r\n");
    assertThat(server.info("aof_last_write_status")).isEqualTo("err");

    host.disk().full(false);
    host.advance(Duration.ofSeconds(1));
    assertThat(client.line("SET d 1")).isEqualTo("+OK\r\n");
    assertThat(restart().client().line("DBSIZE")).isEqualTo(":3\r\n");
  }

  @Test
  void failingSync_rejectsWrites_untilASyncSucceeds() throws IOException {
    DurableServer server = start();
    VirtualClient client = server.client();
    host.disk().failSyncs(true);
    client.line("SET a 1");
    host.advance(Duration.ofSeconds(2));

    assertThat(client.line("SET b 1"))
        .isEqualTo("-MISCONF Errors writing to the AOF file: Input/output error\r\n");

    host.disk().failSyncs(false);
    host.advance(Duration.ofSeconds(2));
    assertThat(client.line("SET c 1")).isEqualTo("+OK\r\n");
  }

  @Test
  void fullDisk_withAppendfsyncAlways_exitsWithoutReply() throws IOException {
    DurableServer server = start("appendfsync", "always");
    VirtualClient client = server.client();
    host.disk().room(5);
    Logger log = Logger.getLogger(AofWriter.class.getPackageName());
    log.setFilter(entry -> !entry.getMessage().startsWith("Can't recover")); // It is expected.

    try {
      assertThatThrownBy(() -> client.line("SET a 1")).isInstanceOf(IllegalStateException.class);
    } finally {
      log.setFilter(null);
    }
    assertThat(server.hasExited()).isTrue();
  }

  @Test
  void slowSync_delaysWritesForTwoSeconds() throws IOException {
    DurableServer server = start();
    VirtualClient client = server.client();
    host.disk().syncTime(Duration.ofSeconds(10));
    client.line("SET a 1"); // Starts the slow sync.
    client.line("SET b 1");
    host.advance(Duration.ofMillis(1_500));
    assertThat(text(INCR_FILE)).doesNotContain("b");

    host.advance(Duration.ofMillis(1_500));

    assertThat(text(INCR_FILE)).contains("b");
    assertThat(server.info("aof_delayed_fsync")).isEqualTo("1");
    assertThat(server.info("aof_pending_bio_fsync")).isEqualTo("1");
  }

  @Test
  void shutdown_writesAndSyncsPendingData() throws IOException {
    VirtualClient client = start().client();
    host.disk().syncTime(Duration.ofSeconds(10));
    client.line("SET a 1");
    client.line("SET b 1"); // Waits for the slow sync.

    host.endProcess();
    host.disk().crash();

    assertThat(start().client().line("DBSIZE")).isEqualTo(":2\r\n");
  }

  // ---- invalid files

  @Test
  void truncatedFile_isRepairedAndLoaded() throws IOException {
    VirtualClient client = start().client();
    client.line("SET a 1");
    awaitSync();
    long whole = host.disk().size(INCR_FILE);
    client.line("SET b 1");
    awaitSync();
    host.disk().truncate(INCR_FILE, host.disk().size(INCR_FILE) - 3);

    assertThat(restart().client().line("DBSIZE")).isEqualTo(":1\r\n");
    assertThat(host.disk().size(INCR_FILE)).isEqualTo(whole);
  }

  @Test
  void truncatedTransaction_isDiscarded() throws IOException {
    VirtualClient client = start().client();
    client.line("SET a 1");
    client.line("MULTI");
    client.line("SET b 1");
    client.line("SET c 1");
    client.line("EXEC");
    awaitSync();
    host.disk().truncate(INCR_FILE, host.disk().size(INCR_FILE) - "*1\r\n$4\r\nEXEC\r\n".length());

    assertThat(restart().client().line("DBSIZE")).isEqualTo(":1\r\n");
  }

  @Test
  void truncatedFile_withAofLoadTruncatedNo_isRejectedWithItsOffset() throws IOException {
    VirtualClient client = start().client();
    client.line("SET a 1");
    awaitSync();
    long whole = host.disk().size(INCR_FILE);
    client.line("SET b 1");
    awaitSync();
    host.disk().truncate(INCR_FILE, whole + 5);

    assertThatThrownBy(() -> restart("aof-load-truncated", "no"))
        .hasMessageContaining(INCR_FILE + ": byte " + whole + ": Unexpected end of file");
  }

  @Test
  void missingFile_isReportedByName() throws IOException {
    start();
    host.disk().delete(DIRECTORY + "appendonly.aof.1.base.rdb");

    assertThatThrownBy(this::restart)
        .hasMessage(
            "Unable to obtain the AOF file appendonly.aof.1.base.rdb length. stat: No such file or"
                + " directory");
  }

  @Test
  void unknownCommand_isReportedWithItsOffset() throws IOException {
    start();
    host.disk().replace(INCR_FILE, "*1\r\n$5\r\nNEVER\r\n".getBytes(ISO_8859_1));

    assertThatThrownBy(this::restart)
        .hasMessage(INCR_FILE + ": byte 15: Unknown command 'NEVER' reading the append only file");
  }
}
