package io.holdfast.examples.persistencelab;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * A measured time for each program, side by side.
 *
 * @param medians by program; the real server may be missing
 */
record Figures(Map<Program, Duration> medians) {

  /**
   * A single measurement of a program.
   *
   * @param <T> the type of the result
   */
  @FunctionalInterface
  interface Measurement<T> {
    T of(Program program) throws InterruptedException;
  }

  /**
   * Measures that number of times. The programs take turns so that other load on the machine
   * affects them equally.
   */
  static <T> Map<Program, List<T>> measure(int rounds, Measurement<T> measurement)
      throws InterruptedException {
    Map<Program, List<T>> all = new EnumMap<>(Program.class);
    List<Program> programs = Program.available();
    for (int round = 0; round < rounds; round++) {
      for (Program program : programs) {
        all.computeIfAbsent(program, any -> new ArrayList<>()).add(measurement.of(program));
      }
    }
    return all;
  }

  /** The medians of one component of the results. */
  static <T> Figures medians(Map<Program, List<T>> all, Function<T, Duration> part) {
    Map<Program, Duration> medians = new EnumMap<>(Program.class);
    all.forEach((program, each) ->
        medians.put(program, median(each.stream().map(part).toArray(Duration[]::new))));
    return new Figures(medians);
  }

  /** Subtracts the other times, with a minimum of zero. */
  Figures minus(Figures others) {
    Map<Program, Duration> rest = new EnumMap<>(Program.class);
    medians.forEach((program, time) -> {
      Duration more = time.minus(others.medians.getOrDefault(program, Duration.ZERO));
      rest.put(program, more.isNegative() ? Duration.ZERO : more);
    });
    return new Figures(rest);
  }

  static Duration median(Duration... times) {
    Duration[] sorted = times.clone();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }

  /** The time of the embedded server. */
  Duration embedded() {
    return medians.getOrDefault(Program.THIS, Duration.ZERO);
  }

  /** The columns of a table: the embedded server, the real one, and the ratio of both. */
  String columns() {
    Duration real = medians.get(Program.REAL);
    return real == null
        ? "%14s%14s%8s".formatted(text(embedded()), "-", "-")
        : "%14s%14s%8s"
            .formatted(
                text(embedded()),
                text(real),
                String.format(
                    Locale.ROOT,
                    "%.2f",
                    (double) embedded().toNanos() / Math.max(1, real.toNanos())));
  }

  static String text(Duration time) {
    return time.toMillis() >= 10
        ? time.toMillis() + " ms"
        : String.format(Locale.ROOT, "%.2f ms", time.toNanos() / 1e6);
  }
}
