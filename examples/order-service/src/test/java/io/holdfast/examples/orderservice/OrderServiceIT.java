package io.holdfast.examples.orderservice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The service in this process, and the demo with two real processes for a shorter time than usual.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES) // Applications start slowly on a busy machine.
@Tag("slow")
class OrderServiceIT {

  @Test
  void service_sellsEachPieceOnce() throws InterruptedException {
    try (Warehouse warehouse = Warehouse.open();
        InMemoryRedis redis = InMemoryRedis.start();
        ConfigurableApplicationContext service =
            SpringApplication.run(
                OrderService.class,
                "--spring.application.name=order-service",
                "--spring.datasource.url=" + warehouse.jdbcUrl(),
                "--holdfast.lock.redis.uri=" + redis.uri(),
                "--holdfast.lock.redis.request-timeout=30s",
                "--holdfast.lock.redis.connect-timeout=2m",
                "--holdfast.lock.wait-time=1m")) {
      String port = service.getEnvironment().getRequiredProperty("local.server.port");
      Customers customers =
          new Customers(List.of(URI.create("http://127.0.0.1:" + port)), Duration.ZERO, false);

      customers.start(4);
      try {
        Demo.awaitSoldOut(warehouse, customers);
        assertThat(warehouse.articles()).allMatch(article -> article.sold() == Warehouse.PIECES);
        await().atMost(Duration.ofMinutes(5)).until(() -> !warehouse.reports().isEmpty());
      } finally {
        customers.stop();
      }

      assertThat(customers.failed()).isZero();
      assertThat(warehouse.articles()).allMatch(article -> article.wrong() == 0);
    }
  }

  @Nested
  @DisplayName("[real]")
  class Real {

    @Test
    void run_sellsEachPieceOnce_andReportsOncePerTick() {
      assumeTrue(RealRedis.isAvailable(), "redis-server is not installed");
      try (RealRedis redis = RealRedis.start()) {
        Run run = Run.of("--seconds", "8", "--redis", redis.uri());
        // A stall of a second or two moves a report to another tick, so such a run is repeated.
        for (int i = 0; i < 3 && run.hasOnlyMissedATick(); i++) {
          run = Run.of("--seconds", "8", "--redis", redis.uri());
        }

        assertThat(run.status()).describedAs("%s%n%s", run.err(), run.out()).isZero();
        assertThat(run.out()).contains("nothing oversold", "in 2 processes", "one for each period");
      }
    }
  }

  @Nested
  @DisplayName("[embedded]")
  class Embedded {

    /** Shows that the demo detects missing locks. */
    @Test
    void run_withoutLocks_oversells() {
      Run run = Run.of("--seconds", "8", "--without-locks");

      assertThat(run.status()).describedAs("%s%n%s", run.err(), run.out()).isEqualTo(1);
      assertThat(run.out()).contains("NOT ALL SOLD ONCE");
    }
  }

  @Test
  void run_withoutRedis_printsTheReason() {
    Run run = Run.of("--redis", "redis://127.0.0.1:1");

    assertThat(run.status()).isEqualTo(2);
    assertThat(run.lastError()).contains("no connection to redis://127.0.0.1:1");
  }

  /** The result of a command line. */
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

    boolean hasOnlyMissedATick() {
      return out.contains("nothing oversold") && out.contains("NOT ONE FOR EACH PERIOD");
    }

    String lastError() {
      return err.lines().reduce("", (first, last) -> last);
    }
  }
}
