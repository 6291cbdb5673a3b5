package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockUnavailableException;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ErrorHandler;
import org.springframework.util.ReflectionUtils;

/**
 * Chooses the exception that the scheduler gets in each period of an outage of one job. Spring's
 * default {@link ErrorHandler} only logs it, so after the first failure it gets a copy that takes
 * three lines. An application's own handler may read the causes, and always gets the original.
 * Thread-safe.
 */
final class OutageReports {

  private final Supplier<Collection<TaskScheduler>> schedulers;
  private final AtomicBoolean hasReported = new AtomicBoolean();

  /**
   * Creates the reports of one job.
   *
   * @param schedulers supplies all schedulers that may run the job
   */
  OutageReports(Supplier<Collection<TaskScheduler>> schedulers) {
    this.schedulers = schedulers;
  }

  LockException toReport(LockException failure) {
    return hasReported.getAndSet(true)
            && schedulers.get().stream().noneMatch(OutageReports::mayHaveOwnHandler)
        ? withoutStackTraces(failure)
        : failure;
  }

  /** Ends the outage. */
  void onRecovery() {
    hasReported.set(false);
  }

  /** Spring's schedulers have no getter for their handler. */
  private static boolean mayHaveOwnHandler(TaskScheduler scheduler) {
    Field handler = ReflectionUtils.findField(scheduler.getClass(), null, ErrorHandler.class);
    return handler == null
        || !handler.trySetAccessible()
        || ReflectionUtils.getField(handler, scheduler) != null;
  }

  private static LockException withoutStackTraces(LockException failure) {
    String cause =
        String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure).getMessage());
    LockException copy =
        new LockUnavailableException(
            failure.lockName(),
            "Redis",
            Job.isPermanent(failure)
                ? BackendException.permanentFailure(cause, null)
                : BackendException.transientFailure(cause, null));
    copy.setStackTrace(new StackTraceElement[0]);
    return copy;
  }
}
