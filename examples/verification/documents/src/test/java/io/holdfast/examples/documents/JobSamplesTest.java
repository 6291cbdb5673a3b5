package io.holdfast.examples.documents;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/** Runs the samples of docs/jobs.md and the recipe for schedules from a database. */
@Tag("ci")
class JobSamplesTest {

  private final InMemoryRedis redis = InMemoryRedis.start();
  private final EmbeddedDatabase database =
      new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .build();
  private final JdbcClient jdbc = JdbcClient.create(database);
  private final List<AnnotationConfigApplicationContext> instances = new ArrayList<>();
  private final Reports reports = new Reports();
  private final Logger log = LoggerFactory.getLogger(JobSamplesTest.class);

  private volatile Instant time = Instant.parse("2026-06-01T12:00:00Z");
  private final Clock clock = ((InstantSource) () -> time).withZone(ZoneOffset.UTC);

  static final class Reports {
    final List<Long> sent = new CopyOnWriteArrayList<>();

    void send() {
      send(0);
    }

    void create(Instant time) {
      send(time.getEpochSecond());
    }

    void send(long id) {
      LockAssert.assertHeld();
      sent.add(id);
    }
  }

  class Nightly {
    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(name = "nightly-report", maxHold = "2h")
    public void report() {
      reports.send();
    }
  }

  class Invoicing {
    private final Reports invoices = reports;

    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(name = "invoices", catchUp = "6h", repeatIfCutOff = true)
    public void createInvoices() {
      invoices.create(CurrentJob.scheduledTime().orElseGet(Instant::now));
    }
  }

  class FromTheDatabase {
    @Scheduled(fixedDelay = 10, timeUnit = SECONDS)
    @DistributedJob("due-reports")
    public void sendDueReports() {
      OffsetDateTime now = OffsetDateTime.now(clock);
      for (Report report : jdbc.sql("SELECT * FROM report").query(Report.class).list()) {
        try {
          ZonedDateTime last = report.lastRun().atZoneSameInstant(clock.getZone());
          ZonedDateTime due = CronExpression.parse(report.cron()).next(last);
          if (due != null && !due.toOffsetDateTime().isAfter(now)) {
            jdbc.sql("UPDATE report SET last_run = ? WHERE id = ?")
                .params(now, report.id())
                .update();
            reports.send(report.id());
          }
        } catch (RuntimeException e) {
          log.error("Report {} failed", report.id(), e);
        }
      }
    }

    record Report(long id, String cron, OffsetDateTime lastRun) {}
  }

  class Registered {
    @Scheduled(cron = "-")
    @DistributedJob("registered")
    public void report() {
      reports.send();
    }
  }

  record Registration(Registered reports) implements SchedulingConfigurer {
    @Override
    public void configureTasks(ScheduledTaskRegistrar tasks) {
      String cron = "* * * * * *";
      try {
        tasks.addCronTask(new ScheduledMethodRunnable(reports, "report"), cron);
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @EnableScheduling
  static class Scheduling {}

  @BeforeEach
  void createTable() {
    jdbc.sql("CREATE TABLE report (id BIGINT, cron VARCHAR(99), last_run TIMESTAMP WITH TIME ZONE)")
        .update();
  }

  @AfterEach
  void stop() {
    instances.forEach(AnnotationConfigApplicationContext::close);
    database.shutdown();
    redis.close();
  }

  private <T> T start(Class<T> type, Supplier<T> job, Class<?>... beans) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    instances.add(context);
    TestPropertyValues.of(
            "holdfast.lock.redis.uri=" + redis.uri(),
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m",
            "holdfast.lock.lease-time=1h",
            "holdfast.lock.wait-time=2m",
            "holdfast.lock.mistakes=fail")
        .applyTo(context);
    context.registerBean(type, job);
    context.register(
        Scheduling.class, LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class);
    Stream.of(beans).forEach(context::register);
    context.refresh();
    return context.getBean(type);
  }

  private void startTwoInstances() {
    start(FromTheDatabase.class, FromTheDatabase::new);
    start(FromTheDatabase.class, FromTheDatabase::new);
  }

  private void save(long id, String cron) {
    jdbc.sql("MERGE INTO report KEY (id) VALUES (?, ?, ?)")
        .params(id, cron, OffsetDateTime.now(clock))
        .update();
  }

  private void checkEverywhereAt(String timeOfDay) {
    time = Instant.parse("2026-06-01T" + timeOfDay + ":00Z");
    instances.forEach(instance -> instance.getBean(FromTheDatabase.class).sendDueReports());
  }

  @Test
  void nightlyJob_canBeCalledByATest() {
    start(Nightly.class, Nightly::new).report();

    assertThat(reports.sent).isNotEmpty();
  }

  @Test
  void jobThatCatchesUp_canBeCalledByATest() {
    start(Invoicing.class, Invoicing::new).createInvoices();

    assertThat(reports.sent).isNotEmpty();
  }

  @Test
  void job_thatCodeRegisters_runsUnderItsLock() {
    start(Registered.class, Registered::new, Registration.class);

    await().atMost(Duration.ofSeconds(90)).until(() -> !reports.sent.isEmpty());
  }

  @Test
  void schedule_thatIsAddedAndChangedAtRunTime_runsOnceAtEachOfItsTimes() {
    startTwoInstances();

    save(1, "0 0 * * * *");
    checkEverywhereAt("12:59");
    assertThat(reports.sent).isEmpty();
    checkEverywhereAt("13:00");
    assertThat(reports.sent).hasSize(1);

    save(1, "0 30 14 * * *");
    checkEverywhereAt("14:00");
    assertThat(reports.sent).hasSize(1);
    checkEverywhereAt("14:30");
    assertThat(reports.sent).hasSize(2);
  }

  @Test
  void timesThatPassedWithoutAnInstance_runOnce_alsoBesideAnInvalidRow() {
    save(1, "every hour");
    save(2, "0 0 * * * *");
    checkEverywhereAt("17:10");

    startTwoInstances();

    await().atMost(Duration.ofSeconds(90)).until(() -> !reports.sent.isEmpty());
    checkEverywhereAt("17:11");
    assertThat(reports.sent).containsExactly(2L);
  }
}
