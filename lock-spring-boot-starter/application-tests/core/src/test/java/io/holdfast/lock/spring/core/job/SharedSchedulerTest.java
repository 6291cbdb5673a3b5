package io.holdfast.lock.spring.core.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.engine.locks.JobRecords;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Jobs beside other tasks on Spring Boot's own scheduler, which has one thread. */
@Tag("ci")
class SharedSchedulerTest extends LockFixture {

  private static final int PAUSED_JOBS = 20;
  private static final int EVALUATION_THREADS = 2;

  private final Flags flags = new Flags();

  @EnableScheduling
  static class Scheduling {}

  /** Pauses each job at its first call. Then its database is down, and each query hangs. */
  public static class Flags {
    final Set<String> asked = ConcurrentHashMap.newKeySet();
    final List<Thread> waiting = new CopyOnWriteArrayList<>();
    final CountDownLatch database = new CountDownLatch(1);
    volatile boolean isLive;

    public boolean allows(String job) throws InterruptedException {
      if (!asked.add(job)) {
        waiting.add(Thread.currentThread());
        database.await();
      }
      return isLive;
    }
  }

  /** Each condition is evaluated again after ten seconds, long before the next call. */
  static class Paused {
    final AtomicInteger runs = new AtomicInteger();

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('1')")
    public void job1() {
      runs.incrementAndGet();
    }

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('2')")
    public void job2() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('3')")
    public void job3() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('4')")
    public void job4() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('5')")
    public void job5() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('6')")
    public void job6() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('7')")
    public void job7() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('8')")
    public void job8() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('9')")
    public void job9() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('10')")
    public void job10() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('11')")
    public void job11() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('12')")
    public void job12() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('13')")
    public void job13() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('14')")
    public void job14() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('15')")
    public void job15() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('16')")
    public void job16() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('17')")
    public void job17() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('18')")
    public void job18() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('19')")
    public void job19() {}

    @Scheduled(fixedRate = 10, timeUnit = TimeUnit.HOURS)
    @DistributedJob(condition = "@flags.allows('20')")
    public void job20() {}

    int runs() {
      return runs.get();
    }
  }

  static class Ticker {
    final AtomicInteger ticks = new AtomicInteger();

    @Scheduled(fixedDelay = 10)
    public void tick() {
      ticks.incrementAndGet();
    }
  }

  /** Gets the thread first, because its bean is registered before that of the job. */
  static class LongTask {
    final CountDownLatch end = new CountDownLatch(1);

    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
    public void run() throws InterruptedException {
      end.await();
    }
  }

  static class Daily {
    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
    @DistributedJob("daily")
    public void run() {}
  }

  @AfterEach
  void endWaits() {
    flags.database.countDown();
  }

  private static ApplicationContextRunner scheduling(ApplicationContextRunner application) {
    return application
        .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
        .withUserConfiguration(Scheduling.class);
  }

  private ApplicationContextRunner pausedJobs() {
    return scheduling(application())
        .withBean("flags", Flags.class, () -> flags)
        .withBean(Paused.class);
  }

  private static String record(LockClient client) {
    return JobRecords.of(client)
        .orElseThrow()
        .send("daily", null, (first, second, now) -> second)
        .toCompletableFuture()
        .join()
        .record();
  }

  @Test
  void repeatedEvaluationsThatHang_delayNoOtherTask() {
    pausedJobs()
        .withBean(Ticker.class)
        .run(context -> {
          AtomicInteger ticks = context.getBean(Ticker.class).ticks;
          await().until(() -> flags.waiting.size() == EVALUATION_THREADS);

          int before = ticks.get();

          await().until(() -> ticks.get() > before + 1);
        });
  }

  @Test
  void repeatedEvaluationsThatHang_endWithTheApplication() {
    pausedJobs().run(context -> await().until(() -> flags.waiting.size() == EVALUATION_THREADS));

    await().until(() -> flags.waiting.stream().noneMatch(Thread::isAlive));
  }

  @Test
  void repeatedEvaluation_hasTheClassLoaderOfTheApplication() throws Exception {
    try (URLClassLoader loader = new URLClassLoader(new URL[0], getClass().getClassLoader())) {
      pausedJobs()
          .withClassLoader(loader)
          .run(context -> {
            await().until(() -> !flags.waiting.isEmpty());

            assertThat(flags.waiting.get(0).getContextClassLoader()).isSameAs(loader);
          });
    }
  }

  @Test
  void repeatedEvaluation_goesOnAfterARestartOfTheContext() {
    flags.database.countDown();
    pausedJobs()
        .run(context -> {
          await().until(() -> flags.asked.size() == PAUSED_JOBS);
          context.stop();
          context.start();

          flags.isLive = true;

          await().until(() -> context.getBean(Paused.class).runs() == 1);
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void move_whileALongTaskHasTheScheduler_copiesTheRecord(boolean isLazy) {
    scheduling(application())
        .withBean(Daily.class)
        .run(context -> await().until(() -> record(rival()).contains("SUCCEEDED")));

    try (InMemoryRedis next = InMemoryRedis.start();
        LockClient moved = connect(next.uri())) {
      scheduling(bare())
          .withPropertyValues(
              "holdfast.lock.redis.uri=" + next.uri(),
              "holdfast.lock.previous.key-prefix=holdfast",
              "holdfast.lock.previous.redis.uri=" + redis().uri(),
              "holdfast.lock.previous.redis.request-timeout=30s",
              "holdfast.lock.previous.redis.connect-timeout=2m")
          .withInitializer(context -> {
            if (isLazy) {
              context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
            }
          })
          .withBean(LongTask.class)
          .withBean(Daily.class)
          .run(context -> {
            try {
              await().until(() -> record(moved).contains("SUCCEEDED"));
            } finally {
              context.getBean(LongTask.class).end.countDown();
            }
          });
    }
  }
}
