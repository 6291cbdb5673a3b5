package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.internal.job.JobSchedule.Interval;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringValueResolver;

/** Finds schedules that work on one instance, but not for a job that instances share. */
final class ScheduleCheck {

  private static final Logger LOG = LoggerFactory.getLogger(DistributedJob.class.getName());

  /** Misses a random choice between two values in one of 500 starts. */
  private static final int SAMPLES = 10;

  /** Longer times mean "never", as does {@code Integer.MAX_VALUE} milliseconds, or 25 days. */
  private static final Duration LONGEST_PERIOD = Duration.ofDays(3_650);

  private ScheduleCheck() {}

  static void run(Job job, List<JobSchedule> schedules, StringValueResolver values) {
    for (Scheduled each : job.method().schedules()) {
      Stream<String> samples = Stream.generate(() -> JobSchedule.resolve(each.cron(), values));
      if (samples.limit(SAMPLES).distinct().count() > 1) {
        throw job.method()
            .invalid(
                "its cron \"%s\" has a different value each time, so every instance would run the job"
                    .formatted(each.cron()),
                "Replace the random value with one that all instances share");
      }
    }
    if (schedules.stream()
            .anyMatch(each -> each instanceof Interval interval && meansNever(interval.period()))
        && job.method().schedules().stream().noneMatch(each -> isSwitchedOff(each, values))
        && !AnnotatedElementUtils.hasAnnotation(job.method().method(), EventListener.class)) {
      LOG.warn(
          "Job '{}' runs at its first deployment, but not at each start, because its very long"
              + " period counts from the last run of any instance. Replace that schedule with"
              + " @Scheduled(cron = \"-\"), and add @EventListener(ApplicationReadyEvent.class)",
          job.name());
    }
  }

  private static boolean isSwitchedOff(Scheduled schedule, StringValueResolver values) {
    String text = JobSchedule.resolve(schedule.initialDelayString(), values);
    return meansNever(ScheduledDurations.of(schedule.initialDelay(), text, schedule.timeUnit()));
  }

  private static boolean meansNever(Duration time) {
    return time.compareTo(LONGEST_PERIOD) > 0 || time.toMillis() == Integer.MAX_VALUE;
  }
}
