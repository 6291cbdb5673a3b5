package io.holdfast.examples.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.server.testing.RealRedis;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The complete demo with real worker processes and fewer updates than by default. */
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Processes start slowly on a busy machine.
class QuickstartIT {

  private static final Duration TIME_LIMIT = Duration.ofMinutes(5);

  /**
   * Its leases outlast a pause of two seconds, and it does not judge how soon the others continue.
   */
  private static final Plan SMALL = new Plan(3, 300, Duration.ofSeconds(4), TIME_LIMIT, TIME_LIMIT);

  private static Demo run(String uri) throws InterruptedException {
    PrintStream nowhere = new PrintStream(PrintStream.nullOutputStream());
    try (WorkerPool pool = WorkerPool.create(uri, SMALL.timeLimit())) {
      Demo demo = new Demo(new DemoContext(SMALL, pool, new Progress(nowhere, false)));
      demo.run();
      return demo;
    }
  }

  @Nested
  @DisplayName("[embedded]")
  class Embedded {

    @Test
    void run_passesEveryScenario() throws InterruptedException {
      try (RedisServer server = RedisServer.open(null)) {
        Demo demo = run(server.uri());

        assertThat(demo.passed()).describedAs("%n%s", demo.table()).isEqualTo(demo.scenarios());
      }
    }
  }

  @Nested
  @DisplayName("[real]")
  @Tag("slow")
  class Real {

    private static RealRedis server;

    @BeforeAll
    static void start() {
      assumeTrue(RealRedis.isAvailable(), "redis-server is not installed");
      server = RealRedis.start("--requirepass", "secret");
    }

    @AfterAll
    static void stop() {
      if (server != null) {
        server.close();
      }
    }

    private static String uri(String password) {
      return "redis://:%s@127.0.0.1:%d".formatted(password, server.port());
    }

    @Test
    void run_passesEveryScenario() throws InterruptedException {
      Demo demo = run(uri("secret"));

      assertThat(demo.passed()).describedAs("%n%s", demo.table()).isEqualTo(demo.scenarios());
    }

    @Test
    void run_withWrongPassword_reportsItWithoutThePassword() {
      Run run = Run.of("--workers", "2", "--redis", uri("wrong-secret"));

      assertThat(run.status()).isEqualTo(2);
      assertThat(run.lastError())
          .contains("said WRONGPASS")
          .contains("check the user name and password")
          .doesNotContain("wrong-secret");
    }

    @Test
    void run_withoutServer_reportsItInOneLine() {
      try (RealRedis gone = RealRedis.start()) {
        gone.kill();

        Run run = Run.of("--workers", "2", "--redis", gone.uri());

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.lastError()).contains("no connection to " + gone.uri());
      }
    }
  }

  @Nested
  class CommandLine {

    @Test
    void run_withHelp_printsTheUsage() {
      assertThat(Run.of("--help")).isEqualTo(new Run(0, Arguments.USAGE, ""));
    }

    @Test
    void run_withInvalidArgument_refersToHelp() {
      Run run = Run.of("--workers", "many");

      assertThat(run.status()).isEqualTo(2);
      assertThat(run.lastError())
          .startsWith("quickstart: --workers must be")
          .endsWith("See examples/run quickstart --help");
    }
  }

  @Test
  void close_removesTheDirectory() {
    Path dir;
    try (WorkerPool pool = WorkerPool.create("redis://127.0.0.1", Duration.ofSeconds(1))) {
      dir = pool.dir();
      Ledger.create(dir.resolve("ledger"));
    }

    assertThat(Files.exists(dir)).isFalse();
  }

  /** Exit status and output of one run. */
  private record Run(int status, String out, String err) {

    static Run of(String... args) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      int status =
          new Main(
                  new PrintStream(out, true, StandardCharsets.UTF_8),
                  new PrintStream(err, true, StandardCharsets.UTF_8))
              .run(args);
      return new Run(
          status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    String lastError() {
      return err.lines().reduce("", (first, last) -> last);
    }
  }
}
