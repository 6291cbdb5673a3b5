package io.holdfast.lock.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.internal.job.DistributedJobs;
import io.holdfast.lock.spring.internal.job.JobReport;
import io.holdfast.lock.spring.internal.job.JobReport.Skip;
import io.holdfast.server.embedded.InMemoryRedis;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.task.TaskDecorator;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Mono;

/** Jobs in applications that Spring Boot starts, with the real scopes, advice and scheduler. */
@Tag("ci")
class JobApplicationTest {

  private final InMemoryRedis redis = InMemoryRedis.start();
  private final List<ConfigurableApplicationContext> instances = new CopyOnWriteArrayList<>();
  private final Work work = new Work();

  /** What the jobs of all instances share. */
  static final class Work {
    final AtomicInteger runs = new AtomicInteger();
    final CompletableFuture<Void> end = new CompletableFuture<>();
  }

  @EnableScheduling
  @ImportAutoConfiguration({
    TaskSchedulingAutoConfiguration.class,
    RefreshAutoConfiguration.class,
    LockAutoConfiguration.class,
    LockAnnotationAutoConfiguration.class
  })
  static class Application {}

  @AfterEach
  void stop() {
    work.end.complete(null);
    instances.forEach(ConfigurableApplicationContext::close);
    redis.close();
  }

  private ConfigurableApplicationContext start(Class<?> beans, String... properties) {
    ConfigurableApplicationContext instance =
        new SpringApplicationBuilder(Application.class, beans)
            .web(WebApplicationType.NONE)
            .registerShutdownHook(false)
            .initializers(context -> context.getBeanFactory().registerSingleton("work", work))
            .properties(
                "spring.main.banner-mode=off",
                "holdfast.lock.key-prefix=holdfast",
                "holdfast.lock.redis.uri=" + redis.uri(),
                "holdfast.lock.redis.request-timeout=30s",
                "holdfast.lock.redis.connect-timeout=2m",
                "holdfast.lock.lease-time=1h")
            .properties(properties)
            .run();
    instances.add(instance);
    return instance;
  }

