package io.holdfast.lock.spring.internal.job;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/** Reads the durations of {@code @Scheduled} as Spring does. */
final class ScheduledDurations {

  private ScheduledDurations() {}

  /** Returns the text as a duration, or the number if the text is blank. */
  static Duration of(long number, String text, TimeUnit unit) {
    return text.isBlank()
        ? Duration.of(number, unit.toChronoUnit())
        : DurationFormatterUtils.detectAndParse(
            text, DurationFormat.Unit.fromChronoUnit(unit.toChronoUnit()));
  }
}
