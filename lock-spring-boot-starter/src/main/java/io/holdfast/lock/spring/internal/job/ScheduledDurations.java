package io.holdfast.lock.spring.internal.job;

import java.lang.reflect.Method;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Reads the durations of {@code @Scheduled} as the application's version of Spring does. */
final class ScheduledDurations {

  private static final String PARSER =
      "org.springframework.format.datetime.standard.DurationFormatterUtils";
  private static final String UNIT = "org.springframework.format.annotation.DurationFormat$Unit";

  private ScheduledDurations() {}

  /** Returns the text as a duration, or the number if the text is blank. */
  static Duration of(long number, String text, TimeUnit unit) {
    if (text.isBlank()) {
      return Duration.of(number, unit.toChronoUnit());
    }
    ClassLoader loader = Scheduled.class.getClassLoader();
    if (ClassUtils.isPresent(PARSER, loader)) {
      return parseAsSpring(text, unit, loader);
    }
    // Spring 6.1 accepts only a number, or ISO 8601.
    return text.matches("(?i)[-+]?P.*")
        ? Duration.parse(text)
        : Duration.of(Long.parseLong(text), unit.toChronoUnit());
  }

  /** Also parses durations such as {@code 2h}. By reflection, because it needs Spring 6.2. */
  private static Duration parseAsSpring(String text, TimeUnit unit, ClassLoader loader) {
    Class<?> units = ClassUtils.resolveClassName(UNIT, loader);
    Method convert = ClassUtils.getMethod(units, "fromChronoUnit", ChronoUnit.class);
    Method parse =
        ClassUtils.getMethod(
            ClassUtils.resolveClassName(PARSER, loader), "detectAndParse", String.class, units);
    Object defaultUnit = ReflectionUtils.invokeMethod(convert, null, unit.toChronoUnit());
    return (Duration)
        Objects.requireNonNull(ReflectionUtils.invokeMethod(parse, null, text, defaultUnit));
  }
}