  private static JobReport report(ConfigurableApplicationContext instance) {
    return instance.getBean(DistributedJobs.class).reports().get(0);
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(90)).until(condition);
  }

  interface Api {
    void ping();
  }

  static class Reports implements Api {
    private final Work work;

    Reports(Work work) {
      this.work = work;
    }

    @Override
    public void ping() {}

    @Scheduled(fixedRateString = "${job.rate:PT1H}")
    @DistributedJob("job")
    public void run() {
      work.runs.incrementAndGet();
    }
  }

  static class Refreshed {
    @Bean
    @org.springframework.cloud.context.config.annotation.RefreshScope
    Api api(Work work) {
      return new Reports(work);
    }
  }

  @Test
  void refreshScope_whoseTypeHidesTheJob_runsOnce() {
    ConfigurableApplicationContext first = start(Refreshed.class);
    await(() -> report(first).lastSuccess() != null);

    ConfigurableApplicationContext second = start(Refreshed.class);

    await(() -> report(second).skippedHere() == Skip.NOT_DUE);
    assertThat(work.runs).hasValue(1);
  }

  @Test
  void refresh_causesNoRun_andAppliesTheNewSchedule() {
    ConfigurableApplicationContext instance = start(Refreshed.class);
    await(() -> report(instance).lastSuccess() != null);

    TestPropertyValues.of("job.rate=PT2H").applyTo(instance);
    instance.getBean(RefreshScope.class).refreshAll();
    instance.getBean(Api.class).ping();

    await(() -> report(instance).skippedHere() == Skip.NOT_DUE);
    assertThat(report(instance).schedules()).containsExactly("fixedRate PT2H");
    assertThat(work.runs).hasValue(1);
  }

  @org.springframework.cloud.context.config.annotation.RefreshScope
  @Component("flags")
  public static class Flags {
    private final boolean isEnabled;

    Flags(@Value("${jobs.enabled}") boolean isEnabled) {
      this.isEnabled = isEnabled;
    }

    public boolean isEnabled() {
      return isEnabled;
    }
  }

  @Import(Flags.class)
  static class Switched {
    private final Work work;

    Switched(Work work) {
      this.work = work;
    }

    @Scheduled(fixedRate = 100)
    @DistributedJob(name = "job", condition = "${job.condition}")
    public void run() {
      work.runs.incrementAndGet();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"@flags.enabled", "@environment.getProperty('jobs.enabled', 'true')"})
  void condition_thatReadsAFlagBeanOrTheEnvironment_followsARefresh(String condition) {
    ConfigurableApplicationContext instance =
        start(Switched.class, "job.condition=" + condition, "jobs.enabled=off");
    await(() -> report(instance).skippedHere() == Skip.CONDITION_FALSE);
    assertThat(work.runs).hasValue(0);

    TestPropertyValues.of("jobs.enabled=on").applyTo(instance);
    instance.getBean(RefreshScope.class).refreshAll();

    await(() -> work.runs.get() > 0);
  }

  static class BehindAnInterface {
    @Bean
    Api api(Work work) {
      return new Reports(work);
    }
  }

  @Test
  void lazyInitialization_ofAnInterface_runsOnce() {
    String lazy = "spring.main.lazy-initialization=true";
    ConfigurableApplicationContext first = start(BehindAnInterface.class, lazy);
    ConfigurableApplicationContext second = start(BehindAnInterface.class, lazy);
    first.getBean(Api.class).ping();
    await(() -> report(first).lastSuccess() != null);

    second.getBean(Api.class).ping();

    await(() -> report(second).skippedHere() == Skip.NOT_DUE);
    assertThat(work.runs).hasValue(1);
  }

  @EnableResilientMethods
  static class Retried {
    private final Work work;

    Retried(Work work) {
      this.work = work;
    }

    @Retryable(delay = 10)
    @Scheduled(fixedRateString = "1h")
    @DistributedJob("job")
    public Mono<Void> run() {
      return work.runs.incrementAndGet() == 1
          ? Mono.error(new IllegalStateException("mail server is away"))
          : Mono.empty();
    }
  }

  @Test
  void retryableMono_repeatsAFailedRun_asPartOfTheScheduledCall() {
    ConfigurableApplicationContext first = start(Retried.class);
    await(() -> report(first).lastSuccess() != null);

    ConfigurableApplicationContext second = start(Retried.class);

    await(() -> report(second).skippedHere() == Skip.NOT_DUE);
    assertThat(work.runs).hasValue(2);
  }

  static class AlsoWhenReady {
    private final Work work;

    AlsoWhenReady(Work work) {
      this.work = work;
    }

    @EventListener(ApplicationReadyEvent.class)
    @Scheduled(cron = "@yearly")
    @DistributedJob("job")
    public void run() {
      work.runs.incrementAndGet();
      work.end.join();
    }
  }

  @Test
  void jobThatAlsoRunsWhenReady_letsASecondInstanceStartAfterTheWaitTime() {
    CompletableFuture<Void> first =
        CompletableFuture.runAsync(
            () -> start(AlsoWhenReady.class), task -> new Thread(task).start());
    await(() -> work.runs.get() == 1);

    try {
      ConfigurableApplicationContext second =
          start(AlsoWhenReady.class, "holdfast.lock.wait-time=100ms");

      assertThat(report(second).skippedHere()).isEqualTo(Skip.STILL_RUNNING);
      assertThat(work.runs).hasValue(1);
    } finally {
      work.end.complete(null);
      first.join();
    }
  }

  @Test
  void jobThatAlsoRunsWhenReady_keepsAnInstanceFromBeingReadyWhileItRunsElsewhere()
      throws InterruptedException {
    LockClient elsewhere = start(Application.class).getBean(LockClient.class);
    work.end.complete(null);
    CompletableFuture<Void> ready;

    try (Lease loading = elsewhere.lock("job").acquire()) {
      ready =
          CompletableFuture.runAsync(
              () -> start(AlsoWhenReady.class, "holdfast.lock.wait-time=1h"),
              task -> new Thread(task).start());
      await(() ->
          ready.isDone() || !elsewhere.admin().inspect(loading.lockName()).waiters().isEmpty());
      assertThat(ready).isNotDone();
    }

    ready.join();
    assertThat(work.runs).hasValue(1);
  }

  // ---- follow-up calls

  /** Notes what a decorator that propagates the context would copy into each task. */
  static class Traced extends BehindAnInterface implements SchedulingConfigurer {
    final ObservationRegistry registry = ObservationRegistry.create();
    final List<Observation> parents = new CopyOnWriteArrayList<>();

    @Bean
    TaskDecorator decorator() {
      return task -> {
        parents.add(registry.getCurrentObservation());
        return task;
      };
    }

    @Override
    public void configureTasks(ScheduledTaskRegistrar tasks) {
      registry.observationConfig().observationHandler(context -> true);
      tasks.setObservationRegistry(registry);
    }
  }

  @Test
  void followUp_isNoChildOfTheSkippedCall() {
    start(BehindAnInterface.class);
    await(() -> work.runs.get() == 1);

    List<Observation> parents = start(Traced.class).getBean(Traced.class).parents;

    await(() -> parents.size() == 2); // The regular calls, and the follow-up.
    assertThat(parents).containsOnlyNulls();
  }

  /** Fails the startup when a follow-up is pending. Spring then publishes no event. */
  static class FailsAtTheEnd extends BehindAnInterface {
    static final ScheduledThreadPoolExecutor EXECUTOR = new ScheduledThreadPoolExecutor(1);

    @Bean(destroyMethod = "shutdown")
    @DependsOn("api") // So it is shut down before Spring cancels the task.
    ScheduledThreadPoolExecutor executor() {
      return EXECUTOR;
    }

    @Bean
    ApplicationListener<ContextRefreshedEvent> failure() {
      return event -> {
        await(() -> EXECUTOR.getCompletedTaskCount() == 1);
        throw new IllegalStateException("no license");
      };
    }
  }

  @Test
  void followUp_keepsNoExecutorAliveAfterAFailedStartup() {
    start(BehindAnInterface.class);
    await(() -> work.runs.get() == 1);

    assertThatThrownBy(() -> start(FailsAtTheEnd.class)).hasMessage("no license");

    await(FailsAtTheEnd.EXECUTOR::isTerminated);
  }
}
