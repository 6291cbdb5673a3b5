package io.holdfast.lock.engine.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.engine.StopFixture;
import io.holdfast.lock.fencing.PostgresCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.postgresql.PGConnection;

/** The advice of docs/leaders.md for a leader that waits for PostgreSQL's notifications. */
@EnabledIf(
    value = "io.holdfast.lock.fencing.PostgresCluster#isAvailable",
    disabledReason = "PostgreSQL is not installed")
class PostgresLeaderIT extends StopFixture {

  private static PostgresCluster postgres;

  private final CompletableFuture<Lease> listening = new CompletableFuture<>();

  @BeforeAll
  static void start() {
    postgres = PostgresCluster.start();
  }

  @AfterAll
  static void stop() {
    postgres.close();
  }

  private Candidacy listen(Connection connection, int timeoutMillis) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("LISTEN orders");
    }
    PGConnection notifications = connection.unwrap(PGConnection.class);
    return client
        .election(name)
        .lead(term -> {
          while (term.isHeld() && !Thread.currentThread().isInterrupted()) {
            listening.complete(term);
            notifications.getNotifications(timeoutMillis);
          }
        });
  }

  @Test
  void readWithATimeout_letsTheTermEnd() throws SQLException {
    try (Connection connection = DriverManager.getConnection(postgres.url())) {
      Candidacy leader = listen(connection, 1000);
      Lease term = listening.join();

      leader.resign();

      await().until(() -> !term.isHeld());
    }
  }

  @Test
  void readWithoutATimeout_ignoresTheInterrupt() throws SQLException {
    try (Connection connection = DriverManager.getConnection(postgres.url())) {
      Candidacy leader = listen(connection, 0);
      Lease term = listening.join();

      leader.resign();

      await().during(Duration.ofSeconds(2)).until(term::isHeld);
      assertThat(leader.term()).contains(term);
      connection.abort(Runnable::run);
    }
  }
}
