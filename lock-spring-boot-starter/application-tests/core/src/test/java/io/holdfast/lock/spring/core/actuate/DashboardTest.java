package io.holdfast.lock.spring.core.actuate;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.yaml.snakeyaml.Yaml;

/** Every metric that docs/grafana queries is one that an application reports. */
@Tag("ci")
class DashboardTest extends LockFixture {

  private static final Path DIRECTORY =
      Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
          .map(folder -> folder.resolve("docs/grafana"))
          .filter(Files::isDirectory)
          .findFirst()
          .orElseThrow();
  private static final Pattern SELECTED = Pattern.compile("(holdfast_\\w+)(?:\\{([^}]*)})?");
  private static final Pattern MATCHER = Pattern.compile("(\\w+)(=~|!~|!=|=)\"([^\"]*)\"");
  private static final Pattern GROUPING = Pattern.compile("by \\(([^)]*)\\)");

  /** Labels that Prometheus adds to each series. */
  private static final List<String> OF_PROMETHEUS = List.of("job", "instance");

  /** One line for each series, in the Prometheus text format. */
  private static List<String> series;

  @EnableScheduling
  static class Invoices {

    @Scheduled(initialDelayString = "PT1H", fixedDelayString = "PT1H")
    @DistributedJob(name = "invoices", maxHold = "1h")
    public void create() {}
  }

  @BeforeAll
  static void measure() {
    List<String> scraped = new ArrayList<>(whileLocking(application().withBean(Invoices.class)));
    try (InMemoryRedis b = InMemoryRedis.start();
        InMemoryRedis c = InMemoryRedis.start()) {
      scraped.addAll(
          whileLocking(
              bare()
                  .withPropertyValues(
                      "holdfast.lock.redlock.nodes=%s,%s,%s"
                          .formatted(redis().uri(), b.uri(), c.uri()),
                      "holdfast.lock.redlock.delayed-restart=no-node")));
    }
    series = scraped.stream().filter(line -> !line.startsWith("#")).toList();
  }

  private static List<String> whileLocking(ApplicationContextRunner application) {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    List<String> scraped = new ArrayList<>();
    application
        .withBean(MeterRegistry.class, () -> registry)
        .run(context -> {
          LockClient locks = context.getBean(LockClient.class);
          locks.lock("measured").acquire().close();
          CompletableFuture<Lease> term = new CompletableFuture<>();
          locks
              .election("scheduler", LockOptions.builder().group("election").build())
              .campaign(term::complete);
          term.join();
          registry.scrape().lines().forEach(scraped::add);
        });
    return scraped;
  }

  static List<String> expressions() throws IOException {
    List<String> found = new ArrayList<>();
    for (String file : List.of("locks-dashboard.json", "locks-alerts.yaml")) {
      // The YAML parser also reads JSON.
      collect(new Yaml().load(Files.readString(DIRECTORY.resolve(file))), found);
    }
    assertThat(found).hasSizeGreaterThan(10);
    return found;
  }

  private static void collect(Object node, List<String> expressions) {
    if (node instanceof Map<?, ?> map) {
      if (map.get("expr") instanceof String expression) {
        expressions.add(expression);
      }
      if (map.get("query") instanceof String variable && variable.startsWith("label_values")) {
        expressions.add(variable);
      }
      map.values().forEach(each -> collect(each, expressions));
    } else if (node instanceof List<?> list) {
      list.forEach(each -> collect(each, expressions));
    }
  }

  @ParameterizedTest
  @MethodSource("expressions")
  void expression_queriesExistingSeries(String expression) {
    List<MatchResult> selected = SELECTED.matcher(expression).results().toList();
    assertThat(selected).isNotEmpty();
    List<String> meant = new ArrayList<>();
    for (MatchResult each : selected) {
      List<String> named = series.stream().filter(line -> isOf(each.group(1), line)).toList();
      assertThat(named).describedAs("series named " + each.group(1)).isNotEmpty();
      matchers(each.group(2))
          .forEach(matcher ->
              assertThat(named).describedAs(matcher).anyMatch(line -> line.contains(matcher)));
      meant.addAll(named);
    }
    GROUPING
        .matcher(expression)
        .results()
        .flatMap(each -> Stream.of(each.group(1).split(", ")))
        .filter(label -> !OF_PROMETHEUS.contains(label))
        .forEach(label ->
            assertThat(meant)
                .describedAs("label " + label)
                .allMatch(line -> line.contains(label + "=\"")));
  }

  /** LockHeldVeryLong excludes that group. */
  @Test
  void leader_isHeldInTheGroupOfItsElection() {
    assertThat(series)
        .filteredOn(
            line -> isOf("holdfast_lock_held_seconds_count", line) && line.matches(".* 1(\\.0)?"))
        .hasSize(2)
        .allMatch(line -> line.contains("group=\"election\""));
  }

  private static boolean isOf(String name, String line) {
    return line.startsWith(name + "{") || line.startsWith(name + " ");
  }

  /**
   * Returns the label matchers of a selector as they appear in a series: the label, and its value
   * unless it is a pattern.
   */
  private static Stream<String> matchers(String selector) {
    return selector == null
        ? Stream.of()
        : MATCHER
            .matcher(selector)
            .results()
            .filter(each -> !OF_PROMETHEUS.contains(each.group(1)))
            .map(
                each -> each.group(1) + "=\"" + (each.group(2).endsWith("~") ? "" : each.group(3)));
  }
}
