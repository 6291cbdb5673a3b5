package io.holdfast.lock.spring;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.job.TimerCall;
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
   * <p>Read the time at the start of the job's method, and pass it on. The time is not visible on
   * other threads, in reactive operators that run later, or after a {@code suspend} function has
   * suspended. A reactive {@code @Transactional} can move the whole method to another thread, so
   * put that annotation on a method that the job calls.
   */
  public static Optional<Instant> scheduledTime() {
    for (CallLease call = CallLease.current(); call != null; call = call.outer()) {
      if (call.isOfJob()) {
        return Optional.ofNullable(call.scheduledTime());
      }
    }
    // A suspend function starts after the interceptor has returned, but within the scheduler's
    // task.
    return Optional.ofNullable(TimerCall.scheduledTime());
  }
}
