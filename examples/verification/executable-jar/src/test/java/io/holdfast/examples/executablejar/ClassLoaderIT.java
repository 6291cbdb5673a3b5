package io.holdfast.examples.executablejar;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.RealRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each thread on which Holdfast runs a user's code has the application's class loader. Two
 * instances run the {@link ThreadProbes} in turn. The first has a lazy client, and the second has
 * virtual threads.
 */
@Tag("ci")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
class ClassLoaderIT {

  @TempDir static Path folder;

  @BeforeAll
  static void runProbes() throws Exception {
    try (RealRedis redis = RealRedis.start()) {
      try (var operator = redis.client()) {
        operator.command("CONFIG", "SET", "requirepass", ThreadProbes.PASSWORD);
      }
      try (Instance first = start(redis, "first", "--spring.main.lazy-initialization=true")) {
        first.awaitEvent("done");
        first.terminate();
        first.awaitExit();
      }
      try (Instance second = start(redis, "second", "--spring.threads.virtual.enabled=true")) {
        second.awaitEvent("done");
      }
    } finally {
      Instance.journal(folder).events().forEach(System.out::println);
    }
  }

  private static Instance start(RealRedis redis, String name, String setting) throws IOException {
    return new Instance(
        folder,
        name,
        "--spring.profiles.active=threads",
        "--holdfast.lock.redis.uri=" + redis.uri(),
        "--holdfast.lock.shutdown.wait-for-holders=1s",
        "--spring.lifecycle.timeout-per-shutdown-phase=100ms",
        setting);
  }

  static Stream<String> probes() {
    Stream<String> ofClients =
        Stream.of("bean", "uri", "Lettuce client")
            .flatMap(client ->
                Stream.of(
                        "lead",
                        "lead from the common pool",
                        "campaign",
                        "observe",
                        "onLost",
                        "acquireAsync",
                        "withLeaseAsync",
                        "ReactiveLease",
                        "withLock",
                        "credentials")
                    .map(code -> client + ": " + code));
    return Stream.concat(
        ofClients,
        Stream.of(
            "job: regular call",
            "job: late call",
            "job: repeated call",
            "job: reactive listener",
            "job: threads of the scheduler",
            "Mono that has waited",
            "Mono with an early reply",
            "second Mono of a transaction",
            "suspending function"));
  }

  @ParameterizedTest
  @MethodSource("probes")
  void usersCode_findsTheApplication(String probe) {
    assertThat(Instance.journal(folder).events(probe))
        .as(probe)
        .isNotEmpty()
        .allMatch(event -> event.detail().endsWith(Probe.FINDS_APPLICATION));
  }

  /** Also shows that a probe notices a wrong class loader. */
  @ParameterizedTest
  @ValueSource(strings = {"common pool", "boundedElastic"})
  void sharedThread_outsideHoldfast_keepsTheSystemClassLoader(String probe) {
    assertThat(Instance.journal(folder).events(probe))
        .isNotEmpty()
        .allMatch(event -> event.detail().contains("AppClassLoader"));
  }
}
