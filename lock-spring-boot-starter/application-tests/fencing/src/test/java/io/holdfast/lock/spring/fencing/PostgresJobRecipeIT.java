package io.holdfast.lock.spring.fencing;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.fencing.PostgresCluster;
import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.internal.job.DistributedJobs;
import io.holdfast.lock.spring.internal.job.JobReport;
import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Runs the unique key of docs/jobs.md, while Redis restarts from an older snapshot. */
@DisplayName("[postgresql]")
@EnabledIf(value = "isAvailable", disabledReason = "PostgreSQL or redis-server is not installed")
@Tag("ci")
class PostgresJobRecipeIT {

  private static PostgresCluster server;

  private final RealRedis redis = RealRedis.start();
  private final DataSource database = new DriverManagerDataSource(server.url());
  private final JdbcClient jdbc = JdbcClient.create(database);
  private final List<Throwable> errors = new CopyOnWriteArrayList<>();

  /** The latest time of the daily job. The next time is half a day away. */
  private final Instant scheduled = Instant.now().truncatedTo(HOURS).minus(12, HOURS);

  class Invoices {
    @Transactional
    public void create(LocalDate day) {
      jdbc.sql("INSERT INTO job_run VALUES ('invoices', ?)").param(day).update();
      insertInvoices(day);
    }
  }

  class UnguardedInvoices extends Invoices {
    @Override
    public void create(LocalDate day) {
      insertInvoices(day);
    }
  }

  static class Invoicing {
    private final Invoices invoices;

    Invoicing(Invoices invoices) {
      this.invoices = invoices;
    }

    @Scheduled(cron = "0 0 ${hour} * * *", zone = "UTC")
    @DistributedJob(name = "invoices", catchUp = "${catch-up}")
    public void createInvoices() {
      invoices.create(dayOf(CurrentJob.scheduledTime().orElseThrow()));
    }
  }

  @EnableScheduling
  @EnableTransactionManagement
  static class Application {}

  static boolean isAvailable() {
    return PostgresCluster.isAvailable() && RealRedis.isAvailable();
  }

  @BeforeAll
  static void startDatabase() {
    server = PostgresCluster.start();
  }

  @AfterAll
  static void stopDatabase() {
    server.close();
  }

  @BeforeEach
  void createTables() {
    jdbc.sql(
            """
            DROP TABLE IF EXISTS job_run, invoice;
            CREATE TABLE job_run (job VARCHAR(200), for_day DATE, PRIMARY KEY (job, for_day));
            CREATE TABLE invoice (for_day DATE);
            """)
        .update();
  }

  @AfterEach
  void stopRedis() {
    redis.close();
  }

  @Test
  void repeatedRun_withTheUniqueKey_commitsNothing() {
    assertThat(commitsAroundARestore(new Invoices())).isOne();
    assertThat(errors).singleElement().isInstanceOf(DuplicateKeyException.class);
  }

  @Test
  void repeatedRun_withoutTheUniqueKey_commitsAgain() {
    assertThat(commitsAroundARestore(new UnguardedInvoices())).isEqualTo(2);
  }

  private static LocalDate dayOf(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC);
  }

  private void insertInvoices(LocalDate day) {
    jdbc.sql("INSERT INTO invoice VALUES (?)").param(day).update();
  }

  private int commitsAroundARestore(Invoices invoices) {
    runOnce("yesterday", invoices, justBefore(scheduled.minus(1, DAYS)), /* catchUp= */ "");
    try (RespClient client = redis.client()) {
      assertThat(client.command("SAVE")).contains("OK");
    }
    runOnce("punctual", invoices, justBefore(scheduled), /* catchUp= */ "");
    redis.restart();
    runOnce("late", invoices, Clock.systemUTC(), /* catchUp= */ "20h");
    return jdbc.sql("SELECT count(*) FROM invoice WHERE for_day = ?")
        .param(dayOf(scheduled))
        .query(Integer.class)
        .single();
  }

  private static Clock justBefore(Instant time) {
    return Clock.fixed(time.minusMillis(1), ZoneOffset.UTC);
  }

  /** Starts an instance, and stops it after its first run. */
  private void runOnce(String owner, Invoices invoices, Clock clock, String catchUp) {
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.setClock(clock);
    scheduler.setErrorHandler(errors::add);
    try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
      TestPropertyValues.of(
              "hour=" + scheduled.atOffset(ZoneOffset.UTC).getHour(),
              "catch-up=" + catchUp,
              "holdfast.lock.key-prefix=holdfast",
              "holdfast.lock.owner=" + owner,
              "holdfast.lock.redis.uri=" + redis.uri(),
              "holdfast.lock.redis.request-timeout=30s",
              "holdfast.lock.redis.connect-timeout=2m",
              "holdfast.lock.mistakes=fail")
          .applyTo(context);
      context.registerBean(ThreadPoolTaskScheduler.class, () -> scheduler);
      context.registerBean(
          JdbcTransactionManager.class, () -> new JdbcTransactionManager(database));
      context.registerBean(Invoices.class, () -> invoices);
      context.register(
          Application.class,
          Invoicing.class,
          LockAutoConfiguration.class,
          LockAnnotationAutoConfiguration.class);
      context.refresh();
      await()
          .atMost(Duration.ofSeconds(90))
          .until(() -> {
            JobReport.Run last = context.getBean(DistributedJobs.class).reports().get(0).lastRun();
            return last != null
                && last.instance().contains(owner)
                && last.result() != Result.RUNNING
                && scheduler.getActiveCount() == 0;
          });
    }
  }
}
