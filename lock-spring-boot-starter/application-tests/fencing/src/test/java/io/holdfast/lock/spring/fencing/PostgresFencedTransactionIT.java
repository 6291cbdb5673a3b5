package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.fencing.FencingGuard;
import io.holdfast.lock.fencing.PostgresCluster;
import io.holdfast.lock.spring.FencingToken;
import io.holdfast.lock.spring.internal.fencing.Claims;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PgArray;
import org.postgresql.jdbc.PgConnection;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.GeneratedKeyHolder;
import org.springframework.jdbc.support.KeyHolder;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs the contract on a real PostgreSQL server. */
@DisplayName("[postgresql]")
@DirtiesContext
@EnabledIf(
    value = "io.holdfast.lock.fencing.PostgresCluster#isAvailable",
    disabledReason = "PostgreSQL is not installed")
@Tag("ci")
class PostgresFencedTransactionIT extends RandomProgramContract {

  private static final PostgresCluster SERVER = PostgresCluster.start();
  private static final String READ_ONLY = "&options=-c%20default_transaction_read_only=on";

  private static String archiveUrl() {
    return SERVER.url().replace("/postgres?", "/template1?");
  }

  @DynamicPropertySource
  static void connect(DynamicPropertyRegistry properties) {
    properties.add("test.ledger", SERVER::url);
    properties.add("test.archive", PostgresFencedTransactionIT::archiveUrl);
    properties.add("holdfast.lock.fencing.initialize-schema", () -> "always");
  }

  @AfterAll
  static void stop() {
    SERVER.close();
  }

  @Override
  RandomProgram.Forms forms() {
    return new RandomProgram.Forms(
        List.of(
            "WITH changed AS (" + RandomProgram.UPDATE + " RETURNING id) SELECT * FROM changed",
            "SELECT E'\\'', \"put\"(:id, :balance)",
            "SELECT 1 # put(:id, :balance)",
            "DO $a$ BEGIN " + RandomProgram.UPDATE + "; END $a$"),
        List.of("/* %s */ ", "-- %s\n", "/* was: /* old */ %s */ "));
  }

  @Override
  List<String> routines() {
    String update = "LANGUAGE sql AS 'UPDATE account SET balance = b WHERE id = i";
    return List.of(
        "CREATE OR REPLACE FUNCTION put(i INT, b BIGINT) RETURNS INT " + update + " RETURNING 1'",
        "CREATE OR REPLACE PROCEDURE store(i INT, b BIGINT) " + update + "'");
  }

  @Override
  String urlForScripts() {
    return SERVER.url() + "&options=-c%20deadlock_timeout=20";
  }

  @Override
  String waitingSessions() {
    return "SELECT count(*) FROM pg_locks WHERE NOT granted";
  }

