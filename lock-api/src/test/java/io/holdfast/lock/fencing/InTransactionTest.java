package io.holdfast.lock.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transactions that {@link FencingGuard} begins and ends. */
class InTransactionTest {

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final LockClient first = client();
  private final LockClient second = client();
  private final FencingGuard guard = FencingGuard.create();
  private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=20000";
  private final JdbcConnectionPool database = JdbcConnectionPool.create(url, "", "");

  private LockClient client() {
    return DefaultLockClient.create(new MemoryBackend(store), LockOptions.defaults(), runtime);
  }

  @BeforeEach
  void createTables() throws SQLException {
    try (Connection connection = database.getConnection();
        var statement = connection.createStatement()) {
      statement.execute("CREATE TABLE books (entry VARCHAR(20))");
      guard.createTable(connection);
    }
  }

  @AfterEach
  void close() {
    first.close();
    second.close();
    database.dispose();
  }

  private static void enter(Connection connection, String entry) throws SQLException {
    try (var insert = connection.prepareStatement("INSERT INTO books VALUES (?)")) {
      insert.setString(1, entry);
      insert.executeUpdate();
    }
  }

  private static int entries(Connection connection) throws SQLException {
    try (var select = connection.createStatement();
        ResultSet count = select.executeQuery("SELECT COUNT(*) FROM books")) {
      count.next();
      return count.getInt(1);
    }
  }

  private int committedEntries() throws SQLException {
    try (Connection connection = database.getConnection()) {
      return entries(connection);
    }
  }

  @Test
  void inTransaction_commitsTheAction() throws Exception {
    try (Lease lease = first.lock("books").acquire()) {
      guard.inTransaction(database, lease, connection -> enter(connection, "mine"));
    }

    assertThat(committedEntries()).isEqualTo(1);
  }

  @Test
  void inTransaction_onADataSourceWithoutAutoCommit_commitsTheAction() throws Exception {
    JdbcDataSource manual = new JdbcDataSource();
    manual.setURL(url + ";AUTOCOMMIT=OFF");

    try (Lease lease = first.lock("books").acquire()) {
      guard.inTransaction(manual, lease, connection -> enter(connection, "mine"));
    }

    assertThat(committedEntries()).isEqualTo(1);
  }

  @Test
  void callInTransaction_returnsTheResult() throws Exception {
    try (Lease lease = first.lock("books").acquire()) {
      assertThat(guard.callInTransaction(database, lease, InTransactionTest::entries)).isZero();
    }
  }

  @Test
  void inTransaction_ofAnOlderHolder_doesNotRunTheAction() throws Exception {
    Lease older = first.lock("books").acquire();
    store.delete("books");
    Lease newer = second.lock("books").acquire();
    guard.inTransaction(database, newer, connection -> enter(connection, "newer"));

    assertThatThrownBy(() ->
            guard.inTransaction(
                database,
                older,
                connection -> {
                  throw new AssertionError("it must not run");
                }))
        .isInstanceOf(StaleFencingTokenException.class);
    assertThat(committedEntries()).isEqualTo(1);
  }

  @Test
  void inTransaction_whoseActionFails_rollsBackAndThrowsItsException() throws Exception {
    Lease lease = first.lock("books").acquire();

    assertThatThrownBy(() ->
            guard.inTransaction(
                database,
                lease,
                connection -> {
                  enter(connection, "half");
                  throw new IOException("disk full");
                }))
        .isInstanceOf(IOException.class)
        .hasMessage("disk full");
    assertThat(committedEntries()).isZero();
  }

  @Test
  void inTransaction_whoseRollbackFails_commitsNothing() throws Exception {
    try (Lease lease = first.lock("books").acquire()) {
      assertThatThrownBy(() ->
              guard.inTransaction(
                  failingIn("rollback"),
                  lease,
                  connection -> {
                    enter(connection, "half");
                    throw new IOException("disk full");
                  }))
          .isInstanceOf(IOException.class)
          .hasSuppressedException(new SQLException("rollback"));
    }

    assertThat(committedEntries()).isZero();
  }

  @Test
  void inTransaction_onAConnectionThatIgnoresRollbacks_locksTheRowBeforeTheAction()
      throws Exception {
    try (Lease lease = first.lock("books").acquire();
        Connection owned = database.getConnection();
        Connection other = database.getConnection();
        var probe = other.createStatement()) {
      guard.claim(other, lease);
      Connection lent = DocumentedDriver.withoutControl(owned);
      DataSource lending =
          (DataSource)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {DataSource.class},
                  (proxy, method, arguments) -> lent);

      guard.inTransaction(
          lending,
          lease,
          connection ->
              assertThatThrownBy(
                      () -> probe.execute("SELECT * FROM holdfast_fence FOR UPDATE NOWAIT"))
                  .hasMessageContaining("Timeout trying to lock"));
    }
  }

  @Test
  void inTransaction_onABrokenConnection_closesIt() throws Exception {
    try (Lease lease = first.lock("books").acquire()) {
      assertThatThrownBy(() -> guard.inTransaction(failingIn("getAutoCommit"), lease, any -> {}))
          .hasMessage("getAutoCommit");
    }

    assertThat(database.getActiveConnections()).isZero();
  }

  /** Returns a data source with one connection, of which one method fails. */
  private DataSource failingIn(String failing) throws SQLException {
    Connection target = database.getConnection();
    Connection connection =
        proxy(
            Connection.class,
            (proxy, method, arguments) -> {
              if (method.getName().equals(failing)) {
                throw new SQLException(failing);
              }
              return method.invoke(target, arguments);
            });
    return proxy(DataSource.class, (proxy, method, arguments) -> connection);
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            InTransactionTest.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void inTransaction_returnsTheConnectionInItsMode() throws Exception {
    database.setMaxConnections(1);
    try (Lease lease = first.lock("books").acquire()) {
      guard.inTransaction(database, lease, connection -> enter(connection, "mine"));
    }

    try (Connection again = database.getConnection()) {
      assertThat(again.getAutoCommit()).isTrue();
    }
  }

  @Test
  void inTransaction_ofAMultiLock_checksEachLock() throws Exception {
    Lease both = first.multiLock(List.of("b", "a")).acquire();
    store.delete("a");
    Lease newer = second.lock("a").acquire();
    guard.inTransaction(database, newer, connection -> enter(connection, "newer"));

    assertThatThrownBy(
            () -> guard.inTransaction(database, both, connection -> enter(connection, "older")))
        .isInstanceOfSatisfying(
            StaleFencingTokenException.class, stale -> assertThat(stale.resource()).isEqualTo("a"));
  }

  @Test
  void inTransaction_thatIsOvertaken_commitsNothing() throws Exception {
    Lease older = first.lock("books").acquire();

    assertThatThrownBy(() ->
            guard.inTransaction(
                database,
                older,
                connection -> {
                  enter(connection, "older");
                  store.delete("books");
                  Lease newer = second.lock("books").acquire();
                  guard.inTransaction(database, newer, InTransactionTest::entries);
                }))
        .isInstanceOf(StaleFencingTokenException.class);
    assertThat(committedEntries()).isZero();
  }
}
