package io.holdfast.examples.benchmarks;

/** The results as Markdown: the rows, and the medians of each series. */
final class MarkdownPage {

  private final Report report;
  private final Environment machine;
  private final String command;

  MarkdownPage(Report report, Environment machine, String command) {
    this.report = report;
    this.machine = machine;
    this.command = command;
  }

  String text() {
    StringBuilder text = new StringBuilder();
    text.append("`%s` on %s.%n%n".formatted(command.strip(), machine));
    text.append(new RatioTable(report.features()).text());
    if (!report.rows().isEmpty()) {
      text.append("\n| | case | Holdfast | others |\n|---|---|---|---|\n");
    }
    for (Row row : report.rows()) {
      text.append(
          "| %s | %s | **%s** | %s |%n"
              .formatted(row.verdict(), row.what(), row.figure(), row.others()));
    }
    text.append("\n## Medians\n");
    for (Series series : report.series()) {
      text.append("%n**%s**, %s%n%n".formatted(series.title(), series.unit()));
      text.append("| | median | least | most |\n|---|---:|---:|---:|\n");
      for (String contender : series.contenders()) {
        text.append(
            "| %s | %s | %s | %s |%n"
                .formatted(
                    contender,
                    Report.figure(series.median(contender)),
                    Report.figure(least(series, contender)),
                    Report.figure(most(series, contender))));
      }
    }
    return text.toString();
  }

  private static double least(Series series, String contender) {
    return series.rounds(contender).stream().mapToDouble(Double::doubleValue).min().orElse(0);
  }

  private static double most(Series series, String contender) {
    return series.rounds(contender).stream().mapToDouble(Double::doubleValue).max().orElse(0);
  }
}
