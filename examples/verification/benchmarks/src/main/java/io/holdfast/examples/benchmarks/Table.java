package io.holdfast.examples.benchmarks;

import java.util.ArrayList;
import java.util.List;

/**
 * The rows as text for a terminal: the verdict, and below it the figures of the other contenders.
 */
final class Table {

  private static final int WIDTH = 100;

  private final Report report;

  Table(Report report) {
    this.report = report;
  }

  String text() {
    StringBuilder text = new StringBuilder(new RatioTable(report.features()).text());
    for (Row row : report.rows()) {
      text.append("%-13s%s%n".formatted(row.verdict(), row.what()));
      line(text, row.figure());
      wrapped(row.others()).forEach(words -> line(text, words));
    }
    return text.toString();
  }

  private static void line(StringBuilder text, String words) {
    text.append(" ".repeat(13)).append(words).append(System.lineSeparator());
  }

  private static List<String> wrapped(String words) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String part : words.split(", ", -1)) {
      if (line.length() + part.length() > WIDTH - 17) {
        lines.add(line + ",");
        line.setLength(0);
      }
      line.append(line.isEmpty() ? "" : ", ").append(part);
    }
    if (!line.isEmpty()) {
      lines.add(line.toString());
    }
    return lines;
  }
}
