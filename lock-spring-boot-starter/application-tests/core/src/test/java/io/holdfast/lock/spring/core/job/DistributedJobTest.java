package io.holdfast.lock.spring.core.job;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.coroutines.SuspendingJob;
import io.holdfast.lock.spring.internal.fencing.FencedCalls;
import io.holdfast.lock.spring.internal.job.JobReport;
import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.lock.spring.internal.job.JobReport.Skip;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Snapshot;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.Serial;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Role;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Jobs of several instances, whose schedulers and server run in virtual time. */
class DistributedJobTest extends VirtualJobs {

  static class OtherRate extends Rate {
    OtherRate(Supplier<CompletableFuture<?>> work) {
      super(work);
    }
  }

  static class Several extends Base {
    Several(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Scheduled(cron = "0 0 * * * *")
    @Scheduled(cron = "0 0/30 * * * *")
    @Scheduled(cron = "-")
    @Scheduled(fixedRateString = "PT2H")
    @DistributedJob
    public void run() {
      work.get().join();
    }
  }

  static class OfFlux extends Base {
    OfFlux(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Scheduled(cron = "0 0 * * * *")
    @DistributedJob("job")
    public Flux<String> run() {
      return Mono.fromFuture(() -> work.get().thenApply(done -> "done")).flux();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Cron.class, Rate.class, Delay.class})
  void threeInstances_runTenTimesInTenPeriods(Class<?> job) {
    for (int skewMinutes : new int[] {0, -15, 15}) {
      start(List.of(job), Duration.ofMinutes(skewMinutes));
      time.advance(Duration.ofMinutes(7));
    }

    time.advance(Duration.ofHours(10).minusMinutes(26));

    assertThat(work.runs).hasSize(10);
    assertThat(time.errors()).isEmpty();
  }

  @Test
  @Tag("ci")
  void threadThatIsLateByMoreThanAPeriod_doesNotRepeatItsTime() {
    ConfigurableApplicationContext punctual = start(Cron.class);
    time.stall(start(Cron.class).getBean(TaskScheduler.class), Duration.ofMinutes(70));
    time.advance(HOUR);
    punctual.close();

    time.advance(Duration.ofMinutes(65));
    assertThat(work.runs).hasSize(1);

    time.advance(HOUR);
    assertThat(work.runs).hasSize(2);
  }

  @Test
  @Tag("ci")
  void instanceThatEndsInARun_leavesItCutOff_andAnotherGoesOnAfterTheLeaseTime() {
    ConfigurableApplicationContext ending =
        start(
            OfMono.class,
            "holdfast.lock.lease-time=90m",
            "holdfast.lock.shutdown.wait-for-holders=10ms");
    ConfigurableApplicationContext other =
        start(OfMono.class, "holdfast.lock.shutdown.wait-for-holders=10ms");
    work.body = CompletableFuture::new;
    time.advance(HOUR);
    List<Snapshot> inTheRun = servers.stream().map(InMemoryRedis::snapshot).toList();
    ending.close();
    // Undoes what a killed process could not have done.
    servers.forEach(redis -> redis.restore(inTheRun.get(servers.indexOf(redis))));

    time.advance(Duration.ofMinutes(95));
    assertThat(work.runs).hasSize(1);
    await().ignoreExceptions().until(() -> report(other).lastRun().result() == Result.CUT_OFF);

    time.advance(Duration.ofMinutes(20));
    assertThat(work.runs).hasSize(2);
  }

  /** Retries around the lock, as {@code @Retryable} does. */
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static class Retry extends NameMatchMethodPointcutAdvisor {
    @Serial private static final long serialVersionUID = 1;

    Retry() {
      setMappedName("run");
      setOrder(0);
      setAdvice(
          (MethodInterceptor)
              call -> {
                try {
                  return ((ProxyMethodInvocation) call).invocableClone().proceed();
                } catch (IllegalStateException e) {
                  return call.proceed();
                }
              });
    }
  }

  @Test
  void retryAroundTheLock_repeatsAFailedRun_andItsResultCounts() {
    ConfigurableApplicationContext instance =
        start(List.of(Cron.class, Retry.class), Duration.ZERO);
    work.once(() -> {
      throw new IllegalStateException("mail server is away");
    });

    time.advance(HOUR);

    assertThat(work.runs).hasSize(2);
    assertThat(report(instance).lastRun().result()).isEqualTo(Result.SUCCEEDED);
  }

