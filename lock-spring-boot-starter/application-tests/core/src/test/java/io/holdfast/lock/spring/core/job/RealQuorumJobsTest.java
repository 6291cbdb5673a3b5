package io.holdfast.lock.spring.core.job;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.redlock.RedLockClient;
import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;

/** Jobs on three real masters. Their clocks cannot be moved, so this runs in real time. */
@DisplayName("[real] Jobs on a quorum")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
@Timeout(value = 10, unit = MINUTES)
class RealQuorumJobsTest {

  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final List<RealRedis> masters = Stream.generate(RealRedis::start).limit(3).toList();
  private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
  private final List<Object> runs = new CopyOnWriteArrayList<>();

  class Hourly {
    @Scheduled(fixedRate = 1, timeUnit = HOURS)
    @DistributedJob("hourly")
    public void run() {
      runs.add("hourly");
    }
  }

  class HangsOnce {
    @Scheduled(cron = "0 * * * * *", zone = "UTC")
    @DistributedJob(name = "hangs", catchUp = "55s", repeatIfCutOff = true)
    public void run() throws InterruptedException {
      runs.add(CurrentJob.scheduledTime().orElseThrow());
      if (runs.size() == 1) {
        new CountDownLatch(1).await();
      }
    }
  }

  @AfterEach
  void stop() {
    instances.forEach(ConfigurableApplicationContext::close);
    masters.forEach(RealRedis::close);
  }

  @Test
  void record_survivesARollingRestartWithoutData() {
    ConfigurableApplicationContext first = start(Hourly.class, Hourly::new);
    VirtualJobs.awaitResult(first, Result.SUCCEEDED);
    RedLockClient locks = first.getBean(RedLockClient.class);

    for (RealRedis master : masters) {
      await().atMost(PATIENCE).until(() -> locks.status().voting() == 3);
      master.kill();
      await().atMost(PATIENCE).until(() -> locks.status().voting() < 3);
      master.restart();
    }

    VirtualJobs.awaitResult(start(Hourly.class, Hourly::new), Result.SUCCEEDED);
    assertThat(runs).hasSize(1);
  }

  @Test
  void runThatAShutdownCutsOff_isRepeatedByALaterInstance() {
    ConfigurableApplicationContext first = start(HangsOnce.class, HangsOnce::new);
    await().atMost(PATIENCE).until(() -> !runs.isEmpty());

    first.close();
    start(HangsOnce.class, HangsOnce::new);

    await().atMost(PATIENCE).until(() -> runs.size() > 1);
    assertThat(runs.get(1)).isEqualTo(runs.get(0));
  }

  private <T> ConfigurableApplicationContext start(Class<T> type, Supplier<T> job) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    instances.add(context);
    TestPropertyValues.of(
            "holdfast.lock.redlock.nodes="
                + String.join(",", masters.stream().map(RealRedis::uri).toList()),
            "holdfast.lock.redlock.connect-timeout=2m",
            "holdfast.lock.key-prefix=holdfast",
            "holdfast.lock.lease-time=9s",
            "holdfast.lock.shutdown.wait-for-holders=1s")
        .applyTo(context);
    context.registerBean(type, job);
    context.register(
        VirtualJobs.Scheduling.class,
        LockAutoConfiguration.class,
        LockAnnotationAutoConfiguration.class);
    context.refresh();
    return context;
  }
}
