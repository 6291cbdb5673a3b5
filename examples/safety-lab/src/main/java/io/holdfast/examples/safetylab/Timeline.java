package io.holdfast.examples.safetylab;

import io.holdfast.examples.safetylab.History.Event;
import io.holdfast.examples.safetylab.History.Span;
import io.holdfast.examples.safetylab.History.Write;
import java.util.Locale;

/**
 * Renders one run as SVG: who considered the lock held, who held it in Redis, and the result of
 * each write.
 */
final class Timeline {

  private static final int WIDTH = 560;
  private static final int HEIGHT = 176;
  private static final int LEFT = 64;
  private static final double PER_MILLI = (WIDTH - LEFT - 12.0) / Simulation.LENGTH.toMillis();
  private static final int ANN = 26;
  private static final int BOB = 58;
  private static final int REDIS = 96;
  private static final int STORE = 130;
  private static final int AXIS = 152;
  private static final int BAR = 22;

  private final StringBuilder svg = new StringBuilder();

  private Timeline() {}

  static String of(History history) {
    return new Timeline().draw(history);
  }

  private String draw(History history) {
    add("<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"timeline\">", WIDTH, HEIGHT);
    for (Span overlap : history.overlaps()) {
      rect("overlap", overlap.from(), overlap.to(), ANN - 8, STORE - ANN + 20);
    }
    axis();
    label("Ann", ANN + 15);
    label("Bob", BOB + 15);
    label("Redis", REDIS + 10);
    label("writes", STORE + 4);
    for (Span span : history.spans()) {
      boolean redis = span.lane().equals(History.REDIS);
      String look = (redis ? "has " : "believes ") + span.who().toLowerCase(Locale.ROOT);
      int y = redis ? REDIS : lane(span.lane());
      rect(look, span.from(), span.to(), y, redis ? BAR / 2 : BAR);
    }
    for (Span pause : history.pauses()) {
      rect("sleep", pause.from(), pause.to(), lane(pause.lane()), BAR);
      text("note", pause.from() + 120, lane(pause.lane()) + 15, "paused");
    }
    history.writes().forEach(this::write);
    for (Event event : history.events()) {
      double x = x(event.at());
      add("<path class=\"event\" d=\"M%.1f %d V%d\"/>", x, ANN - 10, AXIS);
      text("note", event.at() + 60, ANN - 12, event.what());
    }
    return svg.append("</svg>").toString();
  }

  private void axis() {
    for (int second = 0; second <= Simulation.LENGTH.toSeconds(); second += 2) {
      double x = x(second * 1_000L);
      add("<path class=\"grid\" d=\"M%.1f %d V%d\"/>", x, ANN - 8, AXIS);
      add("<text class=\"tick\" x=\"%.1f\" y=\"%d\">%d s</text>", x, AXIS + 15, second);
    }
  }

  private void write(Write write) {
    double x = x(write.at());
    int y = write.who().equals("Ann") ? STORE - 5 : STORE + 6;
    switch (write.result()) {
      case ACCEPTED ->
          add(
              "<circle class=\"%s\" cx=\"%.1f\" cy=\"%d\" r=\"2.6\"/>",
              write.who().toLowerCase(Locale.ROOT), x, y);
      case OVERWROTE ->
          add(
              "<path class=\"overwrote\" d=\"M%.1f %d l7 7 m0 -7 l-7 7\"><title>overwrites what a"
                  + " later holder wrote</title></path>",
              x - 3.5, y - 3);
      case REFUSED ->
          add(
              "<circle class=\"refused\" cx=\"%.1f\" cy=\"%d\" r=\"4\"><title>rejected: old fencing"
                  + " token</title></circle>",
              x, y);
    }
  }

  private static int lane(String who) {
    return who.equals("Ann") ? ANN : BOB;
  }

  private static double x(long millis) {
    return LEFT + millis * PER_MILLI;
  }

  private void rect(String look, long from, long to, int y, int height) {
    add(
        "<rect class=\"%s\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" rx=\"2\"/>",
        look, x(from), y, Math.max(1, (to - from) * PER_MILLI), height);
  }

  private void label(String words, int y) {
    add("<text class=\"lane\" x=\"%d\" y=\"%d\">%s</text>", LEFT - 10, y, words);
  }

  private void text(String look, long at, int y, String words) {
    add("<text class=\"%s\" x=\"%.1f\" y=\"%d\">%s</text>", look, x(at), y, words);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The examples do not depend on that annotation.
  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
