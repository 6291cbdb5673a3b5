package io.holdfast.lock.spring.entities;

import io.holdfast.lock.fencing.PostgresCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;

/** Runs the contracts on a real PostgreSQL server. */
@DisplayName("[postgresql]")
@Tag("slow")
@EnabledIf(
    value = "io.holdfast.lock.fencing.PostgresCluster#isAvailable",
    disabledReason = "PostgreSQL is not installed")
class PostgresFreshEntitiesIT {

  private static PostgresCluster server;
  private static String url;

  @BeforeAll
  static void start() {
    server = PostgresCluster.start();
    url = server.url();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @DynamicPropertySource
  static void database(DynamicPropertyRegistry properties) {
    properties.add("spring.datasource.url", () -> url);
  }

  @Nested
  class WithDefaults extends FreshEntitiesContract {}

  @Nested
  @TestPropertySource(
      properties = {
        "spring.datasource.hikari.auto-commit=false",
        "spring.jpa.properties.hibernate.connection.provider_disables_autocommit=true"
      })
  class WithoutAutoCommit extends DepositContract {}
}
