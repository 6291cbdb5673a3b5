package io.holdfast.examples.benchmarks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoubleBinaryOperator;

/**
 * One metric of one case: a figure for each contender and round.
 *
 * <p>On a noisy machine, absolute figures vary between rounds. Therefore contenders are compared
 * within each round, and the median of these ratios is reported.
 */
final class Series {

  private final String title;
  private final String unit;
  private final Map<String, List<Double>> figures = new LinkedHashMap<>();

  Series(String title, String unit) {
    this.title = title;
    this.unit = unit;
  }

  /** The metric and where it was measured. */
  String title() {
    return title;
  }

  String unit() {
    return unit;
  }

  /** Adds the contender's figure for the next round. */
  void add(String contender, double figure) {
    figures.computeIfAbsent(contender, any -> new ArrayList<>()).add(figure);
  }

  List<String> contenders() {
    return List.copyOf(figures.keySet());
  }

  boolean has(String contender) {
    return figures.containsKey(contender);
  }

  /** The contender's figures by round. */
  List<Double> rounds(String contender) {
    return Objects.requireNonNull(
        figures.get(contender), () -> contender + " was not measured: " + title);
  }

  double median(String contender) {
    return Median.of(rounds(contender));
  }

  /** The median over all rounds of the ratio of both contenders. */
  double ratio(String contender, String other) {
    return Median.of(ratios(contender, other));
  }

  /** The ratio of both contenders in each round. */
  List<Double> ratios(String contender, String other) {
    return compare(contender, other, (one, another) -> one / another);
  }

  /** The median over all rounds of the difference between both contenders. */
  double difference(String contender, String other) {
    return Median.of(compare(contender, other, (one, another) -> one - another));
  }

  private List<Double> compare(String contender, String other, DoubleBinaryOperator comparison) {
    List<Double> ones = rounds(contender);
    List<Double> others = rounds(other);
    List<Double> compared = new ArrayList<>();
    for (int i = 0; i < Math.min(ones.size(), others.size()); i++) {
      compared.add(comparison.applyAsDouble(ones.get(i), others.get(i)));
    }
    return compared;
  }
}
