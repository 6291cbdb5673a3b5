package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Claims and comparisons whose statements fail, or reach a replica. */
class FenceTest {

  private static final String CONFLICT = "40001";
  private static final String READ_ONLY = "25006";
  private static final String BROKEN = "08006";

  private final FencingGuard guard = FencingGuard.create().withTimeout(Duration.ofMinutes(1));
  private final Holders holders = new Holders();
  private final Driver driver = new Driver();

  private Connection primary;
  // Another database. The tests replicate by claiming there.
  private Connection replica;
  private Lease lease;

  private interface Step {
    void run() throws SQLException;
  }

  /** Passes calls on to H2, which itself ignores the read-only flag. */
  private static final class Driver {
    // The SQLSTATEs with which the next writes fail.
    final Queue<String> writeFailures = new ArrayDeque<>();
    // One step runs before each of the next queries.
    final Queue<Step> beforeQueries = new ArrayDeque<>();
    Step beforeWrite = () -> {};
    boolean isReadOnly;
    int writes;

    Connection connect(Connection server) {
      return connect(server, server);
    }

    Connection connect(Connection server, Connection whileReadOnly) {
      return (Connection)
          Proxy.newProxyInstance(
              FenceTest.class.getClassLoader(),
              new Class<?>[] {Connection.class},
              (proxy, method, arguments) -> {
                switch (method.getName()) {
                  case "isReadOnly" -> {
                    return isReadOnly;
                  }
                  case "setReadOnly" -> isReadOnly = (Boolean) arguments[0];
                  case "prepareStatement" -> before((String) arguments[0]);
                  default -> {}
                }
                try {
                  return method.invoke(isReadOnly ? whileReadOnly : server, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });
    }

    private void before(String sql) throws SQLException {
      if (sql.startsWith("SELECT")) {
        if (!beforeQueries.isEmpty()) {
          beforeQueries.remove().run();
        }
        return;
      }
      writes++;
      beforeWrite.run();
      if (isReadOnly || !writeFailures.isEmpty()) {
        throw new SQLException(
            "rejected", writeFailures.isEmpty() ? READ_ONLY : writeFailures.remove());
      }
    }
  }

  @BeforeEach
  void open() throws Exception {
    primary = newDatabase();
    replica = newDatabase();
    lease = holders.next("books");
  }

  private Connection newDatabase() throws SQLException {
    Connection connection = DriverManager.getConnection("jdbc:h2:mem:" + UUID.randomUUID());
    guard.createTable(connection);
    return connection;
  }

  @AfterEach
  void close() throws SQLException {
    holders.close();
    primary.close();
    replica.close();
  }

  private static long stored(Connection database) throws SQLException {
    return new TokenTable(database, FencingGuard.DEFAULT_TABLE, 0)
        .read(Set.of("books"))
        .get("books");
  }

  private static void store(Connection database, long token) throws SQLException {
    try (Statement statement = database.createStatement()) {
      statement.execute("MERGE INTO holdfast_fence VALUES ('books', " + token + ")");
    }
  }

  /** Claims on the primary, and returns a connection whose fourth query follows the step. */
  private Connection laggingReplica(Step later) throws SQLException {
    guard.claim(primary, lease);
    driver.writeFailures.add(READ_ONLY);
    driver.beforeQueries.addAll(Collections.nCopies(3, () -> {}));
    driver.beforeQueries.add(later);
    return driver.connect(replica);
  }

  // ---- claims

  @Test
  void claim_thatIsRepeated_onlyReads() throws SQLException {
    guard.claim(primary, lease);

    guard.claim(driver.connect(primary), lease);

    assertThat(driver.writes).isZero();
  }

  @Test
  void claim_whoseRowAnOlderHolderInsertsFirst_storesTheNewerToken() throws Exception {
    Lease newer = holders.next("books");
    driver.beforeWrite =
        () -> {
          if (driver.writes == 2) { // The update has found no row, and the insert comes next.
            store(primary, lease.fencingToken());
          }
        };

    guard.claim(driver.connect(primary), newer);

    assertThat(stored(primary)).isEqualTo(newer.fencingToken());
  }

  /** In auto-commit mode, the caller's next writes would be committed without a comparison. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tryClaim_leavesAutoCommitOff(boolean canWrite) throws SQLException {
    primary.setAutoCommit(false);
    driver.writeFailures.addAll(Collections.nCopies(canWrite ? 0 : 1, READ_ONLY));

    assertThat(guard.tryClaim(driver.connect(primary), lease)).isEqualTo(canWrite);

    assertThat(primary.getAutoCommit()).isFalse();
  }

  @Test
  void claim_thatIsRefused_leavesAutoCommitOff() throws Exception {
    guard.claim(primary, holders.next("books"));
    primary.setAutoCommit(false);

    assertThatThrownBy(() -> guard.claim(primary, lease))
        .isInstanceOf(StaleFencingTokenException.class);
    assertThatThrownBy(() -> guard.tryClaim(primary, lease))
        .isInstanceOf(StaleFencingTokenException.class);

    assertThat(primary.getAutoCommit()).isFalse();
  }

  @Test
  void claim_afterFourConflicts_storesTheToken() throws SQLException {
    driver.writeFailures.addAll(Collections.nCopies(4, CONFLICT));

    guard.claim(driver.connect(primary), lease);

    assertThat(stored(primary)).isEqualTo(lease.fencingToken());
  }

  @ParameterizedTest
  @CsvSource({CONFLICT + ", 5", BROKEN + ", 1"})
  void claim_afterFiveConflictsOrAnotherFailure_throwsIt(String state, int times) {
    driver.writeFailures.addAll(Collections.nCopies(times, state));

    assertThatThrownBy(() -> guard.claim(driver.connect(primary), lease)).hasMessage("rejected");
  }

  @Test
  void claim_onAReadOnlyConnection_liftsTheFlagForItsWrite() throws SQLException {
    driver.isReadOnly = true;

    assertThat(guard.tryClaim(driver.connect(primary), lease)).isTrue();

    assertThat(stored(primary)).isEqualTo(lease.fencingToken());
    assertThat(driver.isReadOnly).isTrue();
  }

  @Test
  void claim_onAConnectionWhoseFlagSelectsAReplica_waitsForThatReplica() throws SQLException {
    driver.isReadOnly = true;
    driver.beforeQueries.add(() -> {});
    driver.beforeQueries.add(() -> store(replica, stored(primary)));

    guard.claim(driver.connect(primary, replica), lease);

    assertThat(stored(replica)).isEqualTo(lease.fencingToken());
  }

  @ParameterizedTest
  @ValueSource(strings = {READ_ONLY, "42501"})
  void claim_thatCannotWriteAndHasNotClaimedThePrimary_throws(String state) {
    driver.writeFailures.add(state);

    assertThatThrownBy(() -> guard.claim(driver.connect(replica), lease))
        .hasMessageContaining("Claim it on the primary first");
  }

  @Test
  void tryClaim_onAReplicaThatLags_returnsFalse() throws SQLException {
    assertThat(guard.tryClaim(laggingReplica(() -> {}), lease)).isFalse();
  }

  @Test
  void claim_onAReplicaThatLags_returnsWhenItShowsTheToken() throws SQLException {
    guard.claim(laggingReplica(() -> store(replica, lease.fencingToken())), lease);

    assertThat(stored(replica)).isEqualTo(lease.fencingToken());
  }

  @Test
  void claim_onAReplicaThatThenShowsANewerToken_isRefused() throws Exception {
    Lease newer = holders.next("books");
    Connection lagging = laggingReplica(() -> store(replica, newer.fencingToken()));

    assertThatThrownBy(() -> guard.claim(lagging, lease))
        .isInstanceOf(StaleFencingTokenException.class);
  }

  @Test
  void claim_onAReplicaThatLags_keepsTheInterruptStatus() throws SQLException {
    Connection lagging = laggingReplica(() -> Thread.currentThread().interrupt());
    driver.beforeQueries.add(() -> store(replica, lease.fencingToken()));

    guard.claim(lagging, lease);

    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void claim_onAReplicaWhoseQueryTimesOut_namesTheLag() throws SQLException {
    Connection lagging =
        laggingReplica(() -> {
          throw new SQLTimeoutException();
        });

    assertThatThrownBy(() -> guard.claim(lagging, lease))
        .hasMessageContainingAll("after 60 s", "Check the replication lag");
  }

  @Test
  void claimInTransaction_thatIsRepeated_onlyReads() throws SQLException {
    guard.claim(primary, lease);
    primary.setAutoCommit(false);

    assertThat(guard.claimInTransaction(driver.connect(primary), lease)).isFalse();

    assertThat(driver.writes).isZero();
  }

  @Test
  void claimInTransaction_thatANewerClaimOvertakesAfterItsQuery_isRefused() throws Exception {
    Lease newer = holders.next("books");
    primary.setAutoCommit(false);
    driver.beforeWrite = () -> store(primary, newer.fencingToken());

    assertThatThrownBy(() -> guard.claimInTransaction(driver.connect(primary), lease))
        .isInstanceOf(StaleFencingTokenException.class);
  }

  /** MySQL's driver has one SQLSTATE for this and for many other failures. */
  @ParameterizedTest
  @CsvSource({"true, the database is read-only", "false, rejected"})
  void claimInTransaction_thatTheDriverRejects_blamesTheFlagOnlyIfItIsSet(
      boolean isReadOnly, String message) throws SQLException {
    primary.setAutoCommit(false);
    driver.isReadOnly = isReadOnly;
    driver.writeFailures.add("S1009");

    assertThatThrownBy(() -> guard.claimInTransaction(driver.connect(primary), lease))
        .hasMessageContaining(message);
  }

  // ---- comparisons

  /** Above READ COMMITTED, only a new transaction sees the newer token. */
  @Test
  void compare_whoseConflictIsANewerClaim_isRefusedAsStale() throws Exception {
    guard.claim(primary, holders.next("books"));
    primary.setAutoCommit(false);
    store(primary, lease.fencingToken()); // Stands for the old snapshot.
    driver.writeFailures.add(CONFLICT);

    assertThatThrownBy(() -> guard.compare(driver.connect(primary), lease))
        .isInstanceOf(StaleFencingTokenException.class);
  }

  /** The transaction was rolled back, so it must not seem to commit. */
  @Test
  void compare_withAConflictAlthoughItsTokenIsStored_throwsTheConflict() throws SQLException {
    guard.claim(primary, lease);
    primary.setAutoCommit(false);
    driver.writeFailures.add(CONFLICT);

    assertThatThrownBy(() -> guard.compare(driver.connect(primary), lease)).hasMessage("rejected");
  }

  @Test
  void compare_whoseQueryAfterAConflictFails_keepsBothFailures() throws SQLException {
    primary.setAutoCommit(false);
    driver.writeFailures.add(CONFLICT);
    SQLException broken = new SQLException("broken", BROKEN);
    driver.beforeQueries.add(() -> {
      throw broken;
    });

    assertThatThrownBy(() -> guard.compare(driver.connect(primary), lease))
        .hasMessage("rejected")
        .hasSuppressedException(broken);
  }

  // ---- tokens that have fallen

  /** The lost counter may have issued the numbers directly after the stored one. */
  @Test
  void refusal_ofAHeldLease_raisesTheTokensWithAGap() throws Exception {
    Lease held = holders.next("books");
    long gap = held.fencingToken() % 10_000;
    assertThat(gap).isPositive();
    long stored = held.fencingToken() + 1_000_000;
    store(primary, stored);

    assertThatThrownBy(() -> guard.claim(primary, held))
        .hasMessageContaining("the counter has been raised");

    assertThat(holders.next("books").fencingToken())
        .isStrictlyBetween(stored + gap, stored + 20_000);
  }

  @Test
  void refusal_becauseOfTheGreatestToken_doesNotClaimToHaveRaisedThem() throws SQLException {
    store(primary, Long.MAX_VALUE);

    assertThatThrownBy(() -> guard.claim(primary, lease))
        .isInstanceOf(StaleFencingTokenException.class)
        .hasMessageNotContaining("raised");
  }

  @Test
  void claimInTransaction_ofAMultiLock_findsRowsInAnotherCase() throws Exception {
    try (Statement statement = primary.createStatement()) {
      statement.execute("ALTER TABLE holdfast_fence ALTER resource VARCHAR_IGNORECASE(512)");
      statement.execute("INSERT INTO holdfast_fence VALUES ('A', 0)");
    }
    Lease both = holders.nextOfAll(List.of("a", "b"));
    guard.claim(primary, both);
    primary.setAutoCommit(false);

    assertThat(guard.claimInTransaction(primary, both)).isFalse();
  }
}