  @Test
  void fencedRun_offersItsLeaseToTheDatabase() {
    start(
        List.of(Cron.class, LockFixture.NoDatabases.class),
        Duration.ZERO,
        "holdfast.lock.fenced=true");
    List<Lease> fenced = new ArrayList<>();
    work.once(() -> fenced.addAll(FencedCalls.leases()));

    time.advance(HOUR);

    assertThat(fenced).extracting(Lease::lockName).containsExactly("job");
  }

  @Test
  @Tag("ci")
  void clockAYearAhead_doesNotSilenceTheJob() {
    ConfigurableApplicationContext ahead = start(List.of(Cron.class), Duration.ofDays(365));
    time.advance(Duration.ofHours(2));
    ahead.close();
    start(Cron.class);

    time.advance(Duration.ofHours(2));

    assertThat(work.runs).hasSize(4);
  }

  @Test
  @Tag("ci")
  void deployment_withAnotherDelay_causesNoExtraRun() {
    ConfigurableApplicationContext old = start(Delay.class);
    time.advance(Duration.ofMinutes(5));
    old.close();

    start(Delay.class, "job.delay=30");
    time.advance(Duration.ofMinutes(20));
    assertThat(work.runs).hasSize(1);

    time.advance(Duration.ofMinutes(6));
    assertThat(work.runs).hasSize(2);
  }

  @Test
  @Tag("ci")
  void severalSchedules_eachRunOnce_andASharedTimeOnce() {
    start(Several.class);
    time.advance(Duration.ofMinutes(5));
    start(Several.class);

    time.advance(Duration.ofHours(4).minusMinutes(10));

    assertThat(work.runs).hasSize(8 + 2);
  }

  @Test
  void disabledCron_neverRuns() {
    ConfigurableApplicationContext instance = start(Cron.class, "job.cron=-");

    time.advance(Duration.ofHours(2));

    assertThat(work.runs).isEmpty();
    assertThat(report(instance)).isEqualTo(new JobReport("job", List.of(), null, null, null, null));
  }

  /** Takes the schedule from elsewhere, for example from a database. */
  record ScheduleInCode(Cron job) implements SchedulingConfigurer {
    @Override
    public void configureTasks(ScheduledTaskRegistrar tasks) {
      Method method = ClassUtils.getMethod(Cron.class, "run");
      tasks.addCronTask(new ScheduledMethodRunnable(job, method), "0 0 * * * *");
    }
  }

  @Test
  void cronThatCodeRegisters_runsOnce() {
    start(List.of(Cron.class, ScheduleInCode.class), Duration.ZERO, "job.cron=-");
    start(List.of(Cron.class, ScheduleInCode.class), Duration.ZERO, "job.cron=-");

    time.advance(HOUR);

    assertThat(work.runs).hasSize(1);
  }

  @Test
  void zone_decidesTheTime() {
    start(Cron.class, "job.zone=Asia/Kathmandu");

    time.advance(HOUR);

    assertThat(work.runs).singleElement().asString().endsWith(":15:00Z");
  }

  @Test
  void defaultName_setsApplicationsAndSubclassesApart() {
    ConfigurableApplicationContext shop = start(Rate.class, "spring.application.name=shop");
    ConfigurableApplicationContext unnamed =
        start(List.of(Rate.class, OtherRate.class), Duration.ZERO);

    time.advance(AT_ONCE);

    assertThat(work.runs).hasSize(3);
    assertThat(report(shop).name()).isEqualTo("shop:" + Rate.class.getName() + ".run");
    assertThat(report(unnamed).name()).startsWith(Scheduling.class.getName() + ":");
  }

  @Test
  void directCall_runs_andLeavesTheScheduleAlone() {
    ConfigurableApplicationContext instance = start(Delay.class);

    instance.getBean(Delay.class).run();
    assertThat(report(instance).lastRun()).isNull();
    time.advance(AT_ONCE);
    instance.getBean(Delay.class).run();

    assertThat(work.runs).hasSize(3);
  }

