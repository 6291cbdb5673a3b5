package io.holdfast.lock.spring.fencing.libraries;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.fencing.FencingAutoConfiguration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** The fenced methods of an application with one account, which begins with 100. */
public class Bank {

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement
  static class Transactions {}

  private final JdbcTemplate jdbc;
  private final LockClient locks;
  private final ObjectProvider<Bank> self;

  Bank(DataSource database, LockClient locks, ObjectProvider<Bank> self) {
    this.jdbc = new JdbcTemplate(database);
    this.locks = locks;
    this.self = self;
    jdbc.execute("DROP TABLE IF EXISTS account");
    jdbc.execute("CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT)");
    jdbc.update("INSERT INTO account (id, balance) VALUES (1, 100)");
  }

  /** Returns an application with this bean, which still needs a data source. */
  static ApplicationContextRunner application() {
    // The class path has the logging configuration of lock-api's tests, which shows errors only.
    LoggingSystem.get(Bank.class.getClassLoader())
        .setLogLevel("io.holdfast.lock.spring", LogLevel.WARN);
    return new ApplicationContextRunner()
        .withPropertyValues(
            "holdfast.lock.embedded=true",
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m",
            "holdfast.lock.wait-time=1m",
            "holdfast.lock.fencing.initialize-schema=always")
        .withConfiguration(
            AutoConfigurations.of(
                LockAutoConfiguration.class,
                LockAnnotationAutoConfiguration.class,
                FencingAutoConfiguration.class))
        .withUserConfiguration(Transactions.class)
        .withBean(Bank.class);
  }

  /** Runs the work under the lock, without a transaction. */
  @DistributedLock(name = "account", fenced = true)
  public void locked(Runnable work) {
    work.run();
  }

  /** Runs the work under the lock, in the caller's transaction if there is one. */
  @Transactional
  @DistributedLock(name = "account", fenced = true)
  public void inTransaction(Runnable work) {
    work.run();
  }

  /** Runs the work under the lock of an item, in a transaction of its own. */
  @Transactional(propagation = Propagation.REQUIRES_NEW)
  @DistributedLock(name = "item", key = "#{#item}", fenced = true)
  public void inOwnTransaction(int item, Runnable work) {
    work.run();
  }

  /** Runs the work under the locks of all items, without a transaction. */
  @DistributedLock(name = "item", key = "#{#items}", fenced = true)
  public void withItems(List<Integer> items, Runnable work) {
    work.run();
  }

  /** Takes the lock away from its holder, and starts the work as the next one. */
  CompletableFuture<?> startNewer(Runnable work) {
    locks.admin().forceRelease("account");
    return CompletableFuture.runAsync(() -> self.getObject().locked(work));
  }

  /** Takes the lock away from its holder, and adds 1 as the next one. */
  void overtake() {
    startNewer(() -> write(read() + 1)).join();
  }

  long read() {
    return jdbc.queryForObject("SELECT balance FROM account WHERE id = 1", Long.class);
  }

  void write(long balance) {
    jdbc.update("UPDATE account SET balance = ? WHERE id = 1", balance);
  }

  /** Adds 10, but is overtaken between its read and its write. */
  void addTooLate() {
    long seen = read();
    overtake();
    write(seen + 10);
  }
}
