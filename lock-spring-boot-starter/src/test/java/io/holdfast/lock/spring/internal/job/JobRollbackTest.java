package io.holdfast.lock.spring.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.job.JobSchedule.Cron;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.support.CronTrigger;

/** A run that has lost its lease rolls back as soon as another run can have begun. */
class JobRollbackTest extends JobFixture {

  private CallLease run;

  JobRollbackTest() {
    work =
        () -> {
          run = CallLease.current();
          return new CompletableFuture<>();
        };
  }

  private boolean rollsBackAt(long millis) {
    advanceTo(millis);
    return run.rollsBackOnLoss();
  }

  @Test
  void interval_rollsBack() {
    start(DELAY);

    assertThat(rollsBackAt(SECOND)).isTrue();
  }

  @Test
  void cron_rollsBackFromItsNextTimeOn() {
    start(CRON);

    assertThat(rollsBackAt(2 * MINUTE - 1)).isFalse();
    assertThat(rollsBackAt(2 * MINUTE)).isTrue();
  }

  @Test
  void cron_rollsBackFromTheNextTimeOfAnotherScheduleOn() {
    start(CRON, new Cron(new CronTrigger("30 1 * * * *"), ZoneOffset.UTC));

    assertThat(rollsBackAt(MINUTE + 29 * SECOND)).isFalse();
    assertThat(rollsBackAt(MINUTE + 30 * SECOND)).isTrue();
  }

  @Test
  void cronWithCatchUp_rollsBack() {
    catchUp = new CatchUp(10 * MINUTE, /* repeatIfCutOff= */ false);
    start(CRON);

    assertThat(rollsBackAt(MINUTE + SECOND)).isTrue();
  }
}
