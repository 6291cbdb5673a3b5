package io.holdfast.lock.spring.libraries;

import io.holdfast.lock.fencing.MariaDbServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** Runs the contract on a real MariaDB server. */
@DisplayName("Spring Batch [mariadb]")
@Tag("slow")
@EnabledIf(
    value = "io.holdfast.lock.fencing.MariaDbServer#isAvailable",
    disabledReason = "MariaDB is not installed")
class MariaDbSpringBatchIT extends SpringBatchContract {

  private static MariaDbServer server;
  private static String url;

  @BeforeAll
  static void start() {
    server = MariaDbServer.start();
    url = server.createDatabase("batch");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Override
  String url() {
    return url;
  }
}
