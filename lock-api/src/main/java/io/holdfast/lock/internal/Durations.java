package io.holdfast.lock.internal;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.StringJoiner;

/**
 * Writes durations for log lines and exceptions: {@code 1 s} instead of {@code PT1S}. Output that
 * programs read keeps the ISO 8601 form.
 */
public final class Durations {

  private Durations() {}

  /**
   * Returns a duration rounded down to its two largest units, such as {@code 237 ms}, {@code 3.3 s}
   * or {@code 3 h 12 min}. Use this form for a time that was measured or calculated.
   */
  public static String rounded(Duration duration) {
    if (duration.isNegative()) {
      return "-" + rounded(magnitude(duration));
    }
    long seconds = duration.toSeconds();
    int millis = duration.toMillisPart();
    if (seconds == 0) {
      return millis + " ms";
    }
    if (seconds < 10 && millis >= 100) {
      return seconds + "." + millis / 100 + " s";
    }
    if (seconds < 60) {
      return seconds + " s";
    }
    if (duration.toHours() == 0) {
      return twoUnits(duration.toMinutes(), " min", duration.toSecondsPart(), " s");
    }
    return duration.toDays() == 0
        ? twoUnits(duration.toHours(), " h", duration.toMinutesPart(), " min")
        : twoUnits(duration.toDays(), " d", duration.toHoursPart(), " h");
  }

  /**
   * Returns a duration without rounding, such as {@code 1.25 s} or {@code 1 min 0.001 s}. Use this
   * form for a setting or a limit, so that a rejected value never looks like the limit it exceeds.
   */
  public static String exact(Duration duration) {
    if (duration.isNegative()) {
      return "-" + exact(magnitude(duration));
    }
    if (duration.toSeconds() == 0) {
      return decimal(duration.toNanos(), 6) + " ms";
    }
    // Many limits are one day, which the manual writes as 24 h.
    long days = duration.toDays() < 2 ? 0 : duration.toDays();
    long hours = duration.minusDays(days).toHours();
    long nanos = duration.minusMinutes(duration.toMinutes()).toNanos();
    StringJoiner text = new StringJoiner(" ");
    if (days > 0) {
      text.add(days + " d");
    }
    if (hours > 0) {
      text.add(hours + " h");
    }
    if (duration.toMinutesPart() > 0) {
      text.add(duration.toMinutesPart() + " min");
    }
    if (nanos > 0) {
      text.add(decimal(nanos, 9) + " s");
    }
    return text.toString();
  }

  /**
   * Returns the value of a parameter if it is within the limits, which are inclusive.
   *
   * @throws IllegalArgumentException otherwise; the message names parameter, limits and value
   */
  public static Duration requireWithin(
      String parameter, Duration value, Duration min, Duration max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be %s to %s, was %s".formatted(parameter, exact(min), exact(max), exact(value)));
    }
    return value;
  }

  /** Negates a negative duration. The most negative duration has no positive counterpart. */
  private static Duration magnitude(Duration negative) {
    return negative.toSeconds() == Long.MIN_VALUE
        ? Duration.ofSeconds(Long.MAX_VALUE)
        : negative.negated();
  }

  private static String twoUnits(long large, String largeUnit, long small, String smallUnit) {
    return large + largeUnit + (small == 0 ? "" : " " + small + smallUnit);
  }

  private static String decimal(long unscaled, int scale) {
    return BigDecimal.valueOf(unscaled, scale).stripTrailingZeros().toPlainString();
  }
}
