package io.holdfast.lock.spring.core.holder;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.LockAssert;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;

/** Holds locks as a scheduled run of a {@link DistributedJob}. */
@Tag("ci")
class JobHolderTest extends HolderContract {

  private static final ThreadLocal<Runnable> WORK = new ThreadLocal<>();

  /** Has a job that is always due. */
  @EnableScheduling
  static class Service {
    @Scheduled(fixedDelay = 1)
    @DistributedJob(name = "${job.name:" + NAME + "}", maxHold = "7d")
    public void run() {
      LockAssert.assertHeld();
      WORK.get().run();
    }
  }

  /** Leaves it to the test when the task runs. */
  static class ManualScheduler extends ConcurrentTaskScheduler {
    private volatile Runnable task;

    ManualScheduler() {
      super(null);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
      this.task = task;
      return null;
    }
  }

  @Override
  ApplicationContextRunner configure(ApplicationContextRunner application) {
    return application.withBean(Service.class).withBean(ManualScheduler.class);
  }

  @Override
  Way way(ApplicationContext context) {
    return scheduledRun(context);
  }

  static Way scheduledRun(ApplicationContext context) {
    Runnable task = context.getBean(ManualScheduler.class).task;
    return (name, work) -> call(task, work);
  }

  private static void call(Runnable job, Runnable work) {
    WORK.set(work);
    try {
      job.run();
    } finally {
      WORK.remove();
    }
  }

  @Override
  boolean waits() {
    return false;
  }

  /** A scheduled run might be cut off, so a stopping instance leaves it to the others. */
  @Test
  @Override
  void close_letsBeansLockWhileTheyStopAndAreDestroyed() {
    Hooks hooks = new Hooks();
    application()
        .withBean(Hooks.class, () -> hooks)
        .run(context -> {
          Way way = way(context);
          Service service = context.getBean(Service.class);
          List<String> runs = new ArrayList<>();
          CompletableFuture<List<String>> atStop =
              hooks.onStop(() -> {
                way.hold(NAME, () -> runs.add("scheduled"));
                call(service::run, () -> runs.add("direct"));
                return runs;
              });

          context.close();

          assertThat(atStop).isCompletedWithValue(List.of("direct"));
        });
  }

  /** A job has one name, which is checked at the start. */
  @Test
  @Override
  void oddName_isLocked_orRefusedWithTheCause() {
    application()
        .withPropertyValues("job.name=}brace")
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("must not begin with '}'"));
  }

  /** Not a test here: a job waits for its record, not for its lock. See DistributedJobTest. */
  @Override
  void redisThatStallsBeyondTheRequestTimeout_onlyDelaysTheWork() {}

  /** Not a test here: a quorum is refused at the start. See JobSetupTest. */
  @Override
  void quorum_holdsTheLock_andAShutdownDoesNotFreeIt() {}
}
