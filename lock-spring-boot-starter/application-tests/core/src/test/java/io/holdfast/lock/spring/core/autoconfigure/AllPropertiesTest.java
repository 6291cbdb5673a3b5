package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.InMemorySentinel;
import io.holdfast.server.embedded.Topology;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * Starts an application with each property in the spellings that people type, with and without AOT.
 * A spelling either has the effect of the documented spelling without AOT, or the log or the failed
 * start names the property. The effect is the {@linkplain ReportingApplication#run report}: whether
 * a call is locked, by which key on which servers, the adapters, and the bound values.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class AllPropertiesTest {

  private static final String PREFIX = "holdfast.lock.";

  private static final Map<String, InMemoryRedis> SERVERS = new HashMap<>();
  private static ClusterTopology cluster;
  private static InMemorySentinel sentinel;
  private static AotBuild build;

  /**
   * A property with a value that is not its default.
   *
   * @param typed what people type for that value
   */
  record Row(String name, String value, List<String> typed) {

    Row(String name, String value, String... typed) {
      this(name, value, List.of(typed));
    }

    @Override
    public String toString() {
      return name + "=" + value;
    }
  }

  /** One way to write a row, in a file or as environment variables. */
  private record Spelling(Map<String, String> file, Map<String, String> variables) {}

  private record Result(String report, String log) {}

  @BeforeAll
  static void buildWithoutSettings(@TempDir Path folder) throws Exception {
    Stream.of("a", "b", "c").forEach(name -> SERVERS.put(name, InMemoryRedis.start()));
    cluster = Topology.cluster(3, 0, Duration.ofMinutes(1));
    SERVERS.put("cluster", cluster.masterOf("{report}"));
    sentinel = InMemorySentinel.builder().monitor("main", SERVERS.get("a").port(), 1).start();
    try (RespClient admin = RespClient.connect(sentinel.port())) {
      admin.command("ACL", "SETUSER", "shop", "on", ">other", "&*", "+@all");
      admin.command("ACL", "SETUSER", "default", ">secret");
    }
    build = new AotBuild(folder, SERVERS);
  }

  @AfterAll
  static void close() throws IOException {
    build.close();
    sentinel.close();
    cluster.close();
    SERVERS.values().forEach(InMemoryRedis::close);
  }

  private static String uris(String... servers) {
    return Stream.of(servers).map(name -> SERVERS.get(name).uri()).collect(Collectors.joining(","));
  }

  private static Row on(String name) {
    return new Row(name, "true", "true ", "on", "1");
  }

  private static Row off(String name) {
    return new Row(name, "false", "false ", "off", "0");
  }

  private static Row seconds(String name, int seconds) {
    return new Row(name, seconds + "s", "" + seconds, seconds + "s ", seconds + "000");
  }

  private static Row constant(String name, String value) {
    return new Row(name, value, value.toUpperCase(Locale.ROOT).replace('-', '_'), value + " ");
  }

  private static Row text(String name, String value) {
    return new Row(name, value, value + " ");
  }

  private static Row list(String name, String value) {
    return new Row(name, value, value.replace(",", ", ") + " ");
  }

  static List<Row> rows() {
    return List.of(
        on("enabled"),
        off("enabled"),
        on("annotation.enabled"),
        off("annotation.enabled"),
        on("integration.enabled"),
        off("integration.enabled"),
        on("shedlock.enabled"),
        off("shedlock.enabled"),
        on("embedded"),
        text("key-prefix", "shop"),
        new Row("owner", "shop"),
        seconds("lease-time", 600),
        seconds("wait-time", 90),
        seconds("max-hold", 600),
        seconds("retain", 5),
        text("max-waiters", "50"),
        off("fail-fast"),
        on("fail-on-loss"),
        on("fenced"),
        constant("mistakes", "warn"),
        list("accepted-mistakes", "a.B.c,d.E.f"),
        text("annotation.order", "5"),
        seconds("shutdown.wait-for-holders", 90),
        constant("fencing.initialize-schema", "never"),
        text("fencing.table", "tokens"),
        seconds("fencing.timeout", 60),
        text("redis.uri", uris("b")),
        list("redis.cluster-nodes", String.join(",", cluster.uris())),
        text("redis.sentinel.username", "shop"),
        text("redis.sentinel.password", "secret"),
        text("redis.ssl.bundle", "absent"),
        seconds("redis.request-timeout", 60),
        seconds("redis.connect-timeout", 90),
        constant("redis.hazards", "off"),
        list("redis.accepted-hazards", "persistence,replication"),
        text("redis.await-replicas.replicas", "1"),
        new Row("redis.await-replicas.timeout", "100ms", "100", "100 ms"),
        list("redlock.nodes", uris("a", "b", "c")),
        text("redlock.ssl.bundle", "absent"),
        seconds("redlock.node-timeout", 20),
        seconds("redlock.connect-timeout", 90),
        new Row("redlock.longest-lease-time", "2h", "2", "PT2H"),
        new Row("redlock.drift-factor", "0.02", "0,02", "2%"),
        constant("redlock.delayed-restart", "no-node"),
        off("redlock.fencing"));
  }

  @Test
  void rows_haveEachPropertyOfTheMetadata() throws IOException {
    List<String> documented = new ArrayList<>();
    for (Resource file :
        new PathMatchingResourcePatternResolver()
            .getResources("classpath*:META-INF/spring-configuration-metadata.json")) {
      Map<String, Object> metadata =
          JsonParserFactory.getJsonParser()
              .parseMap(file.getContentAsString(StandardCharsets.UTF_8));
      for (Object property : (List<?>) metadata.get("properties")) {
        documented.add((String) ((Map<?, ?>) property).get("name"));
      }
    }
    assertThat(documented)
        .filteredOn(name -> name.startsWith(PREFIX))
        // The previous side of a move has the same types, and MovingTest has its effects.
        .map(name -> name.replace(PREFIX + "previous.", PREFIX))
        .hasSameElementsAs(rows().stream().map(row -> PREFIX + row.name()).toList());
  }

  @ParameterizedTest
  @MethodSource("rows")
  void eachSpelling_hasItsEffect_orIsNamed(Row row, CapturedOutput output) throws Exception {
    Spelling documented = new Spelling(Map.of(PREFIX + row.name(), row.value()), Map.of());
    Result expected = run(row, documented, false, output);
    assertThat(expected.log()).doesNotContain("PropertyCheck", "SwitchCheck");

    SoftAssertions softly = new SoftAssertions();
    for (boolean withAot : List.of(false, true)) {
      for (Spelling spelling : spellingsOf(row)) {
        Result actual = run(row, spelling, withAot, output);
        if (!isNamed(row, actual)) {
          softly
              .assertThat(actual.report())
              .as("%s, AOT %s, logged: %s", spelling, withAot, actual.log())
              .isEqualTo(expected.report());
        }
      }
    }
    softly.assertAll();
  }

  private static List<Spelling> spellingsOf(Row row) {
    String name = PREFIX + row.name();
    String variable = name.toUpperCase(Locale.ROOT).replace('.', '_');
    String camelCase =
        Pattern.compile("-(.)").matcher(name).replaceAll(m -> m.group(1).toUpperCase(Locale.ROOT));
    List<Spelling> all = new ArrayList<>();
    row.typed().forEach(value -> all.add(new Spelling(Map.of(name, value), Map.of())));
    all.add(new Spelling(Map.of(camelCase, row.value()), Map.of()));
    all.add(new Spelling(Map.of(name + "s", row.value()), Map.of()));
    Stream.of(variable.replace("-", ""), variable.replace('-', '_'))
        .distinct()
        .forEach(each -> all.add(new Spelling(Map.of(), Map.of(each, row.value()))));
    all.add(new Spelling(Map.of(), Map.of(variable.replace("-", "") + "S", row.value())));
    // These are free text, in which quotes count.
    if (!List.of("owner", "accepted-mistakes").contains(row.name())) {
      all.add(new Spelling(Map.of(name, '"' + row.value() + '"'), Map.of()));
    }
    return all;
  }

  /** Returns whether a check or a failed start names the property, or else its group. */
  private static boolean isNamed(Row row, Result result) {
    String checks =
        result
            .log()
            .lines()
            .filter(line -> line.matches("(WARN|ERROR) +(Property|Switch)Check .*"))
            .collect(Collectors.joining());
    String failure = result.report().startsWith("failed") ? result.report() : "";
    String lastPart = row.name().substring(row.name().lastIndexOf('.') + 1);
    return lettersOf(checks).contains(lettersOf(PREFIX + row.name()))
        || lettersOf(failure).contains(lettersOf(lastPart))
        || failure.contains(PREFIX + row.name().replace(lastPart, "*"));
  }

  private static String lettersOf(String text) {
    return text.replaceAll("[-._]", "").toLowerCase(Locale.ROOT);
  }

  private static Result run(Row row, Spelling spelling, boolean withAot, CapturedOutput output)
      throws Exception {
    Map<String, String> file = settingsBeside(row);
    file.putAll(spelling.file());
    int start = output.getOut().length();
    String report = build.run(withAot, file, spelling.variables());
    // An address keeps its trailing blank until the client parses it.
    return new Result(report.replace(" ,", ","), output.getOut().substring(start));
  }

  /** Returns the other settings: a deployment that the property applies to, and long timeouts. */
  private static Map<String, String> settingsBeside(Row row) {
    Map<String, String> settings = new HashMap<>();
    boolean isQuorum = row.name().startsWith("redlock.");
    Stream.of(LockFixture.longTimeouts())
        .filter(setting -> !setting.contains(isQuorum ? ".redis." : ".redlock."))
        .map(setting -> setting.split("=", 2))
        .forEach(setting -> settings.put(setting[0], setting[1]));
    if (isQuorum) {
      settings.put(PREFIX + "redlock.nodes", uris("a", "b", "c"));
      settings.put(PREFIX + "redlock.delayed-restart", "no-node");
    } else if (!List.of("embedded", "redis.cluster-nodes").contains(row.name())) {
      settings.put(PREFIX + "redis.uri", uris("a"));
    }
    if (row.name().startsWith("redis.sentinel.")) {
      settings.put(PREFIX + "redis.uri", "redis-sentinel://127.0.0.1:" + sentinel.port() + "#main");
      settings.put(PREFIX + "redis.sentinel.password", "other");
    }
    if (row.name().startsWith("redis.await-replicas.")) {
      settings.put(PREFIX + "redis.await-replicas.replicas", "1");
      settings.put(PREFIX + "wait-time", "0s"); // The server has no replica.
    }
    if (row.name().equals("redlock.delayed-restart")) {
      settings.put(PREFIX + "wait-time", "0s"); // With the default, no new server may vote yet.
    }
    settings.remove(PREFIX + row.name());
    return settings;
  }
}