  @Test
  void directCall_needsTheLockOfTheJobsName() throws InterruptedException {
    ConfigurableApplicationContext instance = start(Cron.class, "holdfast.lock.wait-time=0s");

    try (Lease held = instance.getBean(LockClient.class).lock("job").acquire()) {
      assertThatThrownBy(instance.getBean(Cron.class)::run)
          .isInstanceOf(LockTimeoutException.class)
          .hasMessageContaining(held.lockName());
    }
  }

  @Test
  void callsByAnotherScheduledMethod_andByTheJobItself_areDirect() {
    ConfigurableApplicationContext instance =
        start(List.of(Cron.class, Caller.class), Duration.ZERO);
    work.once(instance.getBean(Cron.class)::run);

    time.advance(HOUR);

    assertThat(work.runs).hasSize(3);
    assertThat(count(instance, "holdfast.job.runs", "result", "succeeded")).isEqualTo(1);
  }

  @Test
  @Tag("ci")
  void timeDuringARun_isSkippedEverywhere() {
    ConfigurableApplicationContext punctual = start(OfMono.class);
    start(List.of(OfMono.class), Duration.ofMinutes(-5));
    CompletableFuture<Void> end = new CompletableFuture<>();
    work.body = () -> end;
    time.advance(Duration.ofMinutes(50 + 62));

    end.complete(null);
    awaitResult(punctual, Result.SUCCEEDED);
    time.advance(Duration.ofMinutes(10));

    assertThat(work.runs).hasSize(1);
    assertThat(report(punctual).skippedHere()).isEqualTo(Skip.STILL_RUNNING);
    assertThat(count(punctual, "holdfast.job.skips", "reason", "still_running")).isEqualTo(1);
  }

  @Test
  void lockHeldByOtherCode_delaysTheRun() throws InterruptedException {
    ConfigurableApplicationContext instance = start(Cron.class);
    Lease held = instance.getBean(LockClient.class).lock("job").acquire();
    time.advance(Duration.ofMinutes(50));
    assertThat(work.runs).isEmpty();

    held.release();

    time.advanceUntil(() -> !work.runs.isEmpty());
    assertThat(work.runs).singleElement().asString().containsPattern("T..:0\\d:");
  }

  @Test
  @Tag("ci")
  void lockHeldForTooLong_skipsTheRun_andSaysSo() throws InterruptedException {
    ConfigurableApplicationContext instance = start(Cron.class, "job.cron=* * * * * *");

    try (Lease held = instance.getBean(LockClient.class).lock("job").acquire()) {
      time.advanceUntil(() -> count(instance, "holdfast.job.skips", "reason", "locked") > 0);
      held.ensureHeld();
    }

    assertThat(work.runs).isEmpty();
  }

  /** Stops the server until a request has timed out. */
  private void stallRedis(ConfigurableApplicationContext instance, Runnable afterwards) {
    servers.forEach(InMemoryRedis::stop);
    CompletableFuture<Void> _ =
        CompletableFuture.runAsync(
            () -> {
              try {
                for (int i = 0; i < 3; i++) {
                  assertThat(report(instance).error()).contains("unavailable");
                }
              } finally {
                servers.forEach(InMemoryRedis::resume);
              }
            },
            task -> new Thread(task).start());
    afterwards.run();
  }

  @Test
  void redisAwayWhenARunIsDue_isTriedAgain() {
    ConfigurableApplicationContext instance = start(Delay.class, timeout("200ms"));

    stallRedis(instance, () -> time.advanceUntil(() -> !work.runs.isEmpty()));

    assertThat(work.runs).hasSize(1);
    assertThat(time.errors()).isEmpty();
  }

  @Test
  @Tag("ci")
  void redisAwayWhenARunEnds_stillLearnsOfTheEnd() {
    ConfigurableApplicationContext instance = start(Delay.class, timeout("200ms"));
    work.once(() -> stallRedis(instance, () -> {}));

    time.advance(AT_ONCE);

    await().ignoreExceptions().until(() -> report(instance).lastRun().result() == Result.SUCCEEDED);
  }

