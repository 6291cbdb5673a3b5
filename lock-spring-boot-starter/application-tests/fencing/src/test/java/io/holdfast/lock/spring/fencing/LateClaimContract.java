package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.FencingToken;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Fenced methods in a transaction that has executed statements before the lock. */
abstract class LateClaimContract extends FencedTransactionContract {

  private TransactionTemplate at(int isolation) {
    TransactionTemplate template = new TransactionTemplate(ledgerTransactions);
    template.setIsolationLevel(isolation);
    return template;
  }

  private void afterARead(TransactionTemplate template, Consumer<TransactionStatus> work) {
    template.executeWithoutResult(status -> {
      books.entries();
      work.accept(status);
    });
  }

  private void afterARead(Consumer<TransactionStatus> work) {
    afterARead(at(TransactionDefinition.ISOLATION_READ_COMMITTED), work);
  }

  private void writeLocked(String entry) {
    books.inAccounts(List.of(entry), () -> books.write(entry));
  }

  private List<String> claimed() {
    return jdbc.queryForList("SELECT resource FROM holdfast_fence ORDER BY resource", String.class);
  }

  @Test
  void lateClaim_ofEachItemOfALoop_isCommittedWithIt() {
    afterARead(status -> List.of("b", "a").forEach(this::writeLocked));

    assertThat(books.entries()).containsExactly("a", "b");
    assertThat(claimed()).containsExactly("account:a", "account:b");
  }

  @Test
  void lateClaim_commitsNothingOfItsCaller() {
    afterARead(status -> {
      books.write("before");
      writeLocked("a");
      status.setRollbackOnly();
    });

    assertThat(books.entries()).isEmpty();
  }

