package io.holdfast.examples.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 10, unit = TimeUnit.MINUTES) // The demo is slow on a busy machine.
class RedLockExampleIT {

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  /**
   * Loads the client's classes, for which the example's connect timeout is too short on a busy
   * machine.
   */
  @BeforeAll
  static void warmUp() {
    try (InMemoryRedis redis = InMemoryRedis.start()) {
      RedisLocks.builder()
          .uri(redis.uri())
          .requestTimeout(Duration.ofSeconds(30))
          .connectTimeout(Duration.ofMinutes(2))
          .connect()
          .close();
    }
  }

  private int run(String... args) {
    return new Main(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8))
        .run(args);
  }

  private String output() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String errors() {
    return err.toString(StandardCharsets.UTF_8);
  }

  @Test
  void demo_withOneFailingMasterOfThree_keepsTheLockExclusive() throws InterruptedException {
    OverlapDetector detector = new OverlapDetector();
    // On a busy machine, a whole run may pass without replies that arrive in time.
    while (detector.grants() == 0) {
      runWithOneFault(detector);
    }

    assertThat(detector.overlaps()).isZero();
    assertThat(detector.nonIncreasingTokens()).isZero();
    assertThat(errors()).contains("of 3 vote");
  }

  private void runWithOneFault(OverlapDetector detector) throws InterruptedException {
    StatusLine status = new StatusLine(new PrintStream(err, true, StandardCharsets.UTF_8), false);
    try (Master failing = new EmbeddedMaster();
        Master second = new EmbeddedMaster();
        Master third = new EmbeddedMaster();
        Workers workers =
            new Workers(2, List.of(failing.uri(), second.uri(), third.uri()), detector)) {
      assertThat(new Demo(List.of(failing), workers, detector, status).run()).hasSize(1);
    }
  }

  @Test
  @Tag("slow")
  void run_onEmbeddedMasters_succeeds() {
    int status = run("--workers", "3");

    assertThat(status).describedAs(output() + errors()).isZero();
    assertThat(output())
        .contains("always exclusive, every fencing token higher than the one before")
        .containsAnyOf("No acquisition failed.", "Failed acquisitions: ")
        .doesNotContain("not in time");
    assertThat(errors()).contains("DOWN").contains("waits").contains("5 of 5 vote");
  }

  @Test
  void run_withHelp_printsTheUsage() {
    assertThat(run("--help")).isZero();
    assertThat(output()).startsWith("Usage: examples/run redlock");
  }

  @Test
  void run_withTwoMasters_isRejected() {
    assertThat(run("--redis", "redis://127.0.0.1:1", "--redis", "redis://127.0.0.1:2"))
        .isEqualTo(2);
    assertThat(errors()).startsWith("redlock: nodes must be an odd number of at least 3");
  }

  @Test
  @Tag("slow")
  void run_withoutReachableMasters_fails() {
    assertThat(
            run(
                "--redis=redis://127.0.0.1:1",
                "--redis=redis://127.0.0.1:2",
                "--redis=redis://127.0.0.1:3"))
        .isEqualTo(2);
    assertThat(errors()).startsWith("redlock: Cannot connect the lock client: fewer than 2 nodes");
  }
}
