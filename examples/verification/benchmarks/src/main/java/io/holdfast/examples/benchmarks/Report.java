package io.holdfast.examples.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The results of a run: the rows with their verdicts, and the measured series. */
final class Report {

  private final List<Row> rows = new ArrayList<>();
  private final List<Series> series = new ArrayList<>();
  private final List<RatioTable.Result> features = new ArrayList<>();

  void add(RatioTable.Result feature) {
    features.add(feature);
  }

  void add(Row row) {
    rows.add(row);
  }

  void add(Series found) {
    series.add(found);
  }

  void addAll(Report other) {
    rows.addAll(other.rows);
    series.addAll(other.series);
    features.addAll(other.features);
  }

  List<Row> rows() {
    return List.copyOf(rows);
  }

  List<Series> series() {
    return List.copyOf(series);
  }

  List<RatioTable.Result> features() {
    return List.copyOf(features);
  }

  long count(Row.Verdict verdict) {
    return rows.stream().filter(row -> row.verdict() == verdict).count();
  }

  /** Returns whether every case ran, and none had a wrong result. Slowness is no failure. */
  boolean isCorrect() {
    return count(Row.Verdict.WRONG) == 0 && count(Row.Verdict.NOT_MEASURED) == 0;
  }

  /** Formats a figure, with fewer decimals for larger numbers. */
  static String figure(double figure) {
    double size = Math.abs(figure);
    return String.format(Locale.ROOT, size >= 100 ? "%,.0f" : size >= 10 ? "%.1f" : "%.2f", figure);
  }

  /** Formats the median of some figures, and their lower and upper quartile. */
  static String withQuartiles(List<Double> figures) {
    List<Double> sorted = figures.stream().sorted().toList();
    int quarter = (sorted.size() - 1) / 4;
    return "%s (%s–%s)"
        .formatted(
            figure(Median.of(sorted)),
            figure(sorted.get(quarter)),
            figure(sorted.get(sorted.size() - 1 - quarter)));
  }

  /** Formats a ratio like {@link #figure}. */
  static String times(double ratio) {
    return figure(ratio) + "x";
  }

  /** The medians of all contenders except Holdfast. */
  static String medians(Series found) {
    return found.contenders().stream()
        .filter(name -> !name.equals(Contender.HOLDFAST.name()))
        .map(name -> name + " " + figure(found.median(name)))
        .collect(Collectors.joining(", "));
  }

  /** The ratio of each other contender to that contender. */
  static String ratios(Series found, String to) {
    return found.contenders().stream()
        .filter(name -> !name.equals(Contender.HOLDFAST.name()) && !name.equals(to))
        .map(name -> name + " " + times(found.ratio(name, to)))
        .collect(Collectors.joining(", "));
  }
}
