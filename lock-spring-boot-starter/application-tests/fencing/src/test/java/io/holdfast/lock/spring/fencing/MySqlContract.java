package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.fencing.DatabaseProcess;
import io.holdfast.lock.fencing.FencingGuard;
import io.holdfast.lock.spring.autoconfigure.LockProperties.SchemaInitialization;
import io.holdfast.lock.spring.internal.fencing.TokenTables;
import java.sql.SQLWarning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.StatementCallback;
import org.springframework.test.context.DynamicPropertyRegistry;

/** What fenced methods do on MySQL and MariaDB. */
abstract class MySqlContract extends RandomProgramContract {

  static void createDatabases(DatabaseProcess server, DynamicPropertyRegistry properties) {
    for (String name : List.of("ledger", "archive")) {
      String url = server.createDatabase(name);
      properties.add("test." + name, () -> url);
    }
    properties.add("holdfast.lock.fencing.initialize-schema", () -> "always");
  }

  @Override
  RandomProgram.Forms forms() {
    return new RandomProgram.Forms(
        List.of(
            "REPLACE account VALUES (:id, :balance)",
            "SET @a = put(:id, :balance)",
            "SELECT 'it\\'s', `put`(:id, :balance)",
            "SELECT 1--put(:id, :balance)",
            "/*!50000 " + RandomProgram.UPDATE + " */"),
        List.of("/* %s */ ", "-- %s\n", "# %s\n"));
  }

  @Override
  List<String> routines() {
    String update = "UPDATE account SET balance = b WHERE id = i";
    return List.of(
        "DROP FUNCTION IF EXISTS put",
        "DROP PROCEDURE IF EXISTS store",
        "CREATE FUNCTION put(i INT, b BIGINT) RETURNS INT BEGIN " + update + "; RETURN 1; END",
        "CREATE PROCEDURE store(i INT, b BIGINT) " + update);
  }

  @Override
  String urlForScripts() {
    return ledger.getJdbcUrl() + "&allowMultiQueries=true";
  }

