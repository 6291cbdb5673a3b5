package io.holdfast.examples.documents.wallet;

import io.holdfast.lock.fencing.MySqlServer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Runs the contract on a real MySQL server. */
@EnabledIf(
    value = "io.holdfast.lock.fencing.MySqlServer#isAvailable",
    disabledReason = "MySQL is not installed")
@Tag("slow")
class MySqlOutboxIT extends OutboxContract {

  private static MySqlServer server;
  private static int databases;

  @BeforeAll
  static void startServer() {
    server = MySqlServer.start();
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  @Override
  DataSource newDatabase() {
    return new DriverManagerDataSource(server.createDatabase("outbox" + databases++));
  }
}
