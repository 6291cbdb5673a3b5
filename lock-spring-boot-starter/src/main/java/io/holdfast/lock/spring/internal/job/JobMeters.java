package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.lock.spring.internal.job.JobReport.Skip;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import java.util.EnumSet;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.factory.BeanFactory;

/** The meters of a job. Loaded only if Micrometer is on the class path. */
final class JobMeters {

  /** Limits the requests that scrapes cause. */
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Job job;
  private final long createdNanos;
  private final AtomicBoolean isRefreshing = new AtomicBoolean();

  private JobMeters(Job job) {
    this.job = job;
    this.createdNanos = job.nanoTime();
  }

  /** Registers the meters of a job, if the application has a registry. */
  static void register(Job job, BeanFactory beans) {
    beans.getBeanProvider(MeterRegistry.class).ifUnique(new JobMeters(job)::bindTo);
  }

  private void bindTo(MeterRegistry registry) {
    for (Result result : EnumSet.complementOf(EnumSet.of(Result.RUNNING))) {
      counter("holdfast.job.runs", "result", result)
          .description("Runs of a job that have ended on this instance")
          .register(registry);
    }
    for (Skip reason : Skip.values()) {
      counter("holdfast.job.skips", "reason", reason)
          .description("Scheduled calls of a job that this instance has not run")
          .register(registry);
    }
    TimeGauge.builder("holdfast.job.success.age", this::successAgeMillis, TimeUnit.MILLISECONDS)
        .description("Time since the last successful run of a job on any instance")
        .tag("name", job.name())
        .register(registry);
  }

  /** The tag is not called "job", because Prometheus uses that label for the scraped target. */
  private FunctionCounter.Builder<Job> counter(String meter, String tag, Enum<?> outcome) {
    return FunctionCounter.builder(meter, job, counted -> counted.count(outcome))
        .tag("name", job.name())
        .tag(tag, outcome.name().toLowerCase(Locale.ROOT));
  }

  /**
   * Returns the age as of the last reply, and requests a newer one without waiting for it. Counts
   * from the start of this instance if it knows of no success, so that an alert still fires.
   */
  private double successAgeMillis() {
    Job.LastSuccess known = job.lastSuccess();
    long now = job.nanoTime();
    if ((known == null || now - known.atNanos() > REFRESH_NANOS)
        && isRefreshing.compareAndSet(false, true)) {
      job.report().thenRun(() -> isRefreshing.set(false));
    }
    if (known == null) {
      return Double.NaN;
    }
    return known.ageMillis() == JobRecord.NONE
        ? (now - createdNanos) / 1e6
        : known.ageMillis() + (now - known.atNanos()) / 1e6;
  }
}