  @Test
  void writeBehindAHashComment_ofAnOlderHolder_commitsNothing() {
    assertStale(() ->
        onOneConnection(held -> {
          held.queryForList("SELECT * FROM entry");
          books.overtake();
          held.update("# use the index\nINSERT INTO entry VALUES ('older')");
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void rowCount_inAutoCommitMode_isRefusedWithItsCause() {
    assertThatThrownBy(() ->
            books.locked(() -> {
              books.write("mine");
              jdbc.queryForObject("SELECT ROW_COUNT()", Long.class);
            }))
        .hasStackTraceContaining("checks its token after each statement that may write");
  }

  @Test
  void rowCount_inATransaction_isThatOfTheLastStatement() {
    books.inTransaction(() -> {
      jdbc.update("INSERT INTO entry VALUES ('a'), ('b')");
      assertThat(jdbc.queryForObject("SELECT ROW_COUNT()", Long.class)).isEqualTo(2);
    });
  }

  @Test
  void foundRows_inAutoCommitMode_isThatOfTheLastQuery(CapturedOutput output) {
    jdbc.update("INSERT INTO entry VALUES ('a'), ('b'), ('c')");
    JdbcTemplate single = new JdbcTemplate(asBean(poolOfOne(ledger.getJdbcUrl())));

    books.locked(() -> {
      single.queryForList("SELECT SQL_CALC_FOUND_ROWS * FROM entry LIMIT 1");
      assertThat(single.queryForObject("SELECT FOUND_ROWS()", Long.class)).isEqualTo(3);
    });

    // The connection has returned to its pool in between.
    assertThat(output).contains("Books.locked is fenced, but asks for FOUND_ROWS()");
  }

  @Test
  void showWarnings_afterAWriteInAutoCommitMode_isRefusedWithItsCause() {
    assertThatThrownBy(() ->
            onOneConnection(held -> {
              held.update("INSERT IGNORE INTO entry VALUES ('a'), ('a')");
              held.queryForList("SHOW WARNINGS");
            }))
        .hasStackTraceContaining("Statement.getWarnings()");
  }

  @Test
  void warnings_ofAWriteInAutoCommitMode_areKept() {
    StatementCallback<SQLWarning> duplicate =
        statement -> {
          statement.executeUpdate("INSERT IGNORE INTO entry VALUES ('a'), ('a')");
          return statement.getWarnings();
        };

    books.locked(
        () -> assertThat((Throwable) jdbc.execute(duplicate)).hasMessageContaining("Duplicate"));
  }

  @Test
  void lockTables_withoutTheTableOfTokens_isRefusedAndLocksNothing() {
    assertThatThrownBy(() -> books.locked(() -> jdbc.execute("LOCK TABLES entry WRITE")))
        .hasStackTraceContaining("add 'holdfast_fence WRITE'");

    assertThat(jdbc.queryForList("SHOW OPEN TABLES WHERE In_use > 0 AND `Table` = 'entry'"))
        .isEmpty();
  }

  @Test
  void lockTables_withTheTableOfTokens_works() {
    onOneConnection(held -> {
      held.execute("LOCK TABLES entry WRITE, holdfast_fence WRITE");
      held.update("INSERT INTO entry VALUES ('mine')");
      held.execute("UNLOCK TABLES");
    });

    assertThat(books.entries()).containsExactly("mine");
  }

  @Test
  void newTransaction_afterAProcedure_commits() {
    jdbc.execute("CREATE PROCEDURE enter() INSERT INTO entry VALUES ('procedure')");

    books.inOwnTransaction(
        "a",
        () -> {
          jdbc.execute("CALL enter()");
          books.inNewTransaction(() -> books.write("inner"));
        });

    assertThat(books.entries()).containsExactly("inner", "procedure");
  }

  @Test
  void newTransactionOfAnOlderHolder_afterAProcedure_doesNotBlockTheNewerOne(
      CapturedOutput output) {
    jdbc.execute("CREATE PROCEDURE nothing() DO 1");
    List<CompletableFuture<?>> newer = new ArrayList<>();
    Runnable older =
        () -> {
          jdbc.execute("CALL nothing()");
          newer.add(books.startNewer(() -> books.write("newer")));
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() ->
                  output.getAll().contains("was lost")
                      && jdbc.queryForObject(waitingSessions(), Long.class) > 0);
          books.inNewTransaction(() -> books.write("older"));
        };

    assertThatThrownBy(() -> books.locked(() -> books.inNewTransaction(older)))
        .isInstanceOf(LeaseLostException.class);

    newer.get(0).join();
    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void writeAfterTruncate_ofAnOlderHolder_commitsNothing(CapturedOutput output) {
    assertStale(() ->
        books.inTransaction(() -> {
          jdbc.execute("TRUNCATE entry");
          readAndBeOvertaken();
          books.write("older");
        }));

    assertThat(books.entries()).containsExactly("newer");
    assertThat(output).contains("Books.inTransaction is fenced, but executes a statement that may");
  }

  @Test
  void tableThatCannotRollBack_isReportedAtTheStart(CapturedOutput output) {
    jdbc.execute("CREATE TABLE legacy (id INT) ENGINE = MyISAM");

    new TokenTables(FencingGuard.create(), SchemaInitialization.NEVER).require("books", ledger);

    assertThat(output).contains("cannot roll back", "[legacy]");
  }

  @Test
  void ddl_ofAnOlderHolder_doesNotCommitTheWritesBeforeIt() {
    assertStale(() ->
        books.locked(() ->
            books.inNewTransaction(() -> {
              books.write("older");
              books.overtake();
              jdbc.execute("CREATE TABLE staging (id INT)");
            })));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void olderHolder_afterUseOfAnotherDatabase_blocksNobodyAndCommitsNothing() {
    jdbc.execute("CREATE DATABASE tenant");
    jdbc.execute("CREATE TABLE tenant.entry (text VARCHAR(20))");
    Consumer<Runnable> writeAsTenant =
        then ->
            books.locked(() ->
                inTransaction(
                    asBean(pool(ledger.getJdbcUrl())),
                    own -> {
                      own.execute("USE tenant");
                      own.update("INSERT INTO entry VALUES ('tenant')");
                      then.run();
                    }));
    writeAsTenant.accept(() -> {});

    assertStale(() -> writeAsTenant.accept(books::overtake));

    assertThat(jdbc.queryForList("SELECT * FROM tenant.entry")).hasSize(1);
  }
}
