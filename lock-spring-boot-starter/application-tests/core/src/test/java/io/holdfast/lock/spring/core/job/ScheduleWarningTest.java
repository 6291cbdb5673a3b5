package io.holdfast.lock.spring.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Schedules that work on one instance, but not for a job, cause one warning or fail the start. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class ScheduleWarningTest extends LockFixture {

  @EnableScheduling
  static class Scheduling {}

  @Retention(RetentionPolicy.RUNTIME)
  @Scheduled(cron = "0 ${random.int[0,59]} 3 1 1 *")
  @interface Yearly {}

  static class Direct {
    @Scheduled(cron = "0 ${random.int[0,59]} 3 1 1 *")
    @DistributedJob("random")
    public void run() {}
  }

  static class FromProperty {
    @Scheduled(cron = "${random-cron}")
    @DistributedJob("random")
    public void run() {}
  }

  static class FromExpression {
    @Scheduled(cron = "0 #{new java.util.Random().nextInt(60)} 3 1 1 *")
    @DistributedJob("random")
    public void run() {}
  }

  static class Composed {
    @Yearly
    @DistributedJob("random")
    public void run() {}
  }

  static class Once {
    @Scheduled(fixedDelay = Long.MAX_VALUE)
    @DistributedJob("delay")
    public void delay() {}

    @Scheduled(fixedRate = Long.MAX_VALUE)
    @DistributedJob("rate")
    public void rate() {}

    @Scheduled(fixedDelay = Integer.MAX_VALUE)
    @DistributedJob("integer")
    public void integer() {}

    @Scheduled(fixedDelayString = "${never}")
    @DistributedJob("text")
    public void text() {}

    @Scheduled(cron = "@yearly")
    @Scheduled(fixedDelay = Long.MAX_VALUE)
    @DistributedJob("beside-cron")
    public void besideCron() {}
  }

  static class Right {
    @Scheduled(cron = "${fixed-cron}")
    @DistributedJob("fixed")
    public void fixed() {}

    @Scheduled(fixedDelay = 365, timeUnit = TimeUnit.DAYS)
    @DistributedJob("yearly")
    public void yearly() {}

    @Scheduled(fixedRate = 3_600_000, initialDelayString = "${random.int[60000,120000]}")
    @DistributedJob("staggered")
    public void staggered() {}

    @Scheduled(fixedDelayString = "${never}", initialDelayString = "${never}")
    @DistributedJob("switched-off")
    public void switchedOff() {}

    @Scheduled(fixedDelay = Long.MAX_VALUE)
    @EventListener(ApplicationReadyEvent.class)
    @DistributedJob("listener")
    public void listener() {}
  }

  /** Follows the advice for a job that should run at each start. */
  static class AtEachStart {
    private final AtomicInteger runs = new AtomicInteger();

    @Scheduled(cron = "-")
    @EventListener(ApplicationReadyEvent.class)
    @DistributedJob("at-each-start")
    public void run() {
      runs.incrementAndGet();
    }

    public int runs() {
      return runs.get();
    }
  }

  private static List<String> lines;

  private static ApplicationContextRunner scheduling() {
    return application()
        .withUserConfiguration(Scheduling.class)
        .withInitializer(
            context -> RandomValuePropertySource.addToEnvironment(context.getEnvironment()))
        .withPropertyValues(
            "holdfast.lock.mistakes=fail",
            "random-cron=0 ${minute} 3 1 1 *",
            "minute=${random.int[0,59]}",
            "fixed-cron=0 17 3 1 1 *",
            "never=" + Long.MAX_VALUE);
  }

  @BeforeAll
  static void start(CapturedOutput log) {
    scheduling()
        .withBean(Once.class)
        .withBean(Right.class)
        .withBean(AtEachStart.class)
        .run(context -> assertThat(context).hasNotFailed());
    lines = log.getAll().lines().toList();
  }

  private static List<String> warningsOf(String job) {
    return lines.stream().filter(line -> line.contains("Job '" + job + "'")).toList();
  }

  @ParameterizedTest
  @ValueSource(classes = {Direct.class, FromProperty.class, FromExpression.class, Composed.class})
  void randomCron_failsTheStart(Class<?> job) {
    scheduling()
        .withBean(job)
        .run(context ->
            assertRejected(
                context, "every instance would run the job", "Replace the random value"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"delay", "rate", "integer", "text", "beside-cron"})
  void periodThatMeansOnce_causesOneWarning(String job) {
    assertThat(warningsOf(job))
        .singleElement()
        .asString()
        .contains("but not at each start", "@EventListener(ApplicationReadyEvent.class)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"fixed", "yearly", "staggered", "switched-off", "listener", "at-each-start"})
  void rightSchedule_causesNoWarning(String job) {
    assertThat(warningsOf(job)).isEmpty();
  }

  @Test
  void startupListener_runsAtEachStart() {
    for (int start = 0; start < 2; start++) {
      scheduling()
          .withBean(AtEachStart.class)
          .run(context -> {
            context.publishEvent(
                new ApplicationReadyEvent(
                    new SpringApplication(), new String[0], context, Duration.ZERO));

            assertThat(context.getBean(AtEachStart.class).runs()).isOne();
          });
    }
  }
}
