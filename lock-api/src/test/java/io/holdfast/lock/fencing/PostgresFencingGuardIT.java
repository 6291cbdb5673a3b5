package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Runs the contract on a real PostgreSQL server. */
@DisplayName("[postgresql]")
@EnabledIf(
    value = "io.holdfast.lock.fencing.PostgresCluster#isAvailable",
    disabledReason = "PostgreSQL is not installed")
@Tag("ci")
class PostgresFencingGuardIT extends FencingGuardContract
    implements CheckTimeoutContract, OldRowsContract, OutdatedSnapshotContract {

  private static PostgresCluster postgres;

  @BeforeAll
  static void start() {
    postgres = PostgresCluster.start();
  }

  @AfterAll
  static void stop() {
    postgres.close();
  }

  @Override
  public Connection connect() throws SQLException {
    return DriverManager.getConnection(postgres.url());
  }

  private static Connection replica() throws SQLException {
    return DriverManager.getConnection(
        postgres.url() + "&options=-c%20default_transaction_read_only=on");
  }

  @Test
  void claim_onAReplica_needsAClaimOnThePrimary() throws Exception {
    FencingGuard guard = FencingGuard.create();
    try (Holders holders = new Holders();
        Connection primary = connect();
        Connection replica = replica()) {
      Lease lease = holders.next("books");

      assertThatThrownBy(() -> guard.claim(replica, lease))
          .hasMessageContaining("Claim it on the primary first");

      guard.claim(primary, lease);
      assertThatCode(() -> guard.claim(replica, lease)).doesNotThrowAnyException();
    }
  }

  @Test
  void tryClaim_onAReplica_returnsWhetherItShowsTheToken() throws Exception {
    FencingGuard guard = FencingGuard.create();
    try (Holders holders = new Holders();
        Connection primary = connect();
        Connection replica = replica()) {
      Lease lease = holders.next("books");

      assertThat(guard.tryClaim(replica, lease)).isFalse();
      assertThat(guard.tryClaim(primary, lease)).isTrue();
      assertThat(guard.tryClaim(replica, lease)).isTrue();
    }
  }

  @Test
  void compare_inADatabaseThatIsReadOnly_namesThatCause() throws Exception {
    try (Holders holders = new Holders();
        Connection replica = replica()) {
      replica.setAutoCommit(false);

      assertThatThrownBy(() -> FencingGuard.create().compare(replica, holders.next("books")))
          .hasMessageContaining("the database is read-only");
    }
  }

  /** Such a connection can write, although it calls itself read-only. */
  @Test
  void compare_withAReadOnlyFlagThatTheDriverIgnores_refusesAnOlderHolder() throws Exception {
    FencingGuard guard = FencingGuard.create();
    try (Holders holders = new Holders();
        Connection lenient = DriverManager.getConnection(postgres.url() + "&readOnlyMode=ignore")) {
      Lease older = holders.next("books");
      guard.claim(lenient, holders.next("books"));
      lenient.setReadOnly(true);
      lenient.setAutoCommit(false);

      assertThatThrownBy(() -> guard.compare(lenient, older))
          .isInstanceOf(StaleFencingTokenException.class);
    }
  }

  @Test
  void claim_onAReplicaThatLags_waitsForTheTokenUntilTheTimeout() throws Exception {
    FencingGuard guard = FencingGuard.create();
    try (Holders holders = new Holders();
        Connection primary = connect();
        Connection replica = replica();
        Statement replication = primary.createStatement()) {
      Lease lease = holders.next("books");
      guard.claim(primary, lease);
      replication.execute("DELETE FROM holdfast_fence");

      assertThatThrownBy(() -> guard.withTimeout(Duration.ofSeconds(1)).claim(replica, lease))
          .isInstanceOf(SQLTimeoutException.class);

      FutureTask<Boolean> waiting =
          new FutureTask<>(() -> {
            Thread.currentThread().interrupt(); // It must still pause between its queries.
            guard.withTimeout(Duration.ofMinutes(1)).claim(replica, lease);
            return Thread.interrupted();
          });
      Thread waiter = new Thread(waiting, "claim");
      waiter.start();
      await()
          .pollInterval(Duration.ofMillis(1))
          .atMost(Duration.ofSeconds(40))
          .until(() -> waiter.getState() == Thread.State.TIMED_WAITING);
      guard.claim(primary, lease);
      assertThat(waiting.get(1, TimeUnit.MINUTES)).isTrue();
    }
  }

  @Test
  void documentedPrivileges_sufficeToClaimAndCompare() throws Exception {
    FencingGuard guard = FencingGuard.create();
    try (Holders holders = new Holders();
        Connection user = connect();
        Statement sql = user.createStatement()) {
      sql.execute("CREATE ROLE app; GRANT SELECT, INSERT, UPDATE ON holdfast_fence TO app");
      sql.execute("SET ROLE app");
      Lease lease = holders.next("books");

      guard.claim(user, lease);
      user.setAutoCommit(false);

      assertThatCode(() -> guard.compare(user, lease)).doesNotThrowAnyException();
    }
  }
}
