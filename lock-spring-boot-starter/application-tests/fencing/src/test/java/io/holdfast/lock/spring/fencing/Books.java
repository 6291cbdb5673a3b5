package io.holdfast.lock.spring.fencing;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/**
 * Books that are written under a fenced lock. Only fencing protects them, so that the tests see
 * what happens to a holder that does not know of its loss.
 */
public class Books {

  private final JdbcTemplate jdbc;
  private final LockClient locks;
  private final ObjectProvider<Books> self;

  Books(JdbcTemplate jdbc, LockClient locks, ObjectProvider<Books> self) {
    this.jdbc = jdbc;
    this.locks = locks;
    this.self = self;
    jdbc.execute("CREATE TABLE IF NOT EXISTS entry (text VARCHAR(20) PRIMARY KEY)");
  }

  /** Runs the work under the lock, in a transaction. */
  @Transactional
  @DistributedLock(name = "books", fenced = true, failOnLoss = false, allowInTransaction = true)
  public void inTransaction(Runnable work) {
    work.run();
  }

  /** Runs the work under the lock, without a transaction. */
  @DistributedLock(name = "books", fenced = true, failOnLoss = false, allowInTransaction = true)
  public void locked(Runnable work) {
    work.run();
  }

  /** Runs the work under the locks of several accounts, in a transaction. */
  @Transactional
  @DistributedLock(
      name = "account",
      key = "#{#accounts}",
      fenced = true,
      failOnLoss = false,
      allowInTransaction = true)
  public void inAccounts(List<String> accounts, Runnable work) {
    work.run();
  }

  /** Runs the work under the lock of an account, in a transaction of its own. */
  @Transactional(propagation = Propagation.REQUIRES_NEW)
  @DistributedLock(
      name = "account",
      key = "#{#account}",
      fenced = true,
      failOnLoss = false,
      allowInTransaction = true)
  public void inOwnTransaction(String account, Runnable work) {
    work.run();
  }

  /** Runs the work in a transaction of its own, without a lock. */
  @Transactional(propagation = Propagation.REQUIRES_NEW)
  public void inNewTransaction(Runnable work) {
    work.run();
  }

  /** Takes the lock away from its holder, and writes as the next one. */
  void overtake() {
    overtake(() -> self.getObject().inTransaction(() -> write("newer")));
  }

  /** Takes the lock away from its holder, and runs the work as the next one. */
  void overtake(Runnable work) {
    startNewer(work).join();
  }

  /** Takes the lock away from its holder, and starts the work as the next one. */
  CompletableFuture<?> startNewer(Runnable work) {
    locks.admin().forceRelease("books");
    return CompletableFuture.runAsync(() -> self.getObject().locked(work));
  }

  void write(String entry) {
    jdbc.update("INSERT INTO entry VALUES (?)", entry);
  }

  List<String> entries() {
    return jdbc.queryForList("SELECT text FROM entry ORDER BY text", String.class);
  }

  void clear() {
    jdbc.update("DELETE FROM entry");
    jdbc.update("DELETE FROM holdfast_fence");
  }
}
