package io.holdfast.lock.spring.mistakes;

import io.holdfast.lock.fencing.MariaDbServer;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** Runs the contract on a real MariaDB server. */
@DisplayName("[mariadb]")
@Tag("ci")
@EnabledIf(
    value = "io.holdfast.lock.fencing.MariaDbServer#isAvailable",
    disabledReason = "MariaDB is not installed")
class MariaDbMistakesIT {

  private static MariaDbServer server;
  private static String url;

  @BeforeAll
  static void start() {
    server = MariaDbServer.start();
    url = server.createDatabase("bank");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Nested
  @Tag("slow")
  class WithJdbc extends MistakesContract {
    WithJdbc() {
      super(Access.JDBC);
    }

    @Override
    String url() {
      return url;
    }
  }

  @Nested
  @Tag("slow")
  class WithJpa extends MistakesContract {
    WithJpa() {
      super(Access.JPA);
    }

    @Override
    String url() {
      return url;
    }
  }

  @Nested
  @Tag("slow")
  class WithMyBatis extends MistakesContract {
    WithMyBatis() {
      super(Access.MYBATIS);
    }

    @Override
    String url() {
      return url;
    }
  }

  @Nested
  class LostUpdates extends LostUpdatesContract {
    @Override
    String url() {
      return url;
    }
  }
}
