package io.holdfast.examples.persistencelab;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class PersistenceLabIT {

  private static final Duration LEASE_TIME = Duration.ofSeconds(30);

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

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

  private Main lab() {
    PrintStream stream = new PrintStream(out, true, StandardCharsets.UTF_8);
    return new Main(stream, stream);
  }

  private String output() {
    return out.toString(StandardCharsets.UTF_8);
  }

  /** Starts about fifty servers one after another, which takes seconds each on a busy machine. */
  @Test
  @Tag("slow")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void run_reportsLostWritesAndLocks(@TempDir Path dir) throws InterruptedException {
    Path chart = dir.resolve("chart.svg");
    // Shorter than the command line allows: each policy and each save loads both processors.
    Duration time = Duration.ofMillis(150);

    int status = lab().run(new Arguments(2, time, 1_000, 0, chart, false));

    assertThat(status).describedAs(output()).isZero();
    assertThat(output())
        .containsPattern("nothing +TWO CLIENTS HOLD THE LOCK")
        .containsPattern("AOF, always +the lock is still held");
    assertThat(chart).content().startsWith("<svg");
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void lock_onAServerThatSavesNothing_isGrantedAgainAfterARestart(@TempDir Path dir)
      throws InterruptedException {
    assertThat(LockTest.isGrantedTwice(Policy.NOTHING, dir)).isTrue();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  @Tag("slow")
  void lock_onAServerThatSyncsEachWrite_outlastsARestartWithinItsLeaseTime(@TempDir Path dir)
      throws InterruptedException {
    long start = System.nanoTime();

    boolean isGrantedTwice = LockTest.isGrantedTwice(Policy.AOF_ALWAYS, dir);

    // The clock is read last, because a busy machine may take longer than the lease lasts.
    boolean isTooEarly = isGrantedTwice && System.nanoTime() - start < LEASE_TIME.toNanos();
    assertThat(isTooEarly).isFalse();
  }

  @Test
  @Tag("slow")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void run_actWithLocks_reportsWhichPolicyKeepsThem() throws InterruptedException {
    assertThat(lab().run("--act", "4")).describedAs(output()).isZero();
    assertThat(output())
        .containsPattern("nothing +TWO CLIENTS HOLD THE LOCK")
        .containsPattern("AOF, always +the lock is still held");
  }

  @Test
  void run_withHelp_printsTheUsage() {
    assertThat(lab().run("--help")).isZero();
    assertThat(output()).startsWith("Usage: examples/run persistence-lab");
  }
}
