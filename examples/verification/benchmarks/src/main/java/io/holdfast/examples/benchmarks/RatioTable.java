package io.holdfast.examples.benchmarks;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The features as two Markdown tables: their ratios, worst first, and the times of all peers. */
final class RatioTable {

  private static final String BLOCKING = LockFeatures.BLOCKING;

  /**
   * The times of one feature.
   *
   * @param bySite on loopback, and behind the network
   */
  record Result(String title, List<Lineup.Entry> entries, List<Series> bySite) {

    List<String> named(Lineup.Role role) {
      return entries.stream().filter(one -> one.role() == role).map(Lineup.Entry::name).toList();
    }
  }

  /** One interface of a feature. */
  private record Line(Result result, Lineup.Entry ours) {

    /** Returns the adapter's own library, or else the fastest peer, or else the baseline. */
    String rival(Series times) {
      if (ours.rival() != null) {
        return ours.rival();
      }
      List<String> peers = result.named(Lineup.Role.PEER);
      List<String> rivals = peers.isEmpty() ? result.named(Lineup.Role.BASELINE) : peers;
      return Collections.min(rivals, Comparator.comparingDouble(times::median));
    }

    double ratio(Series times) {
      return times.ratio(ours.name(), rival(times));
    }

    double worstRatio() {
      return result.bySite().stream().mapToDouble(this::ratio).max().orElseThrow();
    }

    String text() {
      List<String> cells = new ArrayList<>(List.of(result.title(), ours.name()));
      List<String> rivals = result.bySite().stream().map(this::rival).distinct().toList();
      cells.add(String.join("; ", rivals));
      for (Series times : result.bySite()) {
        cells.add(Report.figure(times.median(ours.name())));
        cells.add(Report.withQuartiles(times.ratios(ours.name(), rival(times))));
      }
      return row(cells);
    }
  }

  private final List<Result> results;

  RatioTable(List<Result> results) {
    this.results = results;
  }

  /** Returns an empty text if no feature was measured. */
  String text() {
    return results.isEmpty() ? "" : ratios() + "\n" + peers();
  }

  private String ratios() {
    StringBuilder text = new StringBuilder();
    text.append("| feature | interface | beside | loopback, µs | ratio | 1 ms, µs | ratio |\n");
    text.append("|---|---|---|--:|--:|--:|--:|\n");
    results.stream()
        .flatMap(result ->
            result.entries().stream()
                .filter(entry -> entry.role() == Lineup.Role.HOLDFAST)
                .map(entry -> new Line(result, entry)))
        .sorted(Comparator.comparingDouble(Line::worstRatio).reversed())
        .forEach(line -> text.append(line.text()));
    return text.toString();
  }

  /** Lists the features that have more contenders than the first table can show. */
  private String peers() {
    StringBuilder text = new StringBuilder();
    text.append("| feature | library | loopback, µs | 1 ms, µs |\n|---|---|--:|--:|\n");
    for (Result result : results) {
      List<String> names = new ArrayList<>(result.named(Lineup.Role.PEER));
      names.addAll(result.named(Lineup.Role.BASELINE));
      if (names.size() > 1 && result.named(Lineup.Role.HOLDFAST).contains(BLOCKING)) {
        text.append(times(result, BLOCKING, Contender.HOLDFAST.name()));
        names.forEach(name -> text.append(times(result, name, name)));
      }
    }
    return text.toString();
  }

  private static String times(Result result, String contender, String label) {
    List<String> cells = new ArrayList<>(List.of(result.title(), label));
    result.bySite().forEach(times -> cells.add(Report.figure(times.median(contender))));
    return row(cells);
  }

  private static String row(List<String> cells) {
    return "| " + String.join(" | ", cells) + " |\n";
  }
}
