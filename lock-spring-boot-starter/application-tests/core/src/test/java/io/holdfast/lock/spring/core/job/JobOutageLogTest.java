package io.holdfast.lock.spring.core.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** How a job with a short period reports an outage to Spring Boot's own scheduler. */
@Tag("ci")
class JobOutageLogTest extends LockFixture {

  private static final String FAILURE = "LockUnavailableException: Lock 'frequent' is unavailable";

  @EnableScheduling
  static class Frequent {
    @Scheduled(fixedDelay = 100)
    @DistributedJob("frequent")
    public void run() {}
  }

  private static void duringAnOutage(ApplicationContextRunner application, Runnable test) {
    InMemoryRedis server = InMemoryRedis.start();
    try {
      application
          .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
          .withUserConfiguration(Frequent.class)
          .withPropertyValues("holdfast.lock.redis.uri=" + server.uri())
          .run(context -> {
            assertThat(context).hasNotFailed();
            server.close();
            test.run();
          });
    } finally {
      server.close();
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void springsErrorHandler_logsOnlyTheFirstFailureWithAStackTrace(CapturedOutput output) {
    duringAnOutage(
        bare(), () -> await().until(() -> output.getAll().split(FAILURE, -1).length > 3));

    String[] reports = output.getAll().split(FAILURE, -1);
    assertThat(reports[1]).contains("\tat ");
    assertThat(reports[2]).doesNotContain("\tat ").containsOnlyOnce("Caused by");
  }

  @Test
  void ownErrorHandler_getsEachFailureWithItsStackTrace() {
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    ThreadPoolTaskSchedulerCustomizer handler =
        scheduler -> scheduler.setErrorHandler(failures::add);

    duringAnOutage(
        bare().withBean(ThreadPoolTaskSchedulerCustomizer.class, () -> handler),
        () -> await().until(() -> failures.size() >= 2));

    assertThat(failures).allMatch(failure -> failure.getStackTrace().length > 0);
  }
}