  @Test
  @Tag("ci")
  void redisAwayForTooLong_failsTheCall() {
    ConfigurableApplicationContext instance =
        start(Delay.class, "job.delay=PT1S", timeout("200ms"));
    servers.forEach(InMemoryRedis::stop);

    time.advanceUntil(() -> !time.errors().isEmpty());

    assertThat(time.errors()).singleElement().isInstanceOf(LockUnavailableException.class);
    assertThat(count(instance, "holdfast.job.skips", "reason", "unavailable")).isEqualTo(1);
  }

  @Test
  void failedRun_isReportedEverywhere_withoutItsMessage_andNotRepeated() {
    ConfigurableApplicationContext first = start(Cron.class);
    ConfigurableApplicationContext second = start(Cron.class);
    work.once(() -> {
      servers.forEach(redis -> redis.advance(Duration.ofMinutes(3)));
      throw new IllegalStateException("card 4711 is blocked");
    });

    time.advance(HOUR);

    JobReport.Run run = report(second).lastRun();
    assertThat(run.instance()).isEqualTo("instance-1");
    assertThat(run.result()).isEqualTo(Result.FAILED);
    assertThat(run.failure()).isEqualTo(IllegalStateException.class.getName());
    assertThat(run.startedAt())
        .isBetween(work.runs.get(0), work.runs.get(0).plus(Duration.ofMinutes(3)));
    assertThat(run.duration().toMinutes()).isEqualTo(3);
    assertThat(work.runs).hasSize(1);
    assertThat(time.errors()).singleElement().isInstanceOf(IllegalStateException.class);
    assertThat(count(first, "holdfast.job.runs", "result", "failed")).isEqualTo(1);
    assertThat(count(second, "holdfast.job.skips", "reason", "not_due")).isEqualTo(1);
  }

  @Test
  @Tag("ci")
  void runBeyondMaxHold_isReportedAsLost() {
    ConfigurableApplicationContext instance = start(Cron.class, "job.max-hold=2500ms");
    LockClient client = instance.getBean(LockClient.class);
    work.once(() -> await().until(() -> client.admin().localLeases().isEmpty()));

    time.advance(HOUR);

    assertThat(report(instance).lastRun().result()).isEqualTo(Result.LEASE_LOST);
  }

  @Test
  void ageOfTheLastSuccess_isKnownToAnInstanceThatNeverRan() {
    start(Cron.class);
    time.advance(Duration.ofMinutes(80));

    MeterRegistry meters = start(Cron.class).getBean(MeterRegistry.class);

    await()
        .untilAsserted(() ->
            assertThat(meters.get("holdfast.job.success.age").timeGauge().value(MINUTES))
                .isBetween(30.0, 32.0));
  }

  @ParameterizedTest
  @ValueSource(classes = {OfMono.class, OfFlux.class, SuspendingJob.class})
  void workThatEndsLater_isOneRun_untilItHasEnded(Class<?> job) {
    ConfigurableApplicationContext instance = start(job);
    start(job);
    CompletableFuture<Void> end = new CompletableFuture<>();
    work.body = () -> end;

    time.advance(Duration.ofHours(2));
    assertThat(work.runs).hasSize(1);
    assertThat(report(instance).lastRun().result()).isEqualTo(Result.RUNNING);

    end.complete(null);
    awaitResult(instance, Result.SUCCEEDED);
    work.body = () -> CompletableFuture.failedFuture(new IllegalStateException("expected"));
    time.advance(HOUR);

    awaitResult(instance, Result.FAILED);
    assertThat(work.runs).hasSize(2);
    assertThat(time.errors()).isEmpty();
  }

  @Test
  void reactiveRunThatSpringCancels_isCutOff() {
    ConfigurableApplicationContext instance = start(OfMono.class);
    work.body = CompletableFuture::new;
    time.advance(HOUR);

    instance.getBean(ScheduledAnnotationBeanPostProcessor.class).destroy();

    awaitResult(instance, Result.CUT_OFF);
  }

  @Test
  void directSubscription_leavesTheScheduleAlone() {
    ConfigurableApplicationContext instance = start(OfMono.class);

    assertThat(instance.getBean(OfMono.class).run().block()).isEqualTo("done");

    assertThat(report(instance).lastRun()).isNull();
  }
}
