package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.fencing.PostgresCluster;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Runs the contract through PgBouncer, which gives each transaction any server connection. */
@DisplayName("[pgbouncer]")
@Tag("slow")
@DirtiesContext
@EnabledIf(
    value = "io.holdfast.lock.spring.fencing.PgBouncer#isAvailable",
    disabledReason = "PgBouncer or PostgreSQL is not installed")
class PgBouncerFencedTransactionIT extends LateClaimContract {

  private static PostgresCluster server;
  private static PgBouncer bouncer;

  @DynamicPropertySource
  static void start(DynamicPropertyRegistry properties) throws Exception {
    server = PostgresCluster.start();
    bouncer = new PgBouncer(server);
    properties.add("test.ledger", () -> bouncer.url("postgres"));
    properties.add("test.archive", () -> bouncer.url("template1"));
    properties.add("holdfast.lock.fencing.initialize-schema", () -> "always");
  }

  @AfterAll
  static void stop() throws Exception {
    bouncer.stop();
    server.close();
  }

  @Test
  void directPool_withinATransactionThroughPgBouncer_doesNotWaitForIt() {
    DataSource direct = asBean(pool(server.url()));

    books.inTransaction(() -> {
      books.write("pooled");
      inTransaction(direct, own -> own.update("INSERT INTO entry VALUES ('direct')"));
    });

    assertThat(books.entries()).containsExactly("direct", "pooled");
  }
}
