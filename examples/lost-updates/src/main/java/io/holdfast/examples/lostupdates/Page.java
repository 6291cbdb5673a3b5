package io.holdfast.examples.lostupdates;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** A page that shows the first lost update of each setup as a timeline. */
final class Page {

  private static final int WIDTH = 860;
  private static final int LEFT = 150;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

  private static final String BEFORE =
      """
      <!doctype html>
      <html lang="en">
      <head>
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <title>Lost updates</title>
      <style>
      body { font: 16px/1.5 system-ui, sans-serif; max-width: 900px; margin: 2em auto; padding: 0 1em; }
      svg { width: 100%; font-size: 13px; }
      .lost { fill: #c0392b; } .by { fill: #2c6fbb; } .fault { stroke: #888; stroke-dasharray: 4; }
      </style>
      </head>
      <body>
      <h1>The first lost update under each lock</h1>
      <p>A bar is a transfer, from reading a balance to writing it. The blue transfer read the
      balance before the red transfer wrote it, and then overwrote that update.</p>
      """;

  private Page() {}

  static String of(List<Lab.Result> results, List<Lab.Event> events) {
    StringBuilder html = new StringBuilder(BEFORE);
    results.forEach(result -> {
      html.append(
          "<h2>%s: %d lost</h2>%n"
              .formatted(result.setup().title().replace("`", ""), result.balance().lost()));
      Books.LostUpdate lost = result.firstLost();
      if (lost != null) {
        html.append(timeline(lost, events));
      }
    });
    return html.append("</body>\n</html>\n").toString();
  }

  private static String timeline(Books.LostUpdate update, List<Lab.Event> events) {
    Instant from = earlier(update.lost().readAt(), update.by().readAt()).minusMillis(500);
    Instant until = update.by().writtenAt().plusMillis(500);
    Scale scale = new Scale(from, Duration.between(from, until));
    StringBuilder svg =
        new StringBuilder("<svg viewBox=\"0 0 %d 110\">%n".formatted(WIDTH))
            .append(bar(scale, "lost", 10, update.lost()))
            .append(bar(scale, "by", 40, update.by()));
    events.stream()
        .filter(event -> !event.at().isAfter(until))
        .reduce((earlier, last) -> last)
        .ifPresent(event ->
            svg.append(
                """
                <line class="fault" x1="%d" x2="%1$d" y1="0" y2="80"/>
                <text x="%1$d" y="98">%s</text>
                """
                    .formatted(Math.max(LEFT, scale.x(event.at())), event.fault())));
    return svg.append("</svg>\n").toString();
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  private static String bar(Scale scale, String style, int y, Books.Update update) {
    int x = scale.x(update.readAt());
    return """
    <text x="0" y="%d">%s</text>
    <rect class="%s" x="%d" y="%d" width="%d" height="20"><title>%s to %s</title></rect>
    """
        .formatted(
            y + 15,
            update.process().toLowerCase(Locale.ROOT),
            style,
            x,
            y,
            Math.max(3, scale.x(update.writtenAt()) - x),
            TIME.format(update.readAt()),
            TIME.format(update.writtenAt()));
  }

  private record Scale(Instant from, Duration length) {
    int x(Instant at) {
      long millis = Duration.between(from, at).toMillis();
      return LEFT + (int) (millis * (WIDTH - LEFT) / Math.max(1, length.toMillis()));
    }
  }
}
