package io.holdfast.lock.spring.core.job;

import static java.time.temporal.ChronoUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.coroutines.SuspendingJob;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** The scheduled time that a job's method reads. */
@Tag("ci")
class CurrentJobTest extends VirtualJobs {

  private final Instant nextHour = time.now().truncatedTo(HOURS).plus(HOUR);
  private final List<Optional<Instant>> seen = new CopyOnWriteArrayList<>();

  static class EagerMono extends Base {
    EagerMono(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Scheduled(cron = "0 0 * * * *")
    @DistributedJob("job")
    public Mono<?> run() {
      return Mono.fromFuture(work.get());
    }
  }

  static class Steps {
    @DistributedLock("step")
    public Optional<Instant> locked() {
      return CurrentJob.scheduledTime();
    }

    @Scheduled(cron = "-")
    @DistributedJob("other")
    public Optional<Instant> otherJob() {
      return CurrentJob.scheduledTime();
    }
  }

  CurrentJobTest() {
    work.body = () -> CompletableFuture.completedFuture(seen.add(CurrentJob.scheduledTime()));
  }

  @ParameterizedTest
  @ValueSource(classes = {Cron.class, EagerMono.class, SuspendingJob.class})
  void scheduledTime_atTheStartOfACronJob_isTheTimeOfTheExpression(Class<?> job) {
    start(List.of(job), Duration.ofSeconds(-20));

    time.advance(HOUR);

    assertThat(seen).containsExactly(Optional.of(nextHour));
    assertThat(CurrentJob.scheduledTime()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(classes = {Cron.class, SuspendingJob.class})
  void scheduledTime_reachesANestedLockedCall_butNoDirectCallOfAnotherJob(Class<?> job) {
    Steps steps = start(List.of(job, Steps.class), Duration.ZERO).getBean(Steps.class);
    work.once(() -> seen.addAll(List.of(steps.locked(), steps.otherJob())));

    time.advance(HOUR);

    assertThat(seen).startsWith(Optional.of(nextHour), Optional.empty());
  }

  @Test
  void scheduledTime_inADirectCall_isEmpty() {
    start(Cron.class).getBean(Cron.class).run();

    assertThat(seen).containsExactly(Optional.empty());
  }

  @Test
  void scheduledTime_ofAFixedRate_isEmpty() {
    start(Rate.class);

    time.advance(MINUTE);

    assertThat(seen).containsExactly(Optional.empty());
  }

  @Test
  void scheduledTime_withLocksSwitchedOff_isEmpty() {
    start(OfMono.class, "holdfast.lock.enabled=false");

    time.advance(HOUR);

    assertThat(seen).containsExactly(Optional.empty());
  }
}
