package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.server.embedded.InMemoryRedis;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@ExtendWith(QuorumWarmUp.class)
@Execution(ExecutionMode.CONCURRENT) // Each test has its own servers, and mostly waits.
@Tag("ci")
class QuorumMetricsIT {

  private final List<InMemoryRedis> servers =
      IntStream.range(0, 3).mapToObj(i -> InMemoryRedis.start()).toList();
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private RedLockClient locks;

  @BeforeEach
  void connect() {
    servers.forEach(server -> server.advance(Duration.ofMinutes(1)));
    locks =
        RedLocks.builder()
            .uris(servers.stream().map(InMemoryRedis::uri).toList())
            .meterRegistry(meters)
            // A timeout on a slow machine would add a failed vote and a second attempt.
            .nodeTimeout(Duration.ofSeconds(5))
            .connect();
    await().until(() -> locks.status().voting() == 3);
  }

  @AfterEach
  void close() {
    locks.close();
    servers.forEach(InMemoryRedis::close);
  }

  private double nodesIn(String state) {
    return meters.get(QuorumMeter.NODES.meterName()).tag("state", state).gauges().stream()
        .mapToDouble(gauge -> gauge.value())
        .sum();
  }

  private double votes(String vote) {
    return meters.get(QuorumMeter.VOTES.meterName()).tag("vote", vote).counter().count();
  }

  private double releases(String answer) {
    return meters.get(QuorumMeter.RELEASES.meterName()).tag("answer", answer).counter().count();
  }

  private Stream<Meter.Id> quorumMeters() {
    return meters.getMeters().stream()
        .map(Meter::getId)
        .filter(id -> id.getName().startsWith("holdfast.quorum."));
  }

  @Test
  void nodes_areCountedByState() {
    assertThat(nodesIn("voting")).isEqualTo(3);

    servers.get(0).close();

    await().untilAsserted(() -> assertThat(nodesIn("unreachable")).isEqualTo(1));
    assertThat(nodesIn("voting")).isEqualTo(2);
  }

  @Test
  void votes_areCountedByResult() throws InterruptedException {
    locks.lock("job").acquire();
    await().untilAsserted(() -> assertThat(votes("granted")).isEqualTo(3));

    locks.lock("job").tryAcquire();

    await().untilAsserted(() -> assertThat(votes("refused")).isEqualTo(3));
  }

  @Test
  void vote_ofAnUnreachableNode_isCountedAsFailed() throws InterruptedException {
    servers.get(0).close();

    locks.lock("job").acquire();

    await().untilAsserted(() -> assertThat(votes("failed")).isEqualTo(1));
  }

  @Test
  void releases_areCountedByReply() throws InterruptedException {
    Lease lease = locks.lock("job").acquire();
    await().untilAsserted(() -> assertThat(votes("granted")).isEqualTo(3));
    servers.get(0).close();

    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);

    await().untilAsserted(() -> assertThat(releases("confirmed")).isEqualTo(2));
    await().untilAsserted(() -> assertThat(releases("failed")).isEqualTo(1));
  }

  @Test
  void leases_haveTheMetersOfEveryClient() throws InterruptedException {
    locks.lock("job").acquire().release();

    assertThat(meters.get("holdfast.lock.releases").tag("result", "released").counter().count())
        .isEqualTo(1);
  }

  @Test
  void close_removesTheNodeGauges() {
    locks.close();

    assertThat(meters.find(QuorumMeter.NODES.meterName()).gauges()).isEmpty();
  }

  @Test
  void registeredMeters_matchTheEnumAndTheDocumentation() throws IOException {
    List<String> registered =
        quorumMeters()
            .map(id ->
                row(
                    id.getName(),
                    id.getType(),
                    id.getTags().stream().map(tag -> tag.getKey()).toList()))
            .distinct()
            .toList();
    List<String> declared =
        Stream.of(QuorumMeter.values())
            .map(meter -> row(meter.meterName(), meter.type(), meter.tags()))
            .toList();
    List<String> documented;
    try (Stream<String> lines = Files.lines(Path.of("..", "docs", "metrics.md"))) {
      documented =
          lines
              .filter(line -> line.startsWith("| `holdfast.quorum."))
              .map(line -> line.replaceFirst("\\|[^|]*\\|$", "|"))
              .toList();
    }

    assertThat(registered).containsExactlyInAnyOrderElementsOf(declared);
    assertThat(documented).isEqualTo(declared);
  }

  private static String row(String name, Meter.Type type, List<String> tags) {
    return "| `%s` | %s | `%s` |"
        .formatted(name, type.name().toLowerCase(Locale.ROOT), String.join("`, `", tags));
  }
}
