package io.holdfast.lock.spring.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Redis restarts during the transaction of a job. */
@Tag("ci")
class JobLossTest {

  @EnableScheduling
  @EnableTransactionManagement
  static class Application {}

  /** The work of a run, and the status with which its transaction ends. */
  record Work(InMemoryRedis redis, LockClient locks, CompletableFuture<Integer> status) {
    void run() {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCompletion(int result) {
              status.complete(result);
            }
          });
      redis.restart();
      await().until(() -> locks.admin().localLeases().isEmpty());
    }
  }

  static class Invoices {
    private final Work work;

    Invoices(Work work) {
      this.work = work;
    }

    @Scheduled(fixedDelay = 3_600_000)
    @DistributedJob("invoices")
    @Transactional
    public void run() {
      work.run();
    }
  }

  static class Nightly {
    private final Work work;

    Nightly(Work work) {
      this.work = work;
    }

    @Scheduled(cron = "${cron}", zone = "UTC")
    @DistributedJob("nightly")
    @Transactional
    public void run() {
      work.run();
    }
  }

  private static int statusOf(Class<?> job) {
    CompletableFuture<Integer> status = new CompletableFuture<>();
    // The clock stands still a second before the daily time, so that a slow start cannot miss it.
    Clock clock = Clock.fixed(Instant.now(), ZoneOffset.UTC);
    String cron =
        DateTimeFormatter.ofPattern("s m H * * *").format(LocalTime.now(clock).plusSeconds(1));
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.setClock(clock);
    try (InMemoryRedis redis = InMemoryRedis.start()) {
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class))
          .withPropertyValues(
              "holdfast.lock.redis.uri=" + redis.uri(),
              "cron=" + cron,
              "holdfast.lock.key-prefix=shop",
              "holdfast.lock.redis.request-timeout=30s")
          .withBean(
              JdbcTransactionManager.class,
              () -> new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")))
          .withBean(InMemoryRedis.class, () -> redis, bean -> bean.setDestroyMethodName(""))
          .withBean(CompletableFuture.class, () -> status)
          .withBean(Work.class)
          .withBean(ThreadPoolTaskScheduler.class, () -> scheduler)
          .withUserConfiguration(Application.class, job)
          .run(context -> await().until(status::isDone));
    }
    return status.join();
  }

  @Test
  void jobWithAnInterval_rollsBack() {
    assertThat(statusOf(Invoices.class)).isEqualTo(TransactionSynchronization.STATUS_ROLLED_BACK);
  }

  @Test
  void nightlyJob_commits() {
    assertThat(statusOf(Nightly.class)).isEqualTo(TransactionSynchronization.STATUS_COMMITTED);
  }
}
