package io.holdfast.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Embedded and real servers read each other's RDB files. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion70")
@Tag("ci")
class InterchangeIT {

  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function(keys, args) return 'from lib' end)";

  @TempDir private static Path embeddedDir;
  @TempDir private static Path realDir;

  private static InMemoryRedis embedded;
  private static RealRedis real;
  private static RespClient embeddedClient;
  private static RespClient realClient;

  /**
   * Writes the same values to both servers, saves them, and lets each server load the other's file.
   */
  @BeforeAll
  static void exchangeDumps() {
    embedded =
        InMemoryRedis.builder()
            .config("enable-debug-command", "yes")
            .config("enable-protected-configs", "yes")
            .config("dir", embeddedDir.toString())
            .start();
    real =
        RealRedis.start(
            "--enable-debug-command",
            "yes",
            "--enable-protected-configs",
            "yes",
            "--dir",
            realDir.toString());
    embeddedClient = RespClient.connect(embedded.port());
    realClient = real.client();
    for (RespClient client : List.of(embeddedClient, realClient)) {
      InterchangeValues.all().values().forEach(commands -> send(client, commands));
      client.command("SELECT", "7");
      client.command("SET", "elsewhere", "v");
      client.command("SELECT", "0");
      client.command("FUNCTION", "LOAD", LIBRARY);
    }
  }

  private static void send(RespClient client, List<List<String>> commands) {
    for (List<String> command : commands) {
      assertThat(client.command(command.toArray(String[]::new)))
          .describedAs("%s", command)
          .doesNotStartWith("-");
    }
  }

  @AfterAll
  static void closeServers() {
    embeddedClient.close();
    realClient.close();
    embedded.close();
    real.close();
  }

  private static String reload(RespClient client, Path dir) {
    assertThat(client.command("CONFIG", "SET", "dir", dir.toString())).isEqualTo("+OK\r\n");
    return client.command("DEBUG", "RELOAD", "NOSAVE");
  }

  /** Returns encoding, digest and expiry of each key. */
  private static Map<String, String> describeKeys(RespClient client) {
    Map<String, String> descriptions = new TreeMap<>();
    for (String key : InterchangeValues.all().keySet()) {
      descriptions.put(
          key,
          client.command("OBJECT", "ENCODING", key)
              + client.command("DEBUG", "DIGEST-VALUE", key)
              + client.command("PEXPIRETIME", key)
              + (key.startsWith("stream") ? client.command("XINFO", "STREAM", key) : ""));
    }
    return descriptions;
  }

  @TestFactory
  Stream<DynamicTest> eachValue_loadedByTheOtherServer_isUnchanged() {
    assertThat(embeddedClient.command("SAVE")).isEqualTo("+OK\r\n");
    assertThat(realClient.command("SAVE")).isEqualTo("+OK\r\n");
    assertThat(realClient.command("DEBUG", "RELOAD", "NOSAVE")).isEqualTo("+OK\r\n");
    String digest = realClient.command("DEBUG", "DIGEST");
    Map<String, String> expected = describeKeys(realClient);
    List<DynamicTest> tests = new ArrayList<>();

    assertThat(reload(embeddedClient, realDir)).isEqualTo("+OK\r\n");
    tests.add(sameDigest("ours of the real one's", digest, embeddedClient));
    tests.addAll(sameValues("read by us: ", expected, describeKeys(embeddedClient)));
    assertThat(reload(realClient, embeddedDir)).isEqualTo("+OK\r\n");
    tests.add(sameDigest("the real one's of ours", digest, realClient));
    tests.addAll(sameValues("read by the real one: ", expected, describeKeys(realClient)));
    return tests.stream();
  }

  private static DynamicTest sameDigest(String name, String digest, RespClient client) {
    String now = client.command("DEBUG", "DIGEST");
    String called = client.command("FCALL", "f", "0");
    return dynamicTest(
        "digest, " + name,
        () -> {
          assertThat(now).isEqualTo(digest);
          assertThat(called).contains("from lib");
        });
  }

  private static List<DynamicTest> sameValues(
      String name, Map<String, String> expected, Map<String, String> descriptions) {
    return expected.keySet().stream()
        .map(key ->
            dynamicTest(
                name + key, () -> assertThat(descriptions.get(key)).isEqualTo(expected.get(key))))
        .toList();
  }

  @Test
  void redisCheckRdb_findsNoErrors() throws IOException, InterruptedException {
    embeddedClient.command("SAVE");

    Process check =
        new ProcessBuilder("redis-check-rdb", dumpOf(embeddedClient).toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(output).contains("\\o/ RDB looks OK! \\o/");
    assertThat(check.waitFor()).isZero();
  }

  private static Path dumpOf(RespClient client) {
    String dir = client.command("CONFIG", "GET", "dir").split("\r\n", -1)[4];
    return Path.of(dir, "dump.rdb");
  }
}
