package io.holdfast.lock.spring.libraries;

import io.holdfast.lock.fencing.MySqlServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** Runs the contract on a real MySQL server. */
@DisplayName("Spring Batch [mysql]")
@Tag("slow")
@EnabledIf(
    value = "io.holdfast.lock.fencing.MySqlServer#isAvailable",
    disabledReason = "MySQL is not installed")
class MySqlSpringBatchIT extends SpringBatchContract {

  private static MySqlServer server;
  private static String url;

  @BeforeAll
  static void start() {
    server = MySqlServer.start();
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
