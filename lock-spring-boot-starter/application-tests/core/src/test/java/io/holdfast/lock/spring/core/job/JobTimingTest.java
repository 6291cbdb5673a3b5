package io.holdfast.lock.spring.core.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.Scheduled;

/** When a job runs while instances come and go, fail, or have wrong clocks. */
@Tag("ci")
@ExtendWith(OutputCaptureExtension.class)
class JobTimingTest extends VirtualJobs {

  /** Returns the starts of the runs, to the nearest five minutes after the first one. */
  private List<Long> minutesOfRuns() {
    Instant first = work.runs.get(0);
    return work.runs.stream()
        .map(run -> 5 * Math.round(Duration.between(first, run).toSeconds() / 300.0))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(classes = {Rate.class, Delay.class})
  void deployments_atAnyTimeOfThePeriod_moveNoRun(Class<?> job) {
    ConfigurableApplicationContext old = start(job);
    for (int minutes : new int[] {48, 24, 99}) {
      time.advance(Duration.ofMinutes(minutes));
      ConfigurableApplicationContext next = start(job);
      old.close();
      old = next;
    }

    time.advance(Duration.ofMinutes(80));

    assertThat(minutesOfRuns()).containsExactly(0L, 60L, 120L, 180L, 240L);
  }

  @ParameterizedTest
  @ValueSource(classes = {Rate.class, Delay.class})
  void takeover_startsWhenTheRunIsDue(Class<?> job) {
    ConfigurableApplicationContext first = start(job);
    time.advance(Duration.ofMinutes(20));
    start(job);
    time.advance(Duration.ofMinutes(20));

    first.close();
    time.advance(Duration.ofMinutes(90));

    assertThat(minutesOfRuns()).containsExactly(0L, 60L, 120L);
  }

  static class AfterHalfAnHour extends Base {
    AfterHalfAnHour(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Scheduled(fixedRate = 60, initialDelay = 30, timeUnit = TimeUnit.MINUTES)
    @DistributedJob
    public void run() {
      work.get().join();
    }
  }

  @Test
  void initialDelay_countsFromEachStart() {
    ConfigurableApplicationContext old = start(AfterHalfAnHour.class);
    time.advance(Duration.ofMinutes(30 + 50));
    old.close();
    start(AfterHalfAnHour.class);

    time.advance(Duration.ofMinutes(40));

    assertThat(minutesOfRuns()).containsExactly(0L, 80L);
  }

  // ---- failures

  static class Fragile extends Base {
    @Value("${job.broken:false}")
    private boolean isBroken;

    Fragile(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Scheduled(
        cron = "${job.cron:}",
        fixedRateString = "${job.rate:}",
        fixedDelayString = "${job.delay:}")
    @DistributedJob
    public void run() {
      if (isBroken) {
        throw new IllegalStateException("no database on this instance");
      }
      work.get().join();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"job.cron=0 15 * * * *", "job.rate=PT1H", "job.delay=PT1H"})
  void instancesWhoseRunsFail_leaveTheJobToAHealthyOne(String schedule) {
    time.excludeRealTime();
    List<Class<?>> job = List.of(Fragile.class);
    start(job, Duration.ofSeconds(2), schedule, "job.broken=true");
    start(job, Duration.ofSeconds(1), schedule, "job.broken=true");
    start(job, Duration.ZERO, schedule);

    time.advance(Duration.ofMinutes(330));

    assertThat(time.errors()).hasSizeBetween(1, 2);
    assertThat(work.runs).hasSize(6 - time.errors().size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"job.cron=0 15 * * * *", "job.rate=PT1H"})
  void onlyInstance_whoseRunsFail_goesOn(String schedule) {
    start(Fragile.class, schedule, "job.broken=true");

    time.advance(Duration.ofMinutes(210));

    assertThat(time.errors()).hasSize(4);
  }

  // ---- retries

  /** Not a job. */
  static class Heartbeat {
    final AtomicInteger beats = new AtomicInteger();

    @Scheduled(fixedRate = 100)
    void beat() {
      beats.incrementAndGet();
    }
  }

  /** All tasks share the test's thread, and the retries last a minute in real time. */
  @Test
  void redisAway_holdsUpNoOtherTask_andEachJobRunsOnceAfterwards() {
    ConfigurableApplicationContext instance =
        start(List.of(Rate.class, Delay.class, Heartbeat.class), Duration.ZERO, timeout("1s"));
    servers.forEach(InMemoryRedis::stop);

    time.advance(Duration.ofSeconds(15));

    assertThat(instance.getBean(Heartbeat.class).beats).hasValue(151);
    assertThat(time.errors()).as("calls that have given up").isEmpty();
    servers.forEach(InMemoryRedis::resume);
    time.advanceUntil(() -> work.runs.size() >= 2);
    assertThat(work.runs).hasSize(2);
  }

  @Test
  void delayThatHasReportedAHeldLock_stillRunsWhenItIsFree(CapturedOutput output)
      throws InterruptedException {
    ConfigurableApplicationContext instance = start(Delay.class, "job.delay=PT2S");
    Lease held = instance.getBean(LockClient.class).lock("job").acquire();
    time.advanceUntil(() -> output.getAll().contains("The job runs when the lock is free"));

    held.release();

    time.advanceUntil(() -> !work.runs.isEmpty());
    assertThat(time.errors()).isEmpty();
  }

  // ---- warnings

  private static List<String> warnings(CapturedOutput output) {
    return output.getAll().lines().filter(line -> line.contains("are not made up")).toList();
  }

  @Test
  void cronTimeWithoutAnInstance_isReportedOnce_andNotMadeUp(CapturedOutput output) {
    ConfigurableApplicationContext old = start(Cron.class);
    time.advance(HOUR);
    old.close();
    time.advance(HOUR);

    start(Cron.class);
    time.advanceUntil(() -> !warnings(output).isEmpty());
    assertThat(work.runs).hasSize(1);
    time.advance(HOUR);

    assertThat(work.runs).hasSize(2);
    assertThat(warnings(output))
        .singleElement()
        .asString()
        .contains("Job 'job'", "has missed its run at " + work.runs.get(0).plus(HOUR));
  }

  @ParameterizedTest
  @ValueSource(classes = {Rate.class, Delay.class})
  void jobThatIsOverdueByAPeriod_isReportedOnce(Class<?> job, CapturedOutput output) {
    ConfigurableApplicationContext old = start(job);
    time.advance(MINUTE);
    old.close();
    time.advance(Duration.ofMinutes(125));

    start(job);
    time.advance(MINUTE);

    assertThat(work.runs).hasSize(2);
    assertThat(warnings(output)).singleElement().asString().contains("is overdue");
  }

  @ParameterizedTest
  @ValueSource(classes = {Cron.class, Rate.class})
  void restartThatMissesNothing_isNotReported(Class<?> job, CapturedOutput output) {
    ConfigurableApplicationContext old = start(job);
    time.advance(Duration.ofMinutes(70));
    old.close();

    ConfigurableApplicationContext next = start(job);
    time.advance(AT_ONCE);
    awaitResult(next, Result.SUCCEEDED); // Its reply follows that of the check at the start.
    time.advance(HOUR);

    assertThat(warnings(output)).isEmpty();
  }

  // ---- clocks

  private String cronInHours(int... hours) {
    int now = time.now().atZone(ZoneOffset.UTC).getHour();
    List<String> times = Arrays.stream(hours).mapToObj(h -> "" + (now + h) % 24).toList();
    return "job.cron=0 0 %s * * *".formatted(String.join(",", times));
  }

  private void assertRunsAtHours(Instant begin, Long... hours) {
    Instant full = begin.truncatedTo(ChronoUnit.HOURS);
    assertThat(work.runs)
        .map(run -> Math.round(Duration.between(full, run).toSeconds() / 600.0) / 6.0)
        .containsExactlyElementsOf(Arrays.stream(hours).map(Long::doubleValue).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 32})
  void clockHoursAhead_runsDailyTimesByRedissClock(int skewHours, CapturedOutput output) {
    Instant begin = time.now();
    start(List.of(Cron.class), Duration.ofHours(skewHours), cronInHours(10, 11));

    time.advance(Duration.ofHours(36));

    assertRunsAtHours(begin, 10L, 11L, 34L, 35L);
    assertThat(output.getAll()).containsOnlyOnce("ahead of Redis's");
  }

  @Test
  void clockAhead_thatHasPassedTheTimeAtTheStart_stillRunsIt() {
    Instant begin = time.now();
    start(List.of(Cron.class), Duration.ofHours(8), cronInHours(2));
    time.advance(AT_ONCE);
    await().until(() -> time.hasCallWithin(Duration.ofHours(3)));

    time.advance(Duration.ofHours(3));

    assertRunsAtHours(begin, 2L);
  }
}
