package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.util.StringValueResolver;

/**
 * One {@link Scheduled} annotation of a method. Its {@code toString()} identifies it in the job's
 * record. Times are milliseconds since 1970.
 */
sealed interface JobSchedule {

  /** Limits periods, because {@code fixedDelay = Long.MAX_VALUE} is a common way to say "once". */
  long MAX_PERIOD_MILLIS = Duration.ofDays(36_500).toMillis();

  /** Returns the length of the period that begins at the time. */
  long periodMillis(long from);

  /** Returns the schedule for a message. Unlike {@code toString()}, this text may change. */
  default String describe() {
    return toString();
  }

  /** Returns whether the application has {@code @EnableScheduling}. */
  static boolean isEnabledIn(ListableBeanFactory beans) {
    return beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false).length
        > 0;
  }

  /**
   * Returns the repeating schedules of a method, without those that are disabled. They identify
   * schedules only: when a method runs is taken from Spring's scheduler.
   *
   * @param values resolves placeholders and expressions
   */
  static List<JobSchedule> declaredBy(LockedMethod locked, StringValueResolver values) {
    List<JobSchedule> schedules = new ArrayList<>();
    for (Scheduled each : locked.schedules()) {
      String cron = resolve(each.cron(), values);
      if (!cron.isEmpty() && !cron.equals(Scheduled.CRON_DISABLED)) {
        schedules.add(new Cron(new CronTrigger(cron), ZoneId.systemDefault()));
      }
      Duration rate =
          ScheduledDurations.of(
              each.fixedRate(), resolve(each.fixedRateString(), values), each.timeUnit());
      if (!rate.isNegative()) {
        schedules.add(new Interval(rate, false));
      }
      Duration delay =
          ScheduledDurations.of(
              each.fixedDelay(), resolve(each.fixedDelayString(), values), each.timeUnit());
      if (!delay.isNegative()) {
        schedules.add(new Interval(delay, true));
      }
    }
    return schedules;
  }

  static String resolve(String text, StringValueResolver values) {
    return Objects.requireNonNullElse(values.resolveStringValue(text), "");
  }

  /**
   * A {@code fixedRate} or a {@code fixedDelay}.
   *
   * @param period the time between two runs
   * @param isDelay whether it counts from the end of a run, instead of its start
   */
  record Interval(Duration period, boolean isDelay) implements JobSchedule {

    @Override
    public long periodMillis(long from) {
      return Math.min(TimeUnit.MILLISECONDS.convert(period), MAX_PERIOD_MILLIS);
    }

    @Override
    public String describe() {
      return attribute() + " " + Durations.exact(period);
    }

    @Override
    public String toString() {
      return attribute() + " " + period;
    }

    private String attribute() {
      return isDelay ? "fixedDelay" : "fixedRate";
    }
  }

  /**
   * A cron expression. Spring's trigger computes all times, so zones and summer time are Spring's.
   *
   * @param trigger the expression, perhaps with a zone
   * @param defaultZone the zone of the scheduler, for a trigger without one
   */
  record Cron(CronTrigger trigger, ZoneId defaultZone) implements JobSchedule {

    /** Returns the first scheduled time after the given one. */
    long next(long after) {
      Clock clock = Clock.fixed(Instant.ofEpochMilli(after), defaultZone);
      Instant next = trigger.nextExecution(new SimpleTriggerContext(clock));
      return next == null ? after + MAX_PERIOD_MILLIS : next.toEpochMilli();
    }

    /** Returns the last scheduled time up to the given one, by binary search. */
    long last(long upTo) {
      long low = upTo - MAX_PERIOD_MILLIS;
      long high = upTo;
      // Invariant: next(low) <= upTo < next(high). Scheduled times are whole seconds.
      while (high - low > 1_000) {
        long middle = low + (high - low) / 2;
        if (next(middle) <= upTo) {
          low = middle;
        } else {
          high = middle;
        }
      }
      return next(low);
    }

    @Override
    public long periodMillis(long from) {
      return next(from) - from;
    }

    @Override
    public String toString() {
      return "cron " + trigger.getExpression().strip().replaceAll("\\s+", " ");
    }
  }
}
