package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/**
 * A job with a minimum time that fails and is repeated, for example by {@code @Retryable}, which is
 * outside the lock.
 */
@Tag("ci")
class FailedJobTest extends LockFixture {

  /** Fails twice, and then succeeds. */
  static class Job {

    private final AtomicInteger runs = new AtomicInteger();

    @DistributedLock(name = "job", waitTime = "0s", minHold = "10m", onFailure = OnFailure.SKIP)
    public String run() {
      return result();
    }

    @DistributedLock(name = "job", waitTime = "0s", minHold = "10m")
    public Mono<String> runReactive() {
      return Mono.fromSupplier(this::result);
    }

    @DistributedLock(name = "short", waitTime = "0s", minHold = "1s")
    public void runShort() {
      throw new IllegalStateException("mail server is away");
    }

    private String result() {
      if (runs.incrementAndGet() < 3) {
        throw new IllegalStateException("mail server is away");
      }
      return "sent";
    }
  }

  private static void withJob(Consumer<Job> test) {
    application()
        .withBean(Job.class)
        .run(context -> {
          test.accept(context.getBean(Job.class));
          forceRelease("job");
        });
  }

  private static void assertFails(Runnable run) {
    assertThatThrownBy(run::run)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("mail server is away");
  }

  @Test
  void failedRun_canBeRepeatedAtOnce() {
    withJob(job -> {
      assertFails(job::run);
      assertFails(job::run);
      assertThat(job.run()).isEqualTo("sent");
    });
  }

  @Test
  void failedReactiveRun_canBeRepeatedAtOnce() {
    withJob(job -> {
      assertFails(() -> job.runReactive().block());
      assertFails(() -> job.runReactive().block());
      assertThat(job.runReactive().block()).isEqualTo("sent");
    });
  }

  @Test
  void failedRun_excludesOthersForItsMinimumTime() {
    withJob(job -> {
      assertFails(job::run);
      assertThat(isFree("job")).isFalse();
    });
  }

  @Test
  void failedRun_excludesOthersAfterTheEndOfTheApplication() {
    application().withBean(Job.class).run(context -> assertFails(context.getBean(Job.class)::run));
    assertThat(isFree("job")).isFalse();
    forceRelease("job");
  }

  @Test
  void successfulRun_cannotBeRepeatedForItsMinimumTime() {
    withJob(job -> {
      assertFails(job::run);
      assertFails(job::run);
      job.run();
      assertThat(job.run()).isNull();
    });
  }

  @Test
  void lockOfAFailedRun_isFreeAfterItsMinimumTime() {
    withJob(job -> {
      assertFails(job::runShort);
      Awaitility.await().until(() -> isFree("short"));
    });
  }
}
