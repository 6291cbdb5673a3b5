package io.holdfast.lock.spring;

import io.holdfast.lock.spring.internal.job.ScheduledTime;
import java.time.Instant;
import java.util.Optional;

/** Describes the run of a {@link DistributedJob} on the current thread. Thread-safe. */
public final class CurrentJob {

  private CurrentJob() {}

  /**
   * Returns the time for which the current run of a {@code cron} job was scheduled. A punctual run,
   * a late run and a repetition get the same time, on every instance. The locked methods that the
   * job calls get it, too.
   *
   * <p>The result is empty in a direct call of a job, in a run of a {@code fixedRate} or {@code
   * fixedDelay} schedule, outside a job, and with {@code holdfast.lock.enabled=false}. This method
   * never throws.
   *
   * <p>Read the time at the start of the job's method, and pass it on. Code that runs later or on
   * another thread may not see it, even in a locked method. Examples are the bodies of {@code
   * Mono.defer} and of Kotlin's {@code flow}.
   */
  public static Optional<Instant> scheduledTime() {
    return Optional.ofNullable(ScheduledTime.current());
  }
}