  private static void copy(Connection connection, String entry) throws SQLException {
    try {
      connection
          .unwrap(PGConnection.class)
          .getCopyAPI()
          .copyIn("COPY entry FROM STDIN", new StringReader(entry + "\n"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void copy(String entry) {
    jdbc.execute(
        (ConnectionCallback<?>)
            connection -> {
              copy(connection, entry);
              return entry;
            });
  }

  @Test
  void copy_ofAnOlderHolder_commitsNothing() {
    assertStale(() ->
        books.inTransaction(() -> {
          copy("older");
          books.overtake();
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void copy_inAutoCommitMode_isReported(CapturedOutput output) {
    books.locked(() -> copy("unprotected"));

    assertThat(output).contains("Books.locked is fenced, but uses the driver's own API");
  }

  private static Array selectArray(Connection connection) throws SQLException {
    ResultSet row = connection.createStatement().executeQuery("SELECT ARRAY[1, 2]");
    assertThat(row.next()).isTrue();
    return row.getArray(1);
  }

  @Test
  void writeThroughAnArray_ofAnOlderHolder_commitsNothing() {
    ConnectionCallback<Integer> write =
        connection -> {
          Connection reached =
              selectArray(connection).getResultSet().getStatement().getConnection();
          try (Statement statement = reached.createStatement()) {
            books.overtake();
            return statement.executeUpdate("INSERT INTO entry VALUES ('older')");
          }
        };

    assertStale(() -> books.locked(() -> jdbc.execute(write)));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void arrays_canBePassedBackToTheDriver(CapturedOutput output) {
    ConnectionCallback<Integer> write =
        connection -> {
          try (PreparedStatement insert =
              connection.prepareStatement("INSERT INTO entry VALUES ((? || ?)::text)")) {
            insert.setArray(1, (PgArray) selectArray(connection));
            insert.setObject(2, connection.createArrayOf("int4", new Integer[] {3}));
            return insert.executeUpdate();
          }
        };

    books.inAccounts(List.of("a"), () -> jdbc.execute(write));

    assertThat(books.entries()).containsExactly("{1,2,3}");
    assertThat(output).doesNotContain("is fenced, but");
  }

  @Test
  void newTransaction_afterTheOuterSessionHasTimedOut_commitsNothing() {
    JdbcTemplate unfenced = new JdbcTemplate(pool(SERVER.url()));
    String sessions = "SELECT count(*) FROM pg_stat_activity WHERE pid = ?";

    assertThatThrownBy(() ->
            books.inTransaction(() -> {
              Integer pid = jdbc.queryForObject("SELECT pg_backend_pid()", Integer.class);
              jdbc.execute("SET LOCAL idle_in_transaction_session_timeout = 1");
              await()
                  .atMost(Duration.ofMinutes(1))
                  .until(() -> unfenced.queryForObject(sessions, Long.class, pid) == 0);
              books.overtake();
              assertStale(() -> books.inNewTransaction(() -> books.write("inner")));
            }))
        .isInstanceOfAny(DataAccessException.class, TransactionException.class);

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void poolOfAnotherSchema_hasItsOwnTokens() throws SQLException {
    jdbc.execute("CREATE SCHEMA second CREATE TABLE entry (text VARCHAR(20))");
    DataSource second = asBean(pool(SERVER.url() + "&currentSchema=second"));
    try (Connection connection = second.getConnection()) {
      FencingGuard.create().createTable(connection);
    }

    assertStale(() ->
        books.inTransaction(() -> {
          books.entries();
          inTransaction(
              second,
              own -> {
                own.update("INSERT INTO entry VALUES ('older')");
                books.overtake(() -> own.queryForList("SELECT * FROM entry"));
              });
        }));

    assertThat(jdbc.queryForList("SELECT * FROM second.entry")).isEmpty();
  }

  @Test
  void searchPathWithoutTheTable_isFencedInTheSchemaBefore() {
    jdbc.execute("CREATE SCHEMA tenant CREATE TABLE entry (text VARCHAR(20))");

    books.inTransaction(() -> {
      jdbc.execute("SET LOCAL search_path TO tenant");
      books.write("mine");
    });

    assertThat(jdbc.queryForList("SELECT * FROM tenant.entry")).hasSize(1);
  }

  @Test
  void searchPathFromSetConfigWithAnAlias_isFencedInTheSchemaBefore() {
    jdbc.execute("CREATE SCHEMA aliased CREATE TABLE entry (text VARCHAR(20))");

    books.inTransaction(() -> {
      jdbc.queryForList("SELECT set_config('search_path', ?, true) AS path", "aliased");
      books.write("mine");
    });

    assertThat(jdbc.queryForList("SELECT * FROM aliased.entry")).hasSize(1);
  }

  @Test
  void olderHolder_withAnotherRoleAndSearchPath_blocksNobodyAndCommitsNothing() {
    jdbc.execute(
        "CREATE ROLE guest; CREATE SCHEMA AUTHORIZATION guest CREATE TABLE entry (text TEXT)");
    Runnable writeAsGuest =
        () -> {
          jdbc.queryForList("SELECT set_config('role', ?, true)", "guest");
          jdbc.execute("SET LOCAL search_path TO guest");
          books.write("guest");
        };
    books.inTransaction(writeAsGuest);

    assertStale(() ->
        books.inTransaction(() -> {
          writeAsGuest.run();
          books.overtake();
        }));

    assertThat(jdbc.queryForList("SELECT * FROM guest.entry")).hasSize(1);
    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void searchPathOfTheSession_outlastsTheComparison() {
    JdbcTemplate own = new JdbcTemplate(asBean(singleConnection()));

    books.locked(
        () -> inTransaction(own.getDataSource(), same -> same.execute("SET search_path TO other")));

    assertThat(own.queryForObject("SHOW search_path", String.class)).isEqualTo("other");
  }

  private DataSource singleConnection() {
    return poolOfOne(SERVER.url());
  }

  @Test
  void setTransaction_canBeTheFirstStatement() {
    books.inTransaction(() -> {
      jdbc.execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
      books.write("outer");
      books.inNewTransaction(() -> books.write("inner"));
    });
    books.inTransaction(() -> {
      jdbc.execute("SET TRANSACTION READ ONLY");
      assertThat(books.entries()).containsExactly("inner", "outer");
    });
  }

  @Test
  void functionThatWrites_ofAnOlderHolder_commitsNothing() throws SQLException {
    jdbc.execute(
        "CREATE FUNCTION enter() RETURNS text LANGUAGE sql"
            + " AS $$ INSERT INTO entry VALUES ('older') RETURNING text $$");
    try (Connection connection = ledger.getConnection()) {
      JdbcTemplate held = new JdbcTemplate(new SingleConnectionDataSource(connection, true));

      assertStale(() ->
          books.locked(() -> {
            held.queryForList("SELECT * FROM entry");
            books.overtake();
            held.queryForList("SELECT enter()");
          }));
    }
    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void writeInATransactionThatIsReadOnlyInNameOnly_ofAnOlderHolder_commitsNothing() {
    DataSource lenient = asBean(pool(SERVER.url() + "&readOnlyMode=ignore"));

    assertStale(() ->
        books.locked(() ->
            readOnly(
                lenient,
                () -> {
                  new JdbcTemplate(lenient).update("INSERT INTO entry VALUES ('older')");
                  books.overtake();
                })));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void statementThatCannotRunInATransaction_runsAndIsReported(CapturedOutput output) {
    books.locked(() -> jdbc.execute("VACUUM entry"));

    assertThat(output).contains("Books.locked is fenced, but executes a statement that may commit");
  }

  @Test
  void readFromAReplica_claimsThePrimaryFirst() {
    JdbcTemplate replica = new JdbcTemplate(asBean(pool(SERVER.url() + READ_ONLY)));

    books.locked(() ->
        assertThat(replica.queryForList("SELECT token FROM holdfast_fence", Long.class))
            .containsExactly(FencingToken.current().value()));
  }

  /** Spring's usual way to send read-only transactions to a replica, with pools of one. */
  @Test
  void readOnlyTransactionThatIsRoutedToAReplica_claimsThePrimaryFirst(@Autowired Claims claims) {
    DataSource primary = singleConnection();
    HikariDataSource replica = pool(SERVER.url() + READ_ONLY);
    replica.setMaximumPoolSize(1);
    AbstractRoutingDataSource router =
        new AbstractRoutingDataSource() {
          @Override
          protected Object determineCurrentLookupKey() {
            return TransactionSynchronizationManager.isCurrentTransactionReadOnly();
          }
        };
    router.setTargetDataSources(Map.of(false, primary, true, replica));
    router.afterPropertiesSet();
    DataSource routed = asBean(new LazyConnectionDataSourceProxy(router));
    JdbcTemplate reading = new JdbcTemplate(routed);

    withPrimary(
        claims,
        routed,
        () ->
            readOnly(
                routed,
                () ->
                    assertThat(reading.queryForList("SELECT token FROM holdfast_fence", Long.class))
                        .containsExactly(FencingToken.current().value())));
  }

  @Test
  void readFromTheReplicaOfASecondDatabase_claimsItsPrimary() {
    JdbcTemplate replica = new JdbcTemplate(asBean(pool(archiveUrl() + READ_ONLY)));

    books.locked(() -> {
      books.entries();
      assertThat(replica.queryForList("SELECT token FROM holdfast_fence", Long.class))
          .contains(FencingToken.current().value());
    });
  }

  @Test
  void readFromAReplica_inATransactionOfThePrimary_claimsOnItsConnection(@Autowired Claims claims) {
    DataSource primary = asBean(singleConnection());
    JdbcTemplate replica = new JdbcTemplate(asBean(pool(SERVER.url() + READ_ONLY)));

    withPrimary(
        claims,
        primary,
        () ->
            inTransaction(
                primary,
                _ ->
                    assertThat(replica.queryForList("SELECT token FROM holdfast_fence", Long.class))
                        .containsExactly(FencingToken.current().value())));
  }

  @Test
  void readOnlyConnectionThatIsRoutedToAReplica_claimsThePrimaryFirst(@Autowired Claims claims) {
    LazyConnectionDataSourceProxy router = new LazyConnectionDataSourceProxy(singleConnection());
    router.setReadOnlyDataSource(poolOfOne(SERVER.url() + READ_ONLY));
    DataSource routed = asBean(router);
    JdbcTemplate reading = new JdbcTemplate(routed);

    withPrimary(
        claims,
        routed,
        () ->
            readOnly(
                routed,
                () ->
                    assertThat(reading.queryForList("SELECT token FROM holdfast_fence", Long.class))
                        .containsExactly(FencingToken.current().value())));
  }

  /** With a second connection from the pool of one, it would wait for itself. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void databaseThatHasBecomeReadOnly_needsNoSecondConnection(
      boolean isWrapped, @Autowired Claims claims) {
    DataSource single = poolOfOne(SERVER.url() + READ_ONLY);
    DataSource database = asBean(isWrapped ? new LazyConnectionDataSourceProxy(single) : single);
    JdbcTemplate own = new JdbcTemplate(database);

    withPrimary(
        claims,
        database,
        () -> {
          readOnly(database, () -> assertThat(own.queryForList("SELECT * FROM entry")).isEmpty());
          assertThatThrownBy(() -> own.update("INSERT INTO entry VALUES ('mine')"))
              .hasStackTraceContaining("because the database is read-only");
        });
  }

  /** Runs the work under the lock, as if this were the database of the transaction manager. */
  private void withPrimary(Claims claims, DataSource primary, Runnable work) {
    claims.primaries(List.of(primary));
    try {
      books.locked(work);
    } finally {
      claims.primaries(List.of(ledger));
    }
  }

  @Test
  void unwrappedConnection_hasTheInterfacesOfTheDriver() {
    ConnectionCallback<Integer> process =
        connection -> ((PGConnection) Detour.UNWRAP.from(connection)).getBackendPID();

    books.inTransaction(() -> assertThat(jdbc.execute(process)).isPositive());
  }

  @Test
  void unwrappedConnection_hasTheFinalMethodsOfTheDriver() {
    ConnectionCallback<String> encoding =
        connection ->
            ((PgConnection) Detour.UNWRAP.from(connection)).getParameterStatus("client_encoding");

    books.inTransaction(() -> assertThat(jdbc.execute(encoding)).isEqualTo("UTF8"));
  }

  @Test
  void connectionOfTheDriver_isReported(CapturedOutput output) {
    ConnectionCallback<?> unwrap = connection -> connection.unwrap(BaseConnection.class);

    books.inTransaction(() -> jdbc.execute(unwrap));

    assertThat(output).contains("Books.inTransaction is fenced, but unwraps a org.postgresql");
  }

  @Test
  void generatedKeys_inAutoCommitMode_areReturned() {
    jdbc.execute("CREATE TABLE numbered (id SERIAL)");
    KeyHolder keys = new GeneratedKeyHolder();

    books.locked(() ->
        jdbc.update(
            connection ->
                connection.prepareStatement(
                    "INSERT INTO numbered DEFAULT VALUES", Statement.RETURN_GENERATED_KEYS),
            keys));

    assertThat(keys.getKey()).isEqualTo(1);
  }

  /** The other database has the table, and stands for a replica that receives nothing. */
  @Test
  void readFromAReplicaThatLags_fails() {
    jdbc.execute("CREATE DATABASE lagging TEMPLATE template0");
    String url = SERVER.url().replace("/postgres?", "/lagging?");
    new JdbcTemplate(pool(url)).execute(FencingGuard.create().tableDefinition());
    JdbcTemplate replica = new JdbcTemplate(asBean(pool(url + READ_ONLY)));
    replica.setQueryTimeout(3);

    assertThatThrownBy(() -> books.locked(() -> replica.queryForList("SELECT 1")))
        .hasMessageContaining("Check the replication lag");
  }

  @Test
  void databaseWithoutTheTable_canBeReadButNotWritten(CapturedOutput output) {
    jdbc.execute("CREATE SCHEMA reports CREATE TABLE report (id INT)");
    JdbcTemplate reports = new JdbcTemplate(asBean(pool(SERVER.url() + "&currentSchema=reports")));

    books.locked(() -> {
      assertThat(reports.queryForList("SELECT * FROM report")).isEmpty();
      assertThatThrownBy(() -> reports.update("INSERT INTO report VALUES (1)"))
          .hasStackTraceContaining("CREATE TABLE IF NOT EXISTS holdfast_fence");
    });

    assertThat(output).contains("Books.locked is fenced, but reads from a database without");
  }

  @Test
  void readFromAReplica_whileTheDatabaseOfAnotherMethodIsDown_works(@Autowired Claims claims) {
    JdbcTemplate replica = new JdbcTemplate(asBean(pool(SERVER.url() + READ_ONLY)));
    try (HikariDataSource unused = pool(archiveUrl())) {
      claims.primaries(List.of(unused, ledger));
    }

    try {
      books.locked(() ->
          assertThat(replica.queryForList("SELECT token FROM holdfast_fence", Long.class))
              .containsExactly(FencingToken.current().value()));
    } finally {
      claims.primaries(List.of(ledger));
    }
  }

  @Test
  void unwrappedConnection_createsStatementsWithTheInterfacesOfTheDriver() {
    ConnectionCallback<Integer> threshold =
        connection -> {
          try (Statement statement = Detour.UNWRAP.from(connection).prepareStatement("SELECT 1")) {
            return ((PGStatement) statement).getPrepareThreshold();
          }
        };

    books.inTransaction(() -> assertThat(jdbc.execute(threshold)).isPositive());
  }

  @Test
  void pausedHolder_withTheAdvisedTimeout_failsAndUnblocksTheNextOne() {
    assertPausedHolderIsEnded(
        "SET idle_in_transaction_session_timeout = 1000", TransactionSystemException.class);
  }
}