  @Test
  void lateClaim_insideAnotherFencedMethod_keepsCheckingTheOuterToken() {
    assertStale(() ->
        books.locked(() ->
            afterARead(status -> {
              writeLocked("a");
              books.overtake();
            })));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void lateClaim_ofAnOlderHolder_isRefused() {
    assertStale(() ->
        afterARead(status ->
            books.inTransaction(() -> {
              books.overtake();
              books.write("older");
            })));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void lateClaim_refusesTheOlderHolder(@Autowired LockClient locks) {
    Runnable newer = () -> afterARead(status -> books.inTransaction(books::entries));

    assertStale(() ->
        books.inTransaction(() -> {
          books.write("older");
          locks.admin().forceRelease("books");
          CompletableFuture.runAsync(newer).join();
        }));

    assertThat(books.entries()).isEmpty();
  }

  @Test
  void lateClaim_atRepeatableRead_isNotNeededByAMethodThatLeavesTheTransactionAlone(
      CapturedOutput output) {
    afterARead(
        at(TransactionDefinition.ISOLATION_REPEATABLE_READ),
        status -> {
          books.inAccounts(List.of("a"), () -> books.inNewTransaction(() -> books.write("inner")));
          books.inAccounts(List.of("b"), () -> {});
        });

    assertThat(books.entries()).containsExactly("inner");
    assertThat(output)
        .contains("Books.inAccounts is fenced, but joins")
        .containsOnlyOnce("snapshot-before-lock");
  }

  @Test
  void lateClaim_atRepeatableRead_thatWasRefusedOnce_isRefusedBeforeTheMethodRuns() {
    assertThatThrownBy(() ->
            afterARead(
                at(TransactionDefinition.ISOLATION_REPEATABLE_READ),
                status -> {
                  books.inTransaction(() -> {});
                  books.write("flushed");
                }))
        .hasMessageContaining("a snapshot from before the lock");

    afterARead(
        at(TransactionDefinition.ISOLATION_REPEATABLE_READ),
        status -> {
          assertThatThrownBy(() -> books.inTransaction(() -> fail("has run")))
              .isInstanceOf(IllegalStateException.class)
              .hasMessageContainingAll("'books'", "outermost transactional method")
              .hasMessageNotContainingAny("REQUIRES_NEW", "READ COMMITTED");
          books.write("caller");
        });

    assertThat(books.entries()).containsExactly("caller");
  }

  @Test
  void lateClaim_atRepeatableRead_ofAMethodThatIsNotTransactional_isRefusedAtItsStatement() {
    assertThatThrownBy(() ->
            afterARead(
                at(TransactionDefinition.ISOLATION_REPEATABLE_READ),
                status -> books.locked(books::entries)))
        .hasMessageContaining("a snapshot from before the lock");
  }

  @Test
  void lateClaim_inAReadOnlyTransaction_letsItRead() {
    books.write("earlier");
    TransactionTemplate reading = at(TransactionDefinition.ISOLATION_READ_COMMITTED);
    reading.setReadOnly(true);

    afterARead(
        reading,
        status ->
            books.inTransaction(() -> assertThat(books.entries()).containsExactly("earlier")));
  }

  @Test
  void lateClaim_undoneBetweenCalls_letsTheOtherItemsCommit() {
    afterARead(status -> {
      writeLocked("a");
      Object savepoint = status.createSavepoint();
      writeLocked("b");
      writeLocked("c");
      status.rollbackToSavepoint(savepoint);
      writeLocked("c");
    });

    assertThat(books.entries()).containsExactly("a", "c");
  }

  @Test
  void lateClaim_undoneBySqlText_letsTheOtherItemsCommit() {
    afterARead(status -> {
      jdbc.execute("SAVEPOINT item");
      writeLocked("a");
      jdbc.execute("ROLLBACK TO SAVEPOINT item");
      writeLocked("b");
    });

    assertThat(books.entries()).containsExactly("b");
  }

  @Test
  void lateClaim_undoneWhileItsMethodRuns_commitsNothing() {
    assertThatThrownBy(() ->
            afterARead(status -> {
              Object savepoint = status.createSavepoint();
              books.inTransaction(() -> {
                books.entries();
                assertThatThrownBy(() -> status.rollbackToSavepoint(savepoint))
                    .hasStackTraceContaining("a rollback has undone the claim");
                books.write("outdated");
              });
            }))
        .hasStackTraceContaining("fencing token could not be confirmed");

    assertThat(books.entries()).isEmpty();
  }

  @Test
  void lateClaim_outlastsASavepointOfItsMethod() {
    afterARead(status ->
        books.inTransaction(() -> {
          Object savepoint = status.createSavepoint();
          books.write("undone");
          status.rollbackToSavepoint(savepoint);
          books.write("kept");
        }));

    assertThat(books.entries()).containsExactly("kept");
  }

  @Test
  void failedComparison_withinANestedTransaction_isNotHiddenByItsSavepoint() {
    TransactionTemplate nested = new TransactionTemplate(ledgerTransactions);
    nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
    Consumer<TransactionStatus> undoClaim =
        status -> {
          Object beforeLock = status.createSavepoint();
          books.locked(() -> {
            books.write("undone");
            status.rollbackToSavepoint(beforeLock);
          });
        };

    assertThatThrownBy(() -> afterARead(status -> nested.executeWithoutResult(undoClaim)))
        .hasStackTraceContaining("a rollback has undone the claim");

    assertThat(books.entries()).isEmpty();
  }

  private void afterALateClaim(Runnable work) {
    afterARead(status ->
        books.inTransaction(() -> {
          books.write("outer");
          work.run();
        }));
  }

  @Test
  void lateClaim_failsAWriteOfAnInnerTransactionWithThatCause() {
    assertThatThrownBy(
            () -> afterALateClaim(() -> books.inNewTransaction(() -> books.write("inner"))))
        .hasMessageContaining("'books' cannot write in a second transaction");
  }

  @Test
  void lateClaim_letsAnInnerTransactionRead() {
    afterALateClaim(() -> books.inNewTransaction(() -> assertThat(books.entries()).isEmpty()));

    assertThat(books.entries()).containsExactly("outer");
  }

  @Test
  void lateClaim_leavesAnotherDatabaseItsOwnClaim(
      @Autowired @Qualifier("archive") DataSource archive) {
    afterALateClaim(() ->
        assertThat(
                new JdbcTemplate(archive)
                    .queryForList("SELECT token FROM holdfast_fence", Long.class))
            .contains(FencingToken.current().value()));
  }

  @Test
  void lateClaim_ofAMethodThatHasReturned_letsAnInnerTransactionWrite() {
    afterARead(status -> {
      writeLocked("a");
      books.inOwnTransaction("b", () -> books.write("b"));
    });

    assertThat(books.entries()).containsExactly("a", "b");
  }

  @Test
  void lateClaim_thatAnInnerTransactionHasCommitted_locksNoRow() {
    afterARead(status ->
        books.inTransaction(() -> {
          books.inNewTransaction(() -> books.write("first"));
          books.write("outer");
          books.inNewTransaction(() -> books.write("second"));
        }));

    assertThat(books.entries()).containsExactly("first", "outer", "second");
  }

  /** Runs the work in a transaction that Spring does not manage, and commits. */
  private void unmanaged(Consumer<JdbcTemplate> work) {
    try (Connection connection = ledger.getConnection()) {
      connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
      connection.setAutoCommit(false);
      work.accept(new JdbcTemplate(new SingleConnectionDataSource(connection, true)));
      connection.commit();
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void lateClaim_ofTheNextLeaseOfALock_replacesTheEarlierOne() {
    unmanaged(own -> {
      for (String entry : List.of("a", "b", "c")) {
        books.locked(() -> own.update("INSERT INTO entry VALUES (?)", entry));
      }
    });

    assertThat(books.entries()).containsExactly("a", "b", "c");
  }

  @Test
  void lateClaim_ofTheNextLeaseOfALock_doesNotHideAHolderInBetween() {
    assertStale(() ->
        unmanaged(own -> {
          books.locked(() -> own.update("INSERT INTO entry VALUES ('a')"));
          books.overtake();
          books.locked(() -> own.update("INSERT INTO entry VALUES ('b')"));
        }));

    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void lateClaim_thatItsMethodRollsBack_isReportedAndMadeAgain(CapturedOutput output) {
    ConnectionCallback<Boolean> rollback =
        connection -> {
          connection.rollback();
          return true;
        };

    unmanaged(own -> {
      own.queryForList("SELECT * FROM entry");
      books.locked(() -> {
        own.update("INSERT INTO entry VALUES ('undone')");
        own.execute(rollback);
        own.update("INSERT INTO entry VALUES ('again')");
        books.write("beside");
      });
    });

    assertThat(books.entries()).containsExactly("again", "beside");
    assertThat(output).contains("Books.locked is fenced, but rolls back a transaction that began");
  }
}
