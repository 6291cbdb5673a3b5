package io.holdfast.lock.spring.internal.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.contains;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doNothing;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The session's table of states, on one connection to H2. */
class FencedSessionTest {

  private static final String READ = "SELECT * FROM entry";
  private static final String WRITE = "INSERT INTO public.entry VALUES (1)";

  /** One statement, or a batch of several. */
  private record Text(Statement statement, List<String> texts) implements FencedSession.Execution {
    @Override
    public Sql sql(SqlSyntax syntax) {
      return Sql.of(String.join(";", texts), syntax);
    }

    @Override
    public boolean isRepeatable() {
      return texts.size() == 1;
    }

    @Override
    public Object run() throws SQLException {
      if (isRepeatable()) {
        return statement.execute(texts.get(0));
      }
      for (String text : texts) {
        statement.addBatch(text);
      }
      return statement.executeBatch();
    }

    @Override
    public void keepWarnings() {}
  }

  private final DataSource database =
      new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID());
  private final JdbcTemplate other = new JdbcTemplate(database);
  private final Claims claims = new Claims("holdfast_fence", Duration.ofMinutes(1), () -> false);
  private final VirtualRuntime runtime = new VirtualRuntime();
  private final LockClient locks =
      DefaultLockClient.create(
          new MemoryBackend(new MemoryBackend.Store(runtime)), LockOptions.defaults(), runtime);
  private final FencedCall call = mock(FencedCall.class);

  private Connection keepsDatabase;
  private Connection real;
  // Passes each call on, unless a test imitates another driver.
  private Connection connection;
  private FencedSession session;
  private Caller holder;

  @BeforeEach
  void open() throws Exception {
    keepsDatabase = database.getConnection();
    claims.guard().createTable(keepsDatabase);
    other.execute("CREATE TABLE entry (id INT PRIMARY KEY); CREATE SCHEMA tenant");
    real = database.getConnection();
    connection = mock(Connection.class, delegatesTo(real));
    session = new FencedSession(connection, database, claims);
    holder = next("books");
  }

  @AfterEach
  void close() throws SQLException {
    real.close();
    keepsDatabase.close();
    locks.close();
  }

  private Object execute(Caller caller, String... texts) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return session.execute(caller, new Text(statement, List.of(texts)));
    }
  }

  private void begin() throws SQLException {
    session.setAutoCommit(Caller.UNFENCED, false);
  }

  private void beginBeforeTheLock() throws SQLException {
    begin();
    execute(Caller.UNFENCED, READ);
  }

  /** Returns a caller with a new lease, whose method has returned. */
  private Caller next(String name) throws InterruptedException {
    try (Lease lease = locks.lock(name).acquire()) {
      return new Caller(call, List.of(lease));
    }
  }

  private static Caller running(Caller caller) {
    Caller running = spy(caller);
    doReturn(true).when(running).isRunning(any());
    return running;
  }

  private void overtake() {
    assertThat(other.update("UPDATE holdfast_fence SET token = token + 1")).isOne();
  }

  private int committed(String table) {
    return other.queryForList("SELECT * FROM " + table).size();
  }

  private void assertRefused(ThrowingCallable step) {
    assertThatThrownBy(step).isInstanceOf(StaleFencingTokenException.class);
    assertThat(committed("entry")).isZero();
  }

  @Test
  void batch_thatPartlyFails_commitsTheRest() {
    assertThatThrownBy(() -> execute(holder, WRITE, WRITE))
        .isInstanceOf(BatchUpdateException.class);

    assertThat(committed("entry")).isOne();
  }

  @Test
  void batch_ofAnOlderHolderThatPartlyFails_commitsNothing() throws SQLException {
    execute(holder, READ);
    overtake();

    assertRefused(() -> execute(holder, WRITE, WRITE));
  }

  @Test
  void write_inAutoCommitMode_keepsTheModeAndTheFetchSize() throws SQLException {
    try (Statement statement = spy(connection.createStatement())) {
      statement.setFetchSize(7);

      assertThat(session.execute(holder, new Text(statement, List.of(WRITE)))).isEqualTo(false);

      verify(statement).setFetchSize(0);
      verify(connection).commit();
      assertThat(statement.getFetchSize()).isEqualTo(7);
      assertThat(connection.getAutoCommit()).isTrue();
      assertThat(session.isFenced(Caller.UNFENCED)).isFalse();
    }
  }

  @Test
  void write_thatFailsHalfwayInAutoCommitMode_commitsNothingUnchecked() throws SQLException {
    try (Statement statement = spy(connection.createStatement())) {
      doAnswer(
              run -> {
                run.callRealMethod();
                throw new SQLException("halfway");
              })
          .when(statement)
          .execute(WRITE);

      assertThatThrownBy(() -> session.execute(holder, new Text(statement, List.of(WRITE))))
          .hasMessage("halfway");
    }
    assertThat(committed("entry")).isZero();
  }

  @Test
  void write_onAConnectionThatStaysInAutoCommitMode_isCheckedFirst() throws SQLException {
    doNothing().when(connection).setAutoCommit(false);
    assertThat(execute(holder, "DELETE FROM entry")).isEqualTo(false);
    overtake();

    assertRefused(() -> execute(holder, WRITE));
    verify(call, atLeastOnce()).warn(contains("ignores setAutoCommit(false)"));
  }

  @Test
  void ddl_ofAnOlderHolder_doesNotCommitTheWritesBeforeIt() throws SQLException {
    begin();
    execute(holder, WRITE);
    overtake();

    verifyNoInteractions(call);
    assertRefused(() -> execute(holder, "CREATE TABLE staging (id INT)"));
    verify(call).warn(contains("may commit by itself"));
  }

  @Test
  void autoCommit_afterAFailedComparison_commitsNoLaterWrite() throws SQLException {
    begin();
    execute(holder, READ);
    overtake();
    assertRefused(() -> execute(holder, "COMMIT"));
    execute(holder, WRITE);

    assertThatThrownBy(() -> session.setAutoCommit(holder, true))
        .hasMessageContaining("was rolled back");

    assertThat(committed("entry")).isZero();
  }

  @Test
  void autoCommit_afterAnOlderHolderHasUsedTheDriver_commitsNothing() throws SQLException {
    begin();
    session.beforeDriverAccess(holder);
    try (Statement ofTheDriver = real.createStatement()) {
      ofTheDriver.execute(WRITE);
    }
    overtake();

    assertRefused(() -> session.setAutoCommit(holder, true));
  }

  @Test
  void close_afterAWriteOfAnOlderHolder_isRefused() throws SQLException {
    begin();
    execute(holder, WRITE);
    overtake();

    assertRefused(() -> session.close(holder));
    assertThat(connection.isClosed()).isTrue();
  }

  @Test
  void commit_afterAQueryOfAnOlderHolder_isRefused() throws SQLException {
    begin();
    execute(holder, READ);
    overtake();

    assertRefused(() -> session.commit(holder));
    assertThat(session.isFenced(Caller.UNFENCED)).isFalse();
  }

  @Test
  void commit_afterAQueryOnAReadOnlyConnection_comparesNothing() throws SQLException {
    begin();
    execute(holder, READ);
    overtake();
    doReturn(true).when(connection).isReadOnly();

    session.commit(holder);

    verify(connection).commit();
  }

  @ParameterizedTest
  @ValueSource(strings = {"25006", "08006"})
  void commit_ofAWriteThatCannotBeCompared_fails(String state) throws SQLException {
    begin();
    execute(holder, WRITE);
    doThrow(new SQLException("failed", state)).when(connection).getMetaData();

    assertThatThrownBy(() -> session.commit(holder)).hasMessage("failed");

    real.commit();
    assertThat(committed("entry")).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "rollback", "auto-commit"})
  void end_ofATransaction_forgetsItsLateClaim(String end) throws SQLException {
    begin();
    execute(Caller.UNFENCED, READ);
    execute(holder, WRITE);

    switch (end) {
      case "commit" -> session.commit(holder);
      case "rollback" -> session.rollback(holder);
      default -> session.setAutoCommit(holder, true);
    }

    assertThat(session.isFenced(Caller.UNFENCED)).isFalse();
    assertThat(claims.hasUncommitted(holder.leases().get(0))).isFalse();
    execute(holder, READ);
    assertThat(committed("holdfast_fence")).isOne();
  }

  @Test
  void lateClaim_afterARollback_isMadeAgain() throws SQLException {
    begin();
    execute(Caller.UNFENCED, READ);
    execute(holder, READ);
    session.rollback(holder);

    execute(Caller.UNFENCED, READ);
    execute(holder, WRITE);
    session.commit(holder);

    assertThat(committed("entry")).isOne();
  }

  @Test
  void lateClaim_onADatabaseThatNoTestRuns_isRefused() throws SQLException {
    DatabaseMetaData product = mock(DatabaseMetaData.class, delegatesTo(real.getMetaData()));
    doReturn("Oracle").when(product).getDatabaseProductName();
    doReturn(product).when(connection).getMetaData();
    begin();
    execute(Caller.UNFENCED, READ);

    assertThatThrownBy(() -> execute(holder, READ))
        .hasMessageContaining("supported only on PostgreSQL");
  }

  @ParameterizedTest
  @CsvSource({READ + ", 1", "SELECT PI(), 1", WRITE + ", 0"})
  void claim_inAPoolWithoutAutoCommit_isCommittedUnlessThatCommitsAWrite(String before, int tokens)
      throws SQLException {
    real.setAutoCommit(false);
    execute(Caller.UNFENCED, before);

    execute(holder, READ);

    assertThat(committed("holdfast_fence")).isEqualTo(tokens);
  }

  @Test
  void claim_inAPoolWithoutAutoCommit_comparesTheEarlierLeaseOfAFunction() throws Exception {
    real.setAutoCommit(false);
    execute(holder, "SELECT PI()");
    overtake();
    Caller next = next("other");

    assertRefused(() -> execute(next, READ));
  }

  @Test
  void claim_afterASavepoint_isNotCommitted() throws SQLException {
    real.setAutoCommit(false);
    session.beforeSavepoint(Caller.UNFENCED);

    execute(holder, READ);

    assertThat(committed("holdfast_fence")).isZero();
  }

  @Test
  void claim_afterTheTransactionOfASavepoint_isCommittedAgain() throws SQLException {
    real.setAutoCommit(false);
    session.beforeSavepoint(Caller.UNFENCED);
    session.commit(Caller.UNFENCED);
    execute(Caller.UNFENCED, READ);

    execute(holder, READ);

    assertThat(committed("holdfast_fence")).isOne();
  }

  @Test
  void claimAhead_beforeAnyStatement_isCommitted() throws SQLException {
    begin();

    assertThat(session.claimAhead(holder)).isTrue();

    assertThat(committed("holdfast_fence")).isOne();
    execute(Caller.UNFENCED, READ);
    assertThat(session.claimAhead(holder)).isTrue();
  }

  @Test
  void claimAhead_afterAWrite_commitsNothing() throws SQLException {
    begin();
    execute(Caller.UNFENCED, WRITE);

    assertThat(session.claimAhead(holder)).isFalse();

    assertThat(committed("entry")).isZero();
  }

  @Test
  void commit_afterAChangeOfTheSchema_comparesInTheFirstOne() throws SQLException {
    begin();
    execute(holder, WRITE);
    session.beforeSwitch(holder);
    connection.setSchema("TENANT");

    session.commit(holder);

    assertThat(committed("entry")).isOne();
    assertThat(connection.getSchema()).isEqualTo("TENANT");
    assertThatThrownBy(() -> execute(holder, WRITE)).hasMessageContaining("no usable table");
  }

  /** Otherwise an older holder could still commit there, after this one has read. */
  @Test
  void schema_thatSqlSelectsInAutoCommitMode_isClaimedBeforeItIsRead() throws SQLException {
    keepsDatabase.setSchema("TENANT");
    claims.guard().createTable(keepsDatabase);
    execute(holder, READ);

    execute(holder, "SET SCHEMA tenant");
    execute(holder, "SELECT 1");

    assertThat(committed("tenant.holdfast_fence")).isOne();
  }

  @Test
  void query_inASchemaWithoutTheTable_isReportedAndCommits() throws SQLException {
    execute(holder, READ);
    session.beforeSwitch(holder);
    connection.setSchema("TENANT");

    begin();
    execute(holder, "SELECT 1");
    session.commit(holder);

    verify(call).warn(contains("without a table"));
  }

  @Test
  void driverObject_thatIsKeptForTheNextTransaction_isStillFenced() throws SQLException {
    begin();
    session.beforeDriverAccess(holder);
    session.commit(holder);
    try (Statement unseen = real.createStatement()) {
      unseen.execute(WRITE);
    }
    overtake();

    assertRefused(() -> session.commit(holder));
  }

  @Test
  void driverObject_fromBeforeTheLock_isReported() throws SQLException {
    session.beforeDriverAccess(Caller.UNFENCED);

    begin();
    session.commit(holder);

    verify(call).warn(contains("unwrapped before the lock"));
  }

  @Test
  void driverObject_inAutoCommitMode_isReported() throws SQLException {
    session.beforeDriverAccess(holder);

    verify(call).warn(contains("driver's own API"));
  }

  @Test
  void statement_thatCannotRunInATransaction_isRepeatedWithoutOne() throws SQLException {
    try (Statement statement = spy(connection.createStatement())) {
      doThrow(new SQLException("in a transaction", "25001"))
          .doCallRealMethod()
          .when(statement)
          .execute(WRITE);

      assertThat(session.execute(holder, new Text(statement, List.of(WRITE)))).isEqualTo(false);
    }
    assertThat(committed("entry")).isOne();
  }

  @Test
  void write_onAConnectionThatIgnoresCommits_isComparedFirst() throws SQLException {
    execute(holder, READ);
    session = new FencedSession(connection, database, claims);
    real.setAutoCommit(false);
    doNothing().when(connection).setAutoCommit(true);
    execute(holder, READ);
    overtake();

    assertRefused(() -> execute(holder, WRITE));
    verify(call).warn(contains("ignores commits"));
  }

  @Test
  void commit_ofAQueryInAReadOnlyTransaction_needsNoRowLock() throws SQLException {
    begin();
    execute(holder, READ);
    doThrow(new SQLException("read-only", "25006")).when(connection).getMetaData();

    session.commit(holder);

    verify(connection).commit();
  }

  @Test
  void refusal_keepsTheFailuresOfItsRollbacks() throws SQLException {
    execute(holder, READ);
    overtake();
    doNothing().doThrow(new SQLException("broken")).when(connection).rollback();

    assertThatThrownBy(() -> execute(holder, WRITE))
        .satisfies(refusal -> assertThat(refusal.getSuppressed()).hasSize(2));
  }

  @Test
  void driverObject_inATransaction_fencesItBeyondTheCall() throws SQLException {
    begin();
    session.beforeDriverAccess(holder);
    overtake();

    assertRefused(() -> session.commit(Caller.UNFENCED));
  }

  @Test
  void claim_inAPoolWithoutAutoCommit_forgetsTheLeaseOfAnEarlierQuery() throws Exception {
    real.setAutoCommit(false);
    execute(holder, READ);
    overtake();

    execute(next("other"), WRITE);
    session.commit(Caller.UNFENCED);

    assertThat(committed("entry")).isOne();
  }

  @Test
  void claim_inAPoolWithoutAutoCommit_doesNotEndATransactionOfSpring() throws Exception {
    real.setAutoCommit(false);
    TransactionSynchronizationManager.setActualTransactionActive(true);
    try {
      execute(holder, READ);
      execute(next("other"), READ);
    } finally {
      TransactionSynchronizationManager.setActualTransactionActive(false);
    }

    assertThat(committed("holdfast_fence")).isOne();
  }

  @Test
  void claim_inATransactionalTest_isMadeUnlessItIsLate() throws Exception {
    session =
        new FencedSession(
            connection, database, new Claims("holdfast_fence", Duration.ofMinutes(1), () -> true));
    begin();

    execute(holder, READ);
    execute(next("late"), WRITE);
    session.commit(holder);

    assertThat(other.queryForList("SELECT resource FROM holdfast_fence", String.class))
        .containsExactly("books");
  }

  @Test
  void lateClaim_afterOneWithoutTheTable_includesItsLease() throws Exception {
    beginBeforeTheLock();
    connection.setSchema("TENANT");
    execute(holder, "SELECT 1");
    connection.setSchema("PUBLIC");

    execute(
        new Caller(call, List.of(holder.leases().get(0), next("other").leases().get(0))), WRITE);
    session.commit(holder);

    assertThat(committed("holdfast_fence")).isEqualTo(2);
  }

  @Test
  void lateClaim_atRepeatableRead_isRefused() throws SQLException {
    real.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    beginBeforeTheLock();

    assertThatThrownBy(() -> execute(holder, READ)).hasMessageContaining("snapshot");
  }

  @Test
  void obstacle_beforeAnyStatementAtRepeatableRead_isNone() throws SQLException {
    real.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    begin();

    assertThat(session.obstacleFor(holder)).isNull();
  }

  @Test
  void call_fromAPlaceWhoseLateClaimWasRefused_isRefusedInAdvance() throws SQLException {
    real.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    beginBeforeTheLock();
    session.expectRefusal(holder, "Books.post");
    assertThatThrownBy(() -> execute(holder, READ)).hasMessageContaining("snapshot");

    assertThatThrownBy(() -> session.expectRefusal(holder, "Books.post"))
        .hasMessageContaining("snapshot");
  }

  @Test
  void call_thatLeftItsTransactionAlone_isNotBlamedForARefusalInTheNextOne() throws SQLException {
    real.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    beginBeforeTheLock();
    session.expectRefusal(holder, "Books.post");
    session.commit(Caller.UNFENCED);
    beginBeforeTheLock();
    assertThatThrownBy(() -> execute(holder, READ)).hasMessageContaining("snapshot");

    assertThatCode(() -> session.expectRefusal(holder, "Books.post")).doesNotThrowAnyException();
  }

  @Test
  void claim_throughAProxyThatCommitsShardByShard_isReported() throws SQLException {
    DatabaseMetaData product = mock(DatabaseMetaData.class, delegatesTo(real.getMetaData()));
    doReturn("8.0.40-Vitess").when(product).getDatabaseProductVersion();
    doReturn(product).when(connection).getMetaData();

    execute(holder, READ);

    verify(call).warn(contains("shard by shard"));
  }

  @Test
  void firstQuery_onMySql_thatAsksForNoDiagnostics_isNotReported() throws SQLException {
    claims.tryClaim(keepsDatabase, holder.leases()); // H2 could not run MySQL's claim.
    DatabaseMetaData product = mock(DatabaseMetaData.class, delegatesTo(real.getMetaData()));
    doReturn("MySQL").when(product).getDatabaseProductName();
    doReturn(product).when(connection).getMetaData();

    execute(holder, READ);

    verifyNoInteractions(call);
  }

  @Test
  void lateClaims_thatASavepointUndoes_areAllRepeated() throws Exception {
    beginBeforeTheLock();
    Savepoint before = real.setSavepoint();
    execute(holder, READ);
    execute(next("other"), READ);
    real.rollback(before);

    session.afterPartialRollback(holder);
    session.commit(holder);

    assertThat(committed("holdfast_fence")).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lateClaim_ofARunningMethodOrForAnEarlierLease_isNotRepeated(boolean isRunning)
      throws Exception {
    begin();
    execute(holder, WRITE);
    Savepoint before = real.setSavepoint();
    Caller late = isRunning ? running(next("other")) : next("books");
    execute(late, READ);
    real.rollback(before);

    assertThatThrownBy(() -> session.afterPartialRollback(late))
        .hasMessageContaining("undone the claim");
  }

  @Test
  void lateClaim_thatIsUndoneUnnoticed_failsTheCommit() throws Exception {
    beginBeforeTheLock();
    execute(holder, READ);
    real.rollback();
    execute(next("other"), READ);
    execute(holder, WRITE);

    assertThatThrownBy(() -> session.commit(holder)).hasMessageContaining("undone the claim");
  }

  @Test
  void lateClaim_forAnEarlierLease_isComparedEvenIfTheNextClaimFails() throws Exception {
    begin();
    execute(holder, WRITE);
    other.update("INSERT INTO holdfast_fence VALUES ('stale', ?)", Long.MAX_VALUE);
    Caller both =
        new Caller(call, List.of(next("books").leases().get(0), next("stale").leases().get(0)));

    assertRefused(() -> execute(both, READ));

    assertThat(session.isFenced(Caller.UNFENCED)).isTrue();
  }

  @Test
  void rollback_ofALateClaim_isReportedOnlyWhileItsMethodRuns() throws SQLException {
    beginBeforeTheLock();
    execute(holder, READ);
    session.rollback(holder);
    verifyNoInteractions(call);

    beginBeforeTheLock();
    execute(holder, READ);
    session.rollback(running(holder));
    verify(call).warn(contains("read it again"));
  }

  @Test
  void lateClaim_barsOtherConnectionsOnlyFromItsOwnTable() throws SQLException {
    beginBeforeTheLock();
    execute(holder, READ);
    LateClaims inner = new LateClaims(keepsDatabase, claims);
    assertThat(inner.lockedElsewhere(holder.leases())).isEqualTo(holder.leases());

    keepsDatabase.setSchema("TENANT");
    assertThat(inner.lockedElsewhere(holder.leases())).isEmpty();
  }

  @Test
  void lateClaim_ofACommittedToken_barsNoOtherConnection() throws SQLException {
    beginBeforeTheLock();
    claims.tryClaim(keepsDatabase, holder.leases());

    execute(holder, READ);

    assertThat(claims.hasUncommitted(holder.leases().get(0))).isFalse();
  }

  @Test
  void lostLease_afterTheTransactionOfAProcedureHasEnded_isLeftToTheComparison()
      throws SQLException {
    Lease lost = mock(Lease.class, delegatesTo(holder.leases().get(0)));
    doReturn(LeaseState.LOST).when(lost).state();
    begin();
    execute(new Caller(call, List.of(lost)), "CALL 1");
    session.commit(holder);
    keepsDatabase.setAutoCommit(false);

    claims.compare(keepsDatabase, List.of(lost), /* isEarly= */ false);

    verify(lost, never()).ensureHeld();
  }
}
