package io.holdfast.examples.documents;

import static io.holdfast.examples.documents.TwoInstancesFixture.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.examples.documents.TwoInstancesFixture.Event;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockException;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.OnFailure;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.Serial;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Takes the advice of docs/jobs.md through the ways in which a lock can fail. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class JobSamplesIT {

  /** The sample reads the wall clock, and so does {@code catchUp}. */
  private final LocalDate yesterday = LocalDate.now(ZoneOffset.UTC).minusDays(1);

  private TwoInstancesFixture instances;

  /** Calls the application's one cron task only when a test says so, on the test's thread. */
  static class ManualScheduler extends ThreadPoolTaskScheduler {
    @Serial private static final long serialVersionUID = 1;

    private transient Consumer<Instant> call;

    @Override
    public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
      call =
          time -> {
            Clock justBefore = Clock.fixed(time.minusMillis(1), ZoneOffset.UTC);
            assertThat(trigger.nextExecution(new SimpleTriggerContext(justBefore))).isEqualTo(time);
            task.run();
          };
      return null;
    }
  }

  @EnableScheduling
  @EnableResilientMethods(proxyTargetClass = true)
  static class Application {}

  record Reports(Work work) {
    void send() {
      work.run();
    }

    void exportNewOrders(String shop) {
      work.run();
    }
  }

  record WorkingShop(Work work) implements Shop {
    @Override
    public void ship(String order, long fencingToken) {
      work.run();
    }
  }

  static class Nightly {
    @Autowired Reports reports;

    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(name = "nightly-report", maxHold = "2h")
    public void report() {
      reports.send();
    }
  }

  @Component("deployment")
  public static class Deployment {
    private volatile boolean isLive;

    public boolean isLive() {
      return isLive;
    }
  }

  static class NightlyIfLive {
    @Autowired Reports reports;

    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(
        name = "nightly-report",
        maxHold = "2h",
        catchUp = "6h",
        condition = "@deployment.live")
    public void report() {
      reports.send();
    }
  }

  static class Invoicing {
    @Autowired Invoices invoices;

    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(name = "invoices", maxHold = "2h", catchUp = "6h", repeatIfCutOff = true)
    public void createInvoices() {
      Instant time = CurrentJob.scheduledTime().orElseGet(Instant::now);
      invoices.create(LocalDate.ofInstant(time, ZoneOffset.UTC).minusDays(1));
    }
  }

  static class Invoices {
    @Autowired JdbcClient jdbc;
    @Autowired Work work;

    @Transactional
    public void create(LocalDate day) {
      jdbc.sql("INSERT INTO job_run VALUES ('invoices', ?)").param(day).update();
      insertInvoices(day);
    }

    void insertInvoices(LocalDate day) {
      work.run();
    }
  }

  static class InvoicingByTime {
    @Autowired JdbcClient jdbc;
    @Autowired Work work;

    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(name = "invoices")
    @Transactional
    public void createInvoices() {
      Instant time = CurrentJob.scheduledTime().orElseGet(Instant::now);
      jdbc.sql("INSERT INTO job_run VALUES (?, DATE '2020-01-01')").param("" + time).update();
      work.run();
    }
  }

  static class RetriedNightly {
    @Autowired Reports reports;

    @Retryable(excludes = {LockException.class, StaleFencingTokenException.class})
    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(name = "nightly-report", maxHold = "2h")
    @Transactional
    public void report() {
      reports.send();
    }
  }

  static class WithRetries {
    @Autowired Reports reports;

    @Retryable(excludes = {LockException.class, StaleFencingTokenException.class})
    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(name = "nightly-report", maxHold = "1s")
    public void report() {
      reports.send();
    }
  }

  static class WithAllRetries {
    @Autowired Reports reports;

    @Retryable(delay = 1)
    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(name = "nightly-report", maxHold = "1s")
    public void report() {
      reports.send();
    }
  }

  static class Recipes {
    @Autowired Reports shops;

    @DistributedLock(name = "export", key = "#{#shop}", waitTime = "0s", onFailure = OnFailure.SKIP)
    public void export(String shop) {
      shops.exportNewOrders(shop);
    }

    @DistributedLock(name = "ledger", waitTime = "1h")
    public void changeLedger() {
      shops.send();
    }
  }

  static class Registered {
    @Autowired Reports reports;

    @Scheduled(cron = "-")
    @DistributedJob("registered")
    public void report() {
      reports.send();
    }
  }

  record Registration(Registered reports) implements SchedulingConfigurer {
    @Override
    public void configureTasks(ScheduledTaskRegistrar tasks) {
      String cron = "0 0 3 * * *";
      try {
        tasks.addCronTask(new ScheduledMethodRunnable(reports, "report"), cron);
      } catch (NoSuchMethodException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @AfterEach
  void stop() {
    instances.close();
  }

  private void start(Class<?>... jobs) {
    start(List.of(), jobs);
  }

  private void start(List<String> properties, Class<?>... jobs) {
    Stream<Class<?>> common = Stream.of(Application.class, ManualScheduler.class, Reports.class);
    instances =
        new TwoInstancesFixture(
            properties, Stream.concat(common, Stream.of(jobs)).toArray(Class<?>[]::new));
    instances.jdbc().sql(Document.named("docs/jobs.md").code("sql").get(0)).update();
    instances.redis().advance(Duration.ofHours(3)); // The latest 03:00 is now that of today.
  }

  /** Makes Spring's call at 03:00 after that day. */
  private static void nightAfter(LocalDate day, ApplicationContext instance) {
    Instant time = day.plusDays(1).atTime(3, 0).toInstant(ZoneOffset.UTC);
    instance.getBean(ManualScheduler.class).call.accept(time);
  }

  private void lastNight(ApplicationContext instance) {
    nightAfter(yesterday, instance);
  }

  /** Waits until the run on this thread has lost its lease. */
  private static void awaitLoss() {
    patiently()
        .pollInSameThread()
        .until(() -> catchThrowable(LockAssert::assertHeld) instanceof LeaseLostException);
  }

  private LocalDate billedDay() {
    return instances.jdbc().sql("SELECT for_day FROM job_run").query(LocalDate.class).single();
  }

  /** Each event needs new instances, because a busy or failed job plans further calls. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "BUSY           | none                  | 1 | 1",
        "LOSS_NOTICED   | none                  | 2 | 2",
        "LOSS_UNNOTICED | none                  | 2 | 2",
        "THROWS         | IllegalStateException | 1 | 1",
        "REPEATED       | none                  | 1 | 1",
        "STOP           | none                  | 1 | 1",
        "CRASH          | none                  | 1 | 1"
      })
  void nightlyJob_runsOnceUnlessRedisLosesItsData(String outcome) {
    start(Nightly.class);

    instances.assertOutcome(this::lastNight, outcome);
  }

  @ParameterizedTest
  @ValueSource(strings = {"STOP | none | 1 | 1", "CRASH | none | 1 | 1"})
  void nightlyJob_inARolloutFromShedLock_runsOnceIfItsInstanceEnds(String outcome) {
    start(MigratedCodeIT.OldProvider.class, ShedLockCode.During.class, WorkingShop.class);
    // That sample names no time zone.
    Instant time = yesterday.atTime(3, 0).atZone(ZoneId.systemDefault()).toInstant();

    instances.assertOutcome(
        instance -> instance.getBean(ManualScheduler.class).call.accept(time), outcome);
  }

  @Test
  void nightlyJob_withACondition_runsOnTheLiveInstanceAlthoughTheStandbyComesFirst() {
    start(NightlyIfLive.class, Deployment.class);
    instances.second().getBean(Deployment.class).isLive = true;

    lastNight(instances.first());
    assertThat(instances.runs()).isZero();
    lastNight(instances.second());

    assertThat(instances.runs()).isOne();
  }

  @Test
  void nightlyJob_whileRedisIsDown_runsWhenRedisIsBack() {
    start(Nightly.class);
    instances.redis().close();

    nightAfter(yesterday.minusDays(1), instances.first()); // A restart resets Redis's clock.
    assertThat(instances.runs()).isZero();
    instances.redis().restart();

    patiently().until(() -> instances.commits() == 1);
  }

  @Test
  void nightlyJob_calledByHand_runsAgain() {
    start(Nightly.class);

    lastNight(instances.first());
    instances.second().getBean(Nightly.class).report();

    assertThat(instances.commits()).isEqualTo(2);
  }

  @Test
  void invoices_afterRedisHasLostTheRecord_areNotCreatedAgain() {
    start(Invoicing.class, Invoices.class);
    lastNight(instances.first());
    instances.redis().reset();

    assertThatThrownBy(() -> lastNight(instances.second()))
        .isInstanceOf(DuplicateKeyException.class);

    assertThat(instances.commits()).isOne();
    assertThat(billedDay()).isEqualTo(yesterday);
  }

  @Test
  void invoices_ofARunThatLosesItsLease_areCommittedOnce() {
    start(Invoicing.class, Invoices.class);
    CompletableFuture<Void> lost = new CompletableFuture<>();
    CompletableFuture<Void> other = lost.thenRunAsync(() -> lastNight(instances.second()));
    instances.duringNextWork(() -> {
      instances.redis().reset();
      awaitLoss();
      lost.complete(null);
    });

    assertThatThrownBy(() -> lastNight(instances.first())).isInstanceOf(LeaseLostException.class);

    other.join();
    assertThat(instances.commits()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"STOP, 1", "CRASH, 2"})
  void invoices_ofAnInstanceThatEnds_areCreatedOnce(Event event, int runs) {
    start(Invoicing.class, Invoices.class);
    // Moves Redis's clock to the next night's 03:00, so that the crash is within catchUp.
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    Instant midnight = today.plusDays(1).atStartOfDay().toInstant(ZoneOffset.UTC);
    instances.redis().advance(Duration.between(Instant.now(), midnight).plusMinutes(1));

    instances.play(event, instance -> nightAfter(today, instance));

    patiently().until(() -> instances.commits() == 1);
    assertThat(instances.runs()).isEqualTo(runs);
    assertThat(billedDay()).isEqualTo(today);
  }

  @Test
  void invoices_afterAFailedRun_canBeCreatedByHandOnce() {
    start(Invoicing.class, Invoices.class);
    instances.assertOutcomes(
        this::lastNight,
        """
        event  | exception             | runs | commits
        THROWS | IllegalStateException | 1    | 0
        """);
    Invoices invoices = instances.second().getBean(Invoices.class);

    invoices.create(yesterday);

    assertThatThrownBy(() -> invoices.create(yesterday)).isInstanceOf(DuplicateKeyException.class);
    assertThat(instances.commits()).isOne();
  }

  @Test
  void runByHandAndScheduledRun_withTheDayAsKey_billOnce() {
    start(Invoicing.class, Invoices.class);

    instances.first().getBean(Invoicing.class).createInvoices();

    assertThatThrownBy(() -> nightAfter(billedDay(), instances.second()))
        .isInstanceOf(DuplicateKeyException.class);
    assertThat(instances.commits()).isOne();
  }

  @Test
  void runByHandAndScheduledRun_withTheTimeAsKey_billTwice() {
    start(InvoicingByTime.class);

    instances.first().getBean(InvoicingByTime.class).createInvoices();
    lastNight(instances.second());

    assertThat(instances.commits()).isEqualTo(2);
  }

  @Test
  void retries_repeatARunThatHasFailed() {
    start(RetriedNightly.class);

    instances.assertOutcomes(
        this::lastNight,
        """
        event  | exception | runs | commits
        THROWS | none      | 2    | 1
        """);
  }

  @Test
  void runThatOutlastsMaxHold_byDefault_isNotRetried() {
    start(WithAllRetries.class);
    instances.duringNextWork(JobSamplesIT::awaitLoss);

    lastNight(instances.first());

    assertThat(instances.commits()).isOne();
  }

  @Test
  void runThatFailsOnLoss_withTheExclusions_completesOnce() {
    start(List.of("holdfast.lock.fail-on-loss=true"), WithRetries.class);
    instances.duringNextWork(JobSamplesIT::awaitLoss);

    assertThatThrownBy(() -> lastNight(instances.first())).isInstanceOf(LeaseLostException.class);

    assertThat(instances.commits()).isOne();
  }

  @Test
  void runThatFailsOnLoss_withoutTheExclusions_completesAgain() {
    start(List.of("holdfast.lock.fail-on-loss=true"), WithAllRetries.class);
    instances.duringNextWork(JobSamplesIT::awaitLoss);

    lastNight(instances.first());

    // If the retry overtakes the release of the lost lease, a follow-up call repeats the run.
    patiently().untilAsserted(() -> assertThat(instances.commits()).isGreaterThan(1));
  }

  @Test
  void export_skipsOnlyAShopInProgress() {
    start(Recipes.class);

    instances.assertOutcomes(
        instance -> instance.getBean(Recipes.class).export("berlin"),
        """
        event        | exception                | runs | commits
        BUSY         | none                     | 1    | 1
        REDIS_DOWN   | LockUnavailableException | 0    | 0
        LOSS_NOTICED | none                     | 2    | 2
        REPEATED     | none                     | 2    | 2
        STOP         | none                     | 1    | 1
        CRASH        | none                     | 2    | 2
        """);
  }

  @Test
  void sharedLock_withALongWaitTime_runsOneCallAfterTheOther() {
    start(Recipes.class);
    ApplicationContext second = instances.second();
    CompletableFuture<Void> firstIsWorking = new CompletableFuture<>();
    CompletableFuture<Void> other =
        firstIsWorking.thenRunAsync(second.getBean(Recipes.class)::changeLedger);
    instances.duringNextWork(() -> {
      firstIsWorking.complete(null);
      patiently().until(() -> hasAWaiter(second));
      assertThat(instances.runs()).isOne();
    });

    instances.first().getBean(Recipes.class).changeLedger();
    other.join();

    assertThat(instances.commits()).isEqualTo(2);
  }

  private static boolean hasAWaiter(ApplicationContext instance) {
    return instance.getBean(MeterRegistry.class).find("holdfast.lock.contended").counters().stream()
        .anyMatch(counter -> counter.count() > 0);
  }

  @Test
  void job_thatCodeRegisters_runsOnOneInstance() {
    start(Registered.class, Registration.class);

    instances.assertOutcomes(
        this::lastNight,
        """
        event    | exception | runs | commits
        REPEATED | none      | 1    | 1
        """);
  }
}
