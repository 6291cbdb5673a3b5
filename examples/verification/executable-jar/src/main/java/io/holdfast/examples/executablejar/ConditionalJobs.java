package io.holdfast.examples.executablejar;

import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.DistributedJob;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Two jobs for the live instance, which report their scheduled times, and one for any instance. */
@Component
@Profile("jobs")
class ConditionalJobs {

  static final String EACH_SECOND = "job of each second";
  static final String WITH_CATCH_UP = "job with catchUp";
  static final String ANYWHERE = "job without a condition";

  private final Journal journal;

  ConditionalJobs(Journal journal) {
    this.journal = journal;
  }

  @Scheduled(cron = "* * * * * *")
  @DistributedJob(condition = "@deployment.live")
  public void eachSecond() {
    journal.add(EACH_SECOND, CurrentJob.scheduledTime().orElseThrow());
  }

  @Scheduled(cron = "*/3 * * * * *")
  @DistributedJob(condition = "@deployment.live", catchUp = "1m")
  public void withCatchUp() {
    journal.add(WITH_CATCH_UP, CurrentJob.scheduledTime().orElseThrow());
  }

  @Scheduled(cron = "* * * * * *")
  @DistributedJob
  public void anywhere() {
    journal.add(ANYWHERE, CurrentJob.scheduledTime().orElseThrow());
  }
}
