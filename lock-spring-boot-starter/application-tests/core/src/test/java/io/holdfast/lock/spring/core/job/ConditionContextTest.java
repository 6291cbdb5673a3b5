package io.holdfast.lock.spring.core.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** A condition finds the same thread-local values between two calls as during a call. */
@Tag("ci")
class ConditionContextTest extends LockFixture {

  private static final ThreadLocal<String> TENANT = new ThreadLocal<>();
  private static final ThreadLocal<String> INHERITED = new InheritableThreadLocal<>();

  private final Flags flags = new Flags();

  @EnableScheduling
  static class Scheduling {}

  /** What an evaluation or a run has found. */
  record Seen(String tenant, String inherited, String thread) {
    static Seen now() {
      return new Seen(TENANT.get(), INHERITED.get(), Thread.currentThread().getName());
    }
  }

  /** Is false for the first call and for the first evaluation after that call. */
  public static class Flags {
    final List<Seen> seen = new CopyOnWriteArrayList<>();

    public boolean isLive() {
      seen.add(Seen.now());
      return seen.size() > 2;
    }
  }

  static class Paused {
    private final Flags flags;

    Paused(Flags flags) {
      this.flags = flags;
    }

    @Scheduled(fixedRate = 20, timeUnit = TimeUnit.SECONDS)
    @DistributedJob(condition = "@flags.live")
    public void run() {
      flags.seen.add(Seen.now());
    }
  }

  @AfterEach
  void clearThread() {
    TENANT.remove();
    INHERITED.remove();
  }

  private static Runnable withTenant(String tenant, Runnable task) {
    return () -> {
      TENANT.set(tenant);
      try {
        task.run();
      } finally {
        TENANT.remove();
      }
    };
  }

  private ApplicationContextRunner pausedJob() {
    return application()
        .withPropertyValues("holdfast.lock.key-prefix=" + UUID.randomUUID()) // So the job is due.
        .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
        .withUserConfiguration(Scheduling.class)
        .withBean("flags", Flags.class, () -> flags)
        .withBean(Paused.class);
  }

  /** Returns the skipped call, two evaluations, the call that follows them, and its run. */
  private List<Seen> untilTheRun(ApplicationContextRunner application) {
    application.run(context -> await().until(() -> flags.seen.size() >= 5));
    return flags.seen;
  }

  @Test
  void decoratorOfTheScheduler_appliesOnHoldfastsThreads() {
    SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
    scheduler.setTaskDecorator(task -> withTenant("acme", task));

    List<Seen> seen =
        untilTheRun(pausedJob().withBean(SimpleAsyncTaskScheduler.class, () -> scheduler));

    assertThat(seen).extracting(Seen::tenant).containsOnly("acme");
    assertThat(seen.get(1).thread()).startsWith("lock-condition");
  }

  @Test
  void decoratorBeanThatCopiesAValue_passesItOnToTheRun() {
    TENANT.set("acme");
    TaskDecorator copying = task -> withTenant(TENANT.get(), task);

    List<Seen> seen = untilTheRun(pausedJob().withBean(TaskDecorator.class, () -> copying));

    assertThat(seen).extracting(Seen::tenant).containsOnly("acme");
  }

  /** Such a decorator may be meant for {@code @Async}, and fail outside a web request. */
  @Test
  void decoratorBeanThatTheSchedulerDoesNotUse_isNotApplied() {
    List<Seen> seen =
        untilTheRun(
            pausedJob()
                .withBean(TaskDecorator.class, () -> task -> withTenant("acme", task))
                .withBean(ThreadPoolTaskScheduler.class));

    assertThat(seen).extracting(Seen::tenant).containsOnlyNulls();
  }

  /** Spring Security's schedulers and executors also set their context without a decorator. */
  @Test
  void executorOfAnUnknownClass_runsTheEvaluationsItself() {
    ScheduledExecutorService executor =
        new ScheduledThreadPoolExecutor(1) {
          @Override
          protected void beforeExecute(Thread thread, Runnable task) {
            TENANT.set("acme");
          }
        };

    List<Seen> seen =
        untilTheRun(pausedJob().withBean(ScheduledExecutorService.class, () -> executor));

    assertThat(seen).extracting(Seen::tenant).containsOnly("acme");
  }

  @Test
  void schedulerWithItsOwnThreadFactory_runsTheEvaluationsItself() {
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.setThreadFactory(task -> new Thread(withTenant("acme", task)));

    List<Seen> seen =
        untilTheRun(pausedJob().withBean(ThreadPoolTaskScheduler.class, () -> scheduler));

    assertThat(seen).extracting(Seen::tenant).containsOnly("acme");
  }

  @Test
  void executorWithItsOwnThreadFactory_runsTheEvaluationsItself() {
    ScheduledExecutorService executor =
        Executors.newScheduledThreadPool(1, task -> new Thread(withTenant("acme", task)));

    List<Seen> seen =
        untilTheRun(pausedJob().withBean(ScheduledExecutorService.class, () -> executor));

    assertThat(seen).extracting(Seen::tenant).containsOnly("acme");
  }

  /** The Javadoc of the condition names this limit. */
  @Test
  void threadFactoryBehindAWrapperOfTheJdk_appliesOnlyToCalls() {
    ScheduledExecutorService executor =
        Executors.newSingleThreadScheduledExecutor(task -> new Thread(withTenant("acme", task)));

    List<Seen> seen =
        untilTheRun(pausedJob().withBean(ScheduledExecutorService.class, () -> executor));

    assertThat(seen).extracting(Seen::tenant).startsWith("acme", null);
  }

  @Test
  void inheritableValueOfTheStartingThread_isInherited() {
    INHERITED.set("acme");

    assertThat(untilTheRun(pausedJob())).extracting(Seen::inherited).containsOnly("acme");
  }
}
