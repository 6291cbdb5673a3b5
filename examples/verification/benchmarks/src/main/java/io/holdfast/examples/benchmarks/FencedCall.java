package io.holdfast.examples.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.examples.launch.Postgres;
import io.holdfast.lock.spring.DistributedLock;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * What fencing adds to a locked call that reads a row and updates it. PostgreSQL keeps its default
 * of syncing each commit to disk, because the claim is one more commit.
 */
final class FencedCall implements Case {

  private static final String FENCED = "fenced";
  private static final String UNFENCED = "not fenced";

  /** A service with one database. */
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableTransactionManagement
  @Import({Account.class, Locked.class})
  static class Application {

    @Bean
    DataSource dataSource(@Value("${spring.datasource.url}") String url) {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(url);
      return pool;
    }

    @Bean
    PlatformTransactionManager transactionManager(DataSource dataSource) {
      return new JdbcTransactionManager(dataSource);
    }
  }

  /** One row in the database. */
  static class Account {

    // With a parameter, JdbcTemplate prepares a statement, as the call in code does.
    static final String READ = "SELECT balance FROM account WHERE id = ?";
    static final String UPDATE = "UPDATE account SET balance = balance + 1 WHERE id = ?";

    private final JdbcTemplate jdbc;

    Account(DataSource dataSource) {
      jdbc = new JdbcTemplate(dataSource);
      jdbc.execute("CREATE TABLE account (id INT PRIMARY KEY, balance INT)");
      jdbc.execute("INSERT INTO account VALUES (1, 0)");
    }

    @Transactional(readOnly = true)
    public void read() {
      jdbc.queryForList(READ, 1);
    }

    @Transactional
    public void update() {
      jdbc.update(UPDATE, 1);
    }

    @Transactional
    public void readAndUpdate() {
      read();
      update();
    }
  }

  /** Runs the same work with and without fencing. */
  static class Locked {

    @DistributedLock(name = "account", fenced = true)
    public void fenced(Runnable work) {
      work.run();
    }

    @DistributedLock(name = "order", key = "#{#p0}", fenced = true)
    public void fencedAll(List<Integer> ids, Runnable work) {
      work.run();
    }

    @DistributedLock("balance") // With the same name, the starter would report a mistake.
    public void unfenced(Runnable work) {
      work.run();
    }
  }

  @Override
  public String title() {
    return "a fenced call on PostgreSQL";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    try (Postgres database = Postgres.start();
        ConfigurableApplicationContext application = start(database, lab.real())) {
      Locked locked = application.getBean(Locked.class);
      Account account = application.getBean(Account.class);
      Runnable separately =
          () -> {
            account.read();
            account.update();
          };
      measure("one transaction", locked, account::readAndUpdate, lab.effort(), report);
      measure("two transactions", locked, separately, lab.effort(), report);
    }
  }

  static ConfigurableApplicationContext start(Postgres database, ServerProcess redis) {
    return SpringApplication.run(
        Application.class,
        "--spring.datasource.url=" + database.url(),
        "--holdfast.lock.redis.uri=" + redis.uri(),
        "--holdfast.lock.fencing.initialize-schema=always");
  }

  private static void measure(
      String transactions, Locked locked, Runnable work, Effort effort, Report report)
      throws Exception {
    Runnable fenced = () -> locked.fenced(work);
    Runnable unfenced = () -> locked.unfenced(work);
    medianMicros(effort.warmUp, fenced);
    medianMicros(effort.warmUp, unfenced);
    Series time = new Series("a locked read and update in " + transactions + ": p50", "us");
    Rounds.interleave(
        effort.rounds,
        List.of(UNFENCED, FENCED),
        name ->
            time.add(name, medianMicros(effort.slice, name.equals(FENCED) ? fenced : unfenced)));
    report.add(time);
    report.add(
        Row.measured(
            time.title() + ", fenced against not fenced",
            Report.times(time.ratio(FENCED, UNFENCED)),
            Report.medians(time)));
  }

  private static double medianMicros(Duration time, Runnable call) throws Exception {
    return Median.micros(
        time,
        () -> {
          long start = System.nanoTime();
          call.run();
          return System.nanoTime() - start;
        });
  }
}
