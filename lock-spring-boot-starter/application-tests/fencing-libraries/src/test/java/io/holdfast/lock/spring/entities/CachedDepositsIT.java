package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.fencing.MariaDbServer;
import io.holdfast.lock.fencing.PostgresCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;

/** Runs the deposits on real databases, with all entities in Hibernate's second-level cache. */
@Tag("slow")
class CachedDepositsIT {

  @TestPropertySource(
      properties = {
        "spring.jpa.properties.jakarta.persistence.sharedCache.mode=ALL",
        "spring.jpa.properties.hibernate.cache.default_cache_concurrency_strategy=read-write",
        "spring.jpa.properties.hibernate.cache.region.factory_class=jcache",
        "spring.jpa.properties.hibernate.javax.cache.missing_cache_strategy=create"
      })
  abstract static class CachedDeposits extends DepositContract {

    /** An update with JDBC stands for an instance that has a cache of its own. */
    @ParameterizedTest
    @EnumSource
    void deposit_afterThatOfAnotherInstance_addsToIt(WalletApplication.Way way) throws Exception {
      inRequest(this::wallet);
      jdbc.update("UPDATE wallet SET balance = 5");

      inRequest(() -> {
        assertThat(wallet().balance).as("from the cache").isZero();
        controller.lock(way, () -> wallet().balance++);
      });

      assertThat(jdbc.queryForObject("SELECT balance FROM wallet", Integer.class)).isEqualTo(6);
    }
  }

  @Nested
  @EnabledIf(
      value = "io.holdfast.lock.fencing.PostgresCluster#isAvailable",
      disabledReason = "PostgreSQL is not installed")
  class OnPostgres extends CachedDeposits {

    private static PostgresCluster server;

    @BeforeAll
    static void startServer() {
      server = PostgresCluster.start();
    }

    @AfterAll
    static void stopServer() {
      server.close();
    }

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) {
      String url = server.url();
      properties.add("spring.datasource.url", () -> url);
    }
  }

  @Nested
  @EnabledIf(
      value = "io.holdfast.lock.fencing.MariaDbServer#isAvailable",
      disabledReason = "MariaDB is not installed")
  class OnMariaDb extends CachedDeposits {

    private static MariaDbServer server;

    @BeforeAll
    static void startServer() {
      server = MariaDbServer.start();
    }

    @AfterAll
    static void stopServer() {
      server.close();
    }

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) {
      String url = server.createDatabase("wallets");
      properties.add("spring.datasource.url", () -> url);
    }
  }
}
