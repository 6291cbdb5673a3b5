package io.holdfast.examples.documents.wallet;

import io.holdfast.lock.fencing.PostgresCluster;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Runs the contract on a real PostgreSQL server. */
@EnabledIf(
    value = "io.holdfast.lock.fencing.PostgresCluster#isAvailable",
    disabledReason = "PostgreSQL is not installed")
class PostgresOutboxIT extends OutboxContract {

  private static PostgresCluster server;

  @BeforeAll
  static void startServer() {
    server = PostgresCluster.start();
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @Override
  DataSource newDatabase() {
    DataSource database = new DriverManagerDataSource(server.url());
    JdbcClient.create(database).sql("DROP SCHEMA public CASCADE; CREATE SCHEMA public").update();
    return database;
  }
}
