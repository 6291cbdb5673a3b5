package io.holdfast.lock.spring.internal.job;

import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.support.ScheduledMethodRunnable;

/**
 * A task of Spring's scheduler that may call a job.
 *
 * @param runnable the task
 * @param candidates supplies the jobs that it may call
 * @param isNamed whether it has the name of their method. Otherwise it only has their schedule
 */
record JobTask(Runnable runnable, Supplier<List<Job>> candidates, boolean isNamed) {

  List<Job> jobs() {
    return candidates.get();
  }

  /** Returns an action that schedulers, the actuator and tracing agents take for this task. */
  Runnable as(Runnable action) {
    Unnamed plain = new Unnamed(this, action);
    for (Job job : isNamed ? jobs() : List.<Job>of()) {
      Object bean = job.bean();
      if (bean != null) {
        return new Named(bean, job.method().method(), plain);
      }
    }
    return plain;
  }

  /** Returns an action for the same scheduler that is no call, and must not be traced or locked. */
  Runnable beside(Runnable action) {
    return new Unnamed(this, action);
  }

  @Override
  public String toString() {
    return runnable.toString();
  }

  /** OpenTelemetry's agent names a span after the method of a task of this class. */
  private static final class Named extends ScheduledMethodRunnable {

    private final Unnamed delegate;

    Named(Object bean, Method method, Unnamed delegate) {
      super(bean, method, delegate.getQualifier(), () -> ObservationRegistry.NOOP);
      this.delegate = delegate;
    }

    @Override
    public void run() {
      delegate.run();
    }

    @Override
    public boolean isLongLived() {
      return delegate.isLongLived();
    }

    @Override
    public String toString() {
      return delegate.toString();
    }
  }

  private record Unnamed(JobTask task, Runnable action) implements SchedulingAwareRunnable {

    @Override
    public void run() {
      action.run();
    }

    @Override
    public boolean isLongLived() {
      return task.runnable instanceof SchedulingAwareRunnable aware && aware.isLongLived();
    }

    /** Returns the scheduler that {@code @Scheduled} names. */
    @Override
    public @Nullable String getQualifier() {
      return task.runnable instanceof SchedulingAwareRunnable aware ? aware.getQualifier() : null;
    }

    @Override
    public String toString() {
      return task.toString();
    }
  }
}
