package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.fencing.FencingGuard;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.FencingToken;
import io.holdfast.server.embedded.InMemoryRedis;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.StatementCallback;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Which transactions check the token of a fenced lock. */
@SpringBootTest(classes = Databases.class)
@ExtendWith(OutputCaptureExtension.class)
abstract class FencedTransactionContract {

  @Autowired Books books;
  @Autowired HikariDataSource ledger;
  @Autowired PlatformTransactionManager ledgerTransactions;
  @Autowired JdbcTemplate jdbc;
  @Autowired private ApplicationContext application;

  private final List<HikariDataSource> pools = new ArrayList<>();

  @Autowired
  @Qualifier("archive")
  private HikariDataSource archive;

  @Autowired
  @Qualifier("archiveTransactions")
  private PlatformTransactionManager archiveTransactions;

  @BeforeEach
  void clear() {
    books.clear();
  }

  @AfterEach
  void closePools() {
    pools.forEach(HikariDataSource::close);
  }

  /** Returns another pool, which is not fenced. */
  HikariDataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMinimumIdle(0);
    pools.add(pool);
    return pool;
  }

  HikariDataSource poolOfOne(String url) {
    HikariDataSource single = pool(url);
    single.setMaximumPoolSize(1);
    return single;
  }

  /** Runs the work under the lock in auto-commit mode, where only its first statement claims. */
  void onOneConnection(Consumer<JdbcTemplate> work) {
    try (Connection connection = ledger.getConnection()) {
      books.locked(
          () -> work.accept(new JdbcTemplate(new SingleConnectionDataSource(connection, true))));
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns a data source as it would be as a bean of the application. */
  DataSource asBean(DataSource dataSource) {
    return (DataSource)
        application.getAutowireCapableBeanFactory().initializeBean(dataSource, "another");
  }

  static void inTransaction(DataSource database, Consumer<JdbcTemplate> work) {
    run(
        new JdbcTransactionManager(database),
        TransactionDefinition.PROPAGATION_REQUIRED,
        () -> work.accept(new JdbcTemplate(database)));
  }

  static void readOnly(DataSource database, Runnable work) {
    TransactionTemplate reading = new TransactionTemplate(new JdbcTransactionManager(database));
    reading.setReadOnly(true);
    reading.executeWithoutResult(status -> work.run());
  }

  /** Reads and is then overtaken, so that only a comparison can notice it. */
  void readAndBeOvertaken() {
    books.entries();
    books.overtake();
  }

  static void run(PlatformTransactionManager manager, int propagation, Runnable work) {
    TransactionTemplate template = new TransactionTemplate(manager);
    template.setPropagationBehavior(propagation);
    template.executeWithoutResult(status -> work.run());
  }

  static void assertStale(Runnable work) {
    assertThatThrownBy(work::run).isInstanceOf(StaleFencingTokenException.class);
  }

  /**
   * Pauses a holder that has locked a row, until the next holder has written that row.
   *
   * @param timeout sets the timeout that docs/fencing.md names
   */
  void assertPausedHolderIsEnded(String timeout, Class<?> failure) {
    books.write("first");
    JdbcTemplate next = new JdbcTemplate(pool(ledger.getJdbcUrl()));

    assertThatThrownBy(() ->
            books.inTransaction(() -> {
              jdbc.update("UPDATE entry SET text = 'paused'");
              jdbc.execute(timeout);
              books.overtake(
                  () -> next.update("UPDATE entry SET text = 'next' WHERE text = 'first'"));
            }))
        .isInstanceOf(failure);

    assertThat(books.entries()).containsExactly("next");
  }

  @Test
  void claim_isCommittedBeforeTheFirstRead() {
    JdbcTemplate unfenced = new JdbcTemplate(pool(ledger.getJdbcUrl()));

    books.locked(() ->
        readOnly(
            ledger,
            () -> {
              books.entries();
              assertThat(unfenced.queryForList("SELECT token FROM holdfast_fence", Long.class))
                  .containsExactly(FencingToken.current().value());
            }));
  }

  @Test
  void olderHolder_afterTheNewerOneHasOnlyRead_commitsNothing() {
    assertStale(() ->
        books.inTransaction(() -> {
          books.write("older");
          books.overtake(() -> readOnly(ledger, books::entries));
        }));

    assertThat(books.entries()).isEmpty();
  }

  @Test
  void holderThatIsPausedInItsTransaction_doesNotBlockTheNextOne() {
    assertStale(() ->
        books.inTransaction(() -> {
          books.write("older");
          books.overtake();
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void olderHolder_atRepeatableRead_isCalledStale() {
    TransactionTemplate repeatable = new TransactionTemplate(ledgerTransactions);
    repeatable.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);

    assertStale(() ->
        books.locked(() ->
            repeatable.executeWithoutResult(status -> {
              readAndBeOvertaken();
              books.write("older");
            })));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void newTransaction_afterAStatementOfTheOuterOneHasFailed_commits() {
    books.inTransaction(() -> {
      assertThatThrownBy(() -> books.write("longer than the column permits"))
          .isInstanceOf(DataAccessException.class);
      books.inNewTransaction(() -> books.write("inner"));
    });

    assertThat(books.entries()).containsExactly("inner");
  }

  @Test
  void newTransactionOfAnOlderHolder_afterAStatementOfTheOuterOneHasFailed_commitsNothing() {
    assertStale(() ->
        books.inTransaction(() -> {
          assertThatThrownBy(() -> books.write("longer than the column permits"))
              .isInstanceOf(DataAccessException.class);
          books.overtake();
          books.inNewTransaction(() -> books.write("inner"));
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void writeInAReadOnlyTransaction_ofAnOlderHolder_commitsNothing() {
    assertThatThrownBy(() ->
            books.locked(() ->
                readOnly(
                    ledger,
                    () -> {
                      readAndBeOvertaken();
                      books.write("older");
                    })))
        .isInstanceOfAny(StaleFencingTokenException.class, DataAccessException.class);

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void commitAsText_ofAnOlderHolder_commitsNothing() {
    assertStale(() ->
        books.inTransaction(() -> {
          books.write("older");
          books.overtake();
          jdbc.execute("COMMIT");
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  /** Spring commits such a write when it turns auto-commit on again. */
  @Test
  void writeAfterTheCommit_ofAnOlderHolder_isRolledBackAndFailsTheCall() {
    TransactionSynchronization late =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            books.overtake();
            books.write("too late");
          }
        };

    assertStale(() ->
        books.inTransaction(() -> {
          books.write("in time");
          TransactionSynchronizationManager.registerSynchronization(late);
        }));

    assertThat(books.entries()).containsExactly("in time", "newer");
  }

  @Test
  void poolOfOneConnection_isEnough() {
    DataSource database = asBean(poolOfOne(ledger.getJdbcUrl()));

    books.locked(
        () -> inTransaction(database, own -> own.update("INSERT INTO entry VALUES ('one')")));

    assertThat(books.entries()).containsExactly("one");
  }

  @Test
  void tenantsThatAreChosenInTheMethod_areEachClaimed() {
    AtomicReference<DataSource> tenant = new AtomicReference<>();
    JdbcTemplate routed =
        new JdbcTemplate(
            asBean(
                new DelegatingDataSource(ledger) {
                  @Override
                  public DataSource getTargetDataSource() {
                    return tenant.get() == null ? ledger : tenant.get();
                  }
                }));

    books.locked(() -> {
      for (String url : List.of(ledger.getJdbcUrl(), archive.getJdbcUrl())) {
        tenant.set(pool(url));
        assertThat(routed.queryForList("SELECT token FROM holdfast_fence", Long.class))
            .contains(FencingToken.current().value());
      }
    });
  }

  /** A program that calls the guard itself locks the row for its whole transaction. */
  @Test
  @Tag("ci")
  void claim_ofARowThatStaysLocked_endsWithTheTimeoutAndItsCause() throws SQLException {
    books.locked(books::entries);
    try (Connection older = ledger.getConnection()) {
      older.setAutoCommit(false);
      FencingGuard.create().check(older, "books", Long.MAX_VALUE);
      // A pool of its own, because in H2 the timeout stays with the connection.
      JdbcTemplate newer = new JdbcTemplate(asBean(pool(ledger.getJdbcUrl())));
      newer.setQueryTimeout(1);

      assertThatThrownBy(
              () -> books.locked(() -> newer.update("INSERT INTO entry VALUES ('late')")))
          .isInstanceOf(DataAccessException.class)
          .hasMessageContaining("'books' in holdfast_fence stayed locked");
      older.rollback();
    }
  }

  @Test
  void tokensThatHaveFallen_areRaisedForTheNextCall(CapturedOutput output) {
    books.locked(() -> books.write("before"));
    jdbc.update("UPDATE holdfast_fence SET token = token + 3600000000");

    assertThatThrownBy(() -> books.locked(() -> books.write("refused")))
        .isInstanceOf(StaleFencingTokenException.class)
        .hasMessageContaining("lost its fencing counter");
    books.locked(() -> books.write("healed"));

    assertThat(books.entries()).containsExactly("before", "healed");
    assertThat(output).contains("the counter has been raised");
  }

  @Test
  void anotherApplicationWithTheSameLockName_isNamedAsACause() {
    try (InMemoryRedis redis = InMemoryRedis.start();
        LockClient other =
            RedisLocks.builder()
                .uri(redis.uri())
                .requestTimeout(Duration.ofSeconds(30))
                .connectTimeout(Duration.ofMinutes(2))
                .connect()) {
      DataSource theirs = pool(ledger.getJdbcUrl());

      assertThatThrownBy(() ->
              books.inTransaction(() -> {
                books.write("mine");
                claimAbove(FencingToken.current().value(), other, theirs);
              }))
          .isInstanceOf(StaleFencingTokenException.class)
          .hasMessageContainingAll("two applications", "holdfast.lock.fencing.table");
    }
  }

  private static void claimAbove(long token, LockClient client, DataSource database) {
    try (Connection connection = database.getConnection()) {
      try (Lease lease = client.lock("books").acquire()) {
        lease.raiseFencingTokensAbove(token);
      }
      try (Lease lease = client.lock("books").acquire()) {
        FencingGuard.create().claim(connection, lease);
      }
    } catch (SQLException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void namesThatDifferInATrailingBlank_doNotRefuseEachOther() {
    books.inAccounts(
        List.of("a"),
        () -> {
          books.write("first");
          CompletableFuture.runAsync(
                  () -> books.inAccounts(List.of("a "), () -> books.write("second")))
              .join();
        });

    assertThat(books.entries()).containsExactly("first", "second");
  }

  @Test
  void lazyConnection_checksTheToken() {
    DataSource lazy = new LazyConnectionDataSourceProxy(ledger);
    assertStale(() ->
        books.locked(() ->
            run(
                new JdbcTransactionManager(lazy),
                TransactionDefinition.PROPAGATION_REQUIRED,
                () -> {
                  books.overtake();
                  new JdbcTemplate(lazy).update("INSERT INTO entry VALUES ('older')");
                })));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void eachTransactionOfACall_checksTheToken() {
    assertStale(() ->
        books.locked(() -> {
          books.inNewTransaction(() -> books.write("first"));
          books.overtake();
          books.inNewTransaction(() -> books.write("second"));
        }));

    assertThat(books.entries()).containsExactly("first", "newer");
  }

  @Test
  void newTransaction_withinOneThatHasChecked_doesNotWaitForIt() {
    books.inTransaction(() -> {
      books.write("outer");
      books.inNewTransaction(() -> books.write("inner"));
    });

    assertThat(books.entries()).containsExactly("inner", "outer");
  }

  @Test
  void newTransaction_withinOneThatHasNotChecked_checksTheToken() {
    assertStale(() ->
        books.inTransaction(() -> {
          books.overtake();
          books.inNewTransaction(() -> books.write("inner"));
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void rollbackOfANestedTransaction_keepsTheClaim() {
    books.inTransaction(() -> {
      assertThatThrownBy(() ->
              run(
                  ledgerTransactions,
                  TransactionDefinition.PROPAGATION_NESTED,
                  () -> {
                    books.write("nested");
                    throw new IllegalStateException("of the nested transaction");
                  }))
          .hasMessage("of the nested transaction");
      assertThat(storedTokens()).isEqualTo(1);
    });
  }

  private int storedTokens() {
    Integer count =
        new JdbcTemplate(ledger)
            .queryForObject(
                "SELECT COUNT(*) FROM holdfast_fence WHERE resource = 'books'", Integer.class);
    return count == null ? 0 : count;
  }

  @Test
  void transactionOfAnotherDatabase_checksTheTokenThere() {
    JdbcTemplate copies = new JdbcTemplate(archive);
    copies.execute("CREATE TABLE copy (text VARCHAR(20))");

    books.inTransaction(() -> {
      books.write("original");
      run(
          archiveTransactions,
          TransactionDefinition.PROPAGATION_REQUIRED,
          () -> copies.update("INSERT INTO copy VALUES ('copy')"));
    });

    assertThat(
            copies.queryForObject(
                "SELECT COUNT(*) FROM holdfast_fence WHERE resource = 'books'", Integer.class))
        .isEqualTo(1);
  }

  @Test
  void lockAcquiredInATransactionThatHasNotRead_isChecked() {
    assertStale(() ->
        books.inNewTransaction(() ->
            books.locked(() -> {
              books.overtake();
              books.write("older");
            })));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void callerOfAMethodWithItsOwnTransaction_goesOn() {
    books.inNewTransaction(() -> {
      books.write("before");
      books.inOwnTransaction("a", () -> books.write("inner"));
      books.write("after");
    });

    assertThat(books.entries()).containsExactly("after", "before", "inner");
  }

  @Test
  void callerOfAMethodThatBeginsItsOwnTransaction_goesOn() {
    books.inNewTransaction(() -> {
      books.write("before");
      books.locked(() -> books.inNewTransaction(() -> books.write("inner")));
      books.write("after");
    });

    assertThat(books.entries()).containsExactly("after", "before", "inner");
  }

  @Test
  void leaseThatIsLostAfterItsOwnTransaction_refusesNoOtherOne() {
    books.inNewTransaction(() -> {
      books.locked(() -> books.inNewTransaction(() -> books.write("first")));
      books.overtake();
      books.inOwnTransaction("a", () -> books.write("second"));
      books.write("outer");
    });

    assertThat(books.entries()).containsExactly("first", "newer", "outer", "second");
  }

  @Test
  void loopOfMethodsWithTheirOwnTransaction_sendsTheSameForEachItem() {
    AtomicInteger requests = new AtomicInteger();
    JdbcTemplate counted =
        new JdbcTemplate(
            asBean(new ObservedDataSource(pool(ledger.getJdbcUrl()), requests::incrementAndGet)));
    List<Integer> costs = new ArrayList<>();

    books.inNewTransaction(() -> {
      for (String item : List.of("1", "2", "3", "4")) {
        books.inOwnTransaction(item, () -> counted.update("INSERT INTO entry VALUES (?)", item));
        costs.add(requests.getAndSet(0));
      }
    });

    assertThat(costs).containsOnly(costs.get(0));
  }

  @Test
  void transactionThatKeepsTheLock_checksTheTokenAfterTheMethodHasReturned() {
    assertStale(() ->
        books.inNewTransaction(() -> {
          books.locked(() -> {});
          readAndBeOvertaken();
          books.write("older");
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  /** An exception of the application. */
  static final class Conflict extends RuntimeException {
    private static final long serialVersionUID = 1;

    Conflict(Throwable cause) {
      super(cause);
    }
  }

  @Test
  void exceptionOfTheApplicationAroundARefusal_reachesTheCaller() {
    assertThatThrownBy(() ->
            books.locked(() -> {
              readAndBeOvertaken();
              try {
                books.write("older");
              } catch (StaleFencingTokenException e) {
                throw new Conflict(e);
              }
            }))
        .isInstanceOf(Conflict.class)
        .hasCauseInstanceOf(StaleFencingTokenException.class);
  }

  /** The ways from a connection to itself. */
  enum Detour {
    METADATA(connection -> connection.getMetaData().getConnection()),
    RESULT(connection ->
        connection.createStatement().executeQuery("SELECT 1").getStatement().getConnection()),
    UNWRAP(connection -> connection.unwrap(Connection.class)),
    STATEMENT_OF_UNWRAPPED(
        connection -> connection.unwrap(Connection.class).createStatement().getConnection());

    @SuppressWarnings("ImmutableEnumChecker") // A lambda without state.
    private final ConnectionCallback<Connection> way;

    Detour(ConnectionCallback<Connection> way) {
      this.way = way;
    }

    /** Begins below the proxy of JdbcTemplate, which would answer some of them itself. */
    Connection from(Connection connection) throws SQLException {
      return way.doInConnection(DataSourceUtils.getTargetConnection(connection));
    }
  }

  @ParameterizedTest
  @EnumSource
  void writeThroughADetour_ofAnOlderHolder_commitsNothing(Detour detour) {
    ConnectionCallback<Integer> write =
        connection -> {
          try (Statement statement = detour.from(connection).createStatement()) {
            books.overtake();
            return statement.executeUpdate("INSERT INTO entry VALUES ('older')");
          }
        };

    assertStale(() -> books.locked(() -> jdbc.execute(write)));

    assertThat(books.entries()).containsExactly("newer");
  }

  @ParameterizedTest
  @EnumSource
  void commitThroughADetour_ofAnOlderHolder_commitsNothing(Detour detour) {
    ConnectionCallback<Connection> commit =
        connection -> {
          Connection reached = detour.from(connection);
          books.write("older");
          books.overtake();
          reached.commit();
          return reached;
        };

    assertStale(() -> books.inTransaction(() -> jdbc.execute(commit)));

    assertThat(books.entries()).containsExactly("newer");
  }

  /** A lazy connection unwraps to itself, so code takes this way around it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void connectionOfTheMetadata_behindALazyConnection_unwrapsToTheDriversClass(boolean isFenced)
      throws SQLException {
    JdbcTemplate lazy = new JdbcTemplate(asBean(new LazyConnectionDataSourceProxy(ledger)));
    ConnectionCallback<Connection> unwrap =
        connection -> Detour.METADATA.from(connection).unwrap(Connection.class);
    Class<?> driver;
    try (Connection direct = new DriverManagerDataSource(ledger.getJdbcUrl()).getConnection()) {
      driver = direct.getClass();
    }
    Runnable check = () -> assertThat(lazy.execute(unwrap)).isInstanceOf(driver);

    if (isFenced) {
      books.locked(check);
    } else {
      check.run();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unwrappedObjects_haveTheClassesOfTheDriver(boolean isPooled) {
    DataSource database =
        isPooled ? ledger : asBean(new DriverManagerDataSource(ledger.getJdbcUrl()));
    ConnectionCallback<List<Object>> unwrap =
        borrowed -> {
          Connection connection = DataSourceUtils.getTargetConnection(borrowed);
          try (PreparedStatement query = connection.prepareStatement("SELECT 1");
              ResultSet rows = query.unwrap(PreparedStatement.class).executeQuery()) {
            assertThat(rows.unwrap(ResultSet.class).next()).isTrue();
            assertThat(connection.unwrap(Connection.class).getMetaData().getURL()).isNotEmpty();
            return List.of(
                connection.unwrap(Connection.class),
                query.unwrap(Statement.class),
                rows.unwrap(ResultSet.class));
          }
        };
    List<Object> unfenced = new JdbcTemplate(database).execute(unwrap);

    books.inAccounts(
        List.of("a"),
        () ->
            assertThat(new JdbcTemplate(database).execute(unwrap))
                .zipSatisfy(
                    unfenced,
                    (actual, expected) -> assertThat(actual).isInstanceOf(expected.getClass())));
  }

  @Test
  void writeOfAnUnwrappedStatement_inATransactionOfAnOlderHolder_commitsNothing() {
    StatementCallback<Integer> write =
        statement ->
            statement.unwrap(Statement.class).executeUpdate("INSERT INTO entry VALUES ('older')");

    assertStale(() ->
        books.inTransaction(() -> {
          jdbc.execute(write);
          books.overtake();
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  /** Libraries unwrap until nothing changes. */
  @Test
  void unwrap_ofTheDriversConnection_returnsTheSameObject() {
    ConnectionCallback<Boolean> isLast =
        connection -> {
          Connection unwrapped = Detour.UNWRAP.from(connection);
          return unwrapped.unwrap(Connection.class).equals(unwrapped);
        };

    books.locked(() -> assertThat(jdbc.execute(isLast)).isTrue());
  }

  @Test
  void evictConnection_closesIt() throws SQLException {
    HikariDataSource bean = (HikariDataSource) asBean(pool(ledger.getJdbcUrl()));
    Connection connection = bean.getConnection();
    Connection physical = connection.unwrap(Connection.class);

    bean.evictConnection(connection);

    await().atMost(Duration.ofMinutes(1)).until(physical::isClosed);
  }

  @Test
  void statementPreparedEarlier_checksTheTokenInTheNextTransaction() {
    assertStale(() ->
        books.locked(() -> {
          try (Connection connection = ledger.getConnection();
              PreparedStatement insert =
                  connection.prepareStatement("INSERT INTO entry VALUES (?)")) {
            connection.setAutoCommit(false);
            insert.setString(1, "first");
            insert.executeUpdate();
            connection.commit();
            books.overtake();
            insert.setString(1, "second");
            insert.executeUpdate();
            connection.commit();
          } catch (SQLException e) {
            throw new AssertionError(e);
          }
        }));

    assertThat(books.entries()).containsExactly("first", "newer");
  }

  @Test
  void writeInAutoCommitMode_isCommittedAtOnce() {
    JdbcTemplate unfenced = new JdbcTemplate(pool(ledger.getJdbcUrl()));

    books.locked(() -> {
      books.write("first");
      jdbc.batchUpdate("INSERT INTO entry VALUES ('second')", "DELETE FROM entry WHERE 1 = 0");
      assertThat(unfenced.queryForList("SELECT text FROM entry", String.class)).hasSize(2);
    });
  }

  @Test
  void writeInAutoCommitMode_ofAnOlderHolder_commitsNothing() throws SQLException {
    try (Connection connection = ledger.getConnection()) {
      JdbcTemplate held = new JdbcTemplate(new SingleConnectionDataSource(connection, true));

      assertStale(() ->
          books.locked(() -> {
            held.update("INSERT INTO entry VALUES ('first')");
            books.overtake();
            held.update("INSERT INTO entry VALUES ('second')");
          }));

      assertThat(connection.getAutoCommit()).isTrue();
    }
    assertThat(books.entries()).containsExactly("first", "newer");
  }

  @Test
  void beginAsText_isRefused() {
    assertThatThrownBy(() -> books.locked(() -> jdbc.execute("BEGIN")))
        .hasMessageContaining("cannot begin a transaction with SQL");
  }

  @Test
  void severalKeys_areAllChecked() {
    books.inAccounts(List.of("b", "a"), () -> books.write("both"));

    assertThat(
            new JdbcTemplate(ledger)
                .queryForList(
                    "SELECT resource FROM holdfast_fence WHERE resource LIKE 'account:%'"
                        + " ORDER BY resource",
                    String.class))
        .containsExactly("account:a", "account:b");
  }

  @Test
  void transactionThatAMethodHasUsedBesideItsOwn_inheritsTheLease() {
    assertStale(() ->
        books.inNewTransaction(() -> {
          books.locked(() -> {
            books.entries();
            books.inNewTransaction(() -> {});
          });
          books.overtake();
          books.inNewTransaction(() -> books.write("older"));
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  @SuppressWarnings("ReferenceEquality") // The constant is a marker.
  @Test
  void unwrap_twice_returnsTheSameObject() {
    ConnectionCallback<Boolean> isSame =
        connection -> {
          Connection first = Detour.UNWRAP.from(connection);
          return first == Detour.UNWRAP.from(connection);
        };

    books.locked(() -> assertThat(jdbc.execute(isSame)).isTrue());
  }
}
