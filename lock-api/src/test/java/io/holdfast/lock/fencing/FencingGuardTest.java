package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.spi.AcquireReply.Granted;
import io.holdfast.lock.testkit.DefaultLocale;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the contract on an in-memory H2 database. */
class FencingGuardTest extends FencingGuardContract implements OutdatedSnapshotContract {

  @Override
  public Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:h2:mem:fencing;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1st", "fence; DROP TABLE orders", "a.b.c", "fence\"", "f\u00e4nce"})
  void table_withAnInvalidName_throws(String table) {
    assertThatThrownBy(() -> FencingGuard.inTable(table))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("was '" + table + "'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0S", "PT0.999S", "PT24H0.001S"})
  void timeout_outOfRange_throws(Duration timeout) {
    assertThatThrownBy(() -> FencingGuard.create().withTimeout(timeout))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("timeout must be 1 s to 24 h, was " + Durations.exact(timeout));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT1S", "PT24H"})
  void timeout_atItsLimits_isAccepted(Duration timeout) {
    assertThat(FencingGuard.create().withTimeout(timeout)).isNotNull();
  }

  @Test
  void table_mayHaveASchema() {
    assertThat(FencingGuard.inTable("shop.fence").tableDefinition())
        .startsWith("CREATE TABLE IF NOT EXISTS shop.fence (");
  }

  /** In Marathi, {@code %d} formats digits that databases cannot parse. */
  @Test
  void tableDefinition_doesNotDependOnTheDefaultLocale() {
    DefaultLocale.withOtherDigits(
        () -> assertThat(FencingGuard.create().tableDefinition()).contains("VARCHAR(512)"));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1})
  void token_outOfRange_throws(long token) throws SQLException {
    try (Connection connection = connect()) {
      connection.setAutoCommit(false);
      assertThatThrownBy(() -> FencingGuard.create().check(connection, "order:42", token))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("fencingToken must be above 0, was " + token);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 513})
  void resource_withAnInvalidLength_throws(int length) throws SQLException {
    try (Connection connection = connect()) {
      connection.setAutoCommit(false);
      assertThatThrownBy(() -> FencingGuard.create().check(connection, "x".repeat(length), 1))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("resource must be 1..512 characters, was " + length);
    }
  }

  @Test
  void resource_ofTheGreatestLength_isAccepted() throws SQLException {
    try (Connection connection = connect()) {
      connection.setAutoCommit(false);

      assertThatCode(() -> FencingGuard.create().check(connection, "x".repeat(512), 1))
          .doesNotThrowAnyException();
    }
  }

  @Test
  void createTable_thatFails_throwsItsFailure() throws SQLException {
    try (Connection connection = connect()) {
      assertThatThrownBy(() -> FencingGuard.inTable("absent.fence").createTable(connection))
          .hasMessageContaining("CREATE TABLE");
    }
  }

  /** The row would be unlocked again before the write. */
  @Test
  void compare_outsideATransaction_throws() throws Exception {
    try (Holders holders = new Holders();
        Connection connection = connect()) {
      assertThatThrownBy(() -> FencingGuard.create().compare(connection, holders.next("books")))
          .hasMessageContaining("call setAutoCommit(false) first");
    }
  }

  @Test
  void claimInTransaction_outsideATransaction_throws() throws Exception {
    try (Holders holders = new Holders();
        Connection connection = connect()) {
      Lease lease = holders.next("books");

      assertThatThrownBy(() -> FencingGuard.create().claimInTransaction(connection, lease))
          .hasMessageContaining("call setAutoCommit(false) first");
    }
  }

  /** A missing row reads as zero, so each comparison would pass. */
  @Test
  void claim_ofALeaseWithoutAFencingToken_throws() throws SQLException {
    VirtualRuntime runtime = new VirtualRuntime();
    ScriptedBackend backend = new ScriptedBackend();
    CompletableFuture<Lease> lease =
        DefaultLockClient.create(backend, LockOptions.defaults(), runtime)
            .lock("books")
            .acquireAsync()
            .toCompletableFuture();
    backend.lastRequest().reply().complete(new Granted(0, runtime.nanoTime()));

    try (Connection connection = connect()) {
      assertThatThrownBy(() -> FencingGuard.create().claim(connection, runtime.granted(lease)))
          .hasMessageContaining("opened without fencing");
    }
  }

  @Test
  void table_withATooLongName_throws() {
    assertThat(FencingGuard.inTable("x".repeat(128))).isNotNull();
    assertThatThrownBy(() -> FencingGuard.inTable("x".repeat(129)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("table must be 1..128 letters");
  }

  @Test
  void check_inATableWithAShorterColumn_throwsTheErrorOfTheDatabase() throws SQLException {
    try (Connection connection = connect();
        var statement = connection.createStatement()) {
      statement.execute(
          "CREATE TABLE IF NOT EXISTS narrow (resource VARCHAR(4) PRIMARY KEY, token BIGINT)");
      connection.setAutoCommit(false);
      FencingGuard narrow = FencingGuard.inTable("narrow");

      assertThatThrownBy(() -> narrow.check(connection, "order:42", 7))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("too long");
      narrow.check(connection, "42", 7);
    }
  }
}
