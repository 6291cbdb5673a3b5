package io.holdfast.lock.spring.fencing;

import io.holdfast.lock.fencing.MariaDbServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.dao.DataAccessException;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Runs the contract on a real MariaDB server. */
@DisplayName("[mariadb]")
@Tag("slow")
@DirtiesContext
@EnabledIf(
    value = "io.holdfast.lock.fencing.MariaDbServer#isAvailable",
    disabledReason = "MariaDB is not installed")
class MariaDbFencedTransactionIT extends MySqlContract {

  private static MariaDbServer server;

  @DynamicPropertySource
  static void start(DynamicPropertyRegistry properties) {
    server = MariaDbServer.start();
    createDatabases(server, properties);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  String waitingSessions() {
    return "SELECT variable_value FROM information_schema.global_status"
        + " WHERE variable_name = 'INNODB_ROW_LOCK_CURRENT_WAITS'";
  }

  @Test
  void pausedHolder_withTheAdvisedTimeout_failsAndUnblocksTheNextOne() {
    assertPausedHolderIsEnded("SET idle_transaction_timeout = 1", DataAccessException.class);
  }
}
