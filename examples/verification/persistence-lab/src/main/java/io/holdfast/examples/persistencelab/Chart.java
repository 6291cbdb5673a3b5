package io.holdfast.examples.persistencelab;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A bar chart in SVG, readable on light and dark pages. */
final class Chart {

  private static final int WIDTH = 720;
  private static final int LABELS = 190;
  private static final int MAX_BAR = 380;
  private static final int LINE = 26;
  private static final int HEADING = 44;

  private record Bar(String label, long value, String text) {}

  private record Group(String title, List<Bar> bars) {}

  private final List<Group> groups = new ArrayList<>();

  /** Starts a group. The bars of each group are scaled to its longest one. */
  Chart group(String title) {
    groups.add(new Group(title, new ArrayList<>()));
    return this;
  }

  /** Adds a bar to the current group. */
  Chart bar(String label, long value, String text) {
    groups.get(groups.size() - 1).bars().add(new Bar(label, value, text));
    return this;
  }

  String svg() {
    StringBuilder body = new StringBuilder();
    int y = 0;
    for (Group group : groups) {
      y += HEADING;
      body.append(text(10, y - 14, "font-weight=\"bold\"", group.title()));
      long most = group.bars().stream().mapToLong(Bar::value).max().orElse(0);
      for (Bar bar : group.bars()) {
        double length = most == 0 ? 0 : (double) MAX_BAR * bar.value() / most;
        body.append(text(10, y + 12, "", bar.label()));
        body.append(
            String.format(
                Locale.ROOT,
                "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"16\" fill=\"#4a7fb5\"/>%n",
                LABELS,
                y,
                Math.max(length, 1)));
        body.append(text((int) (LABELS + length + 8), y + 12, "", bar.text()));
        y += LINE;
      }
    }
    return "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" %s>%n%s</svg>%n"
        .formatted(
            WIDTH, y + 10, "font-family=\"sans-serif\" font-size=\"13\" fill=\"#7a7a7a\"", body);
  }

  private static String text(int x, int y, String style, String content) {
    String escaped = content.replace("&", "&amp;").replace("<", "&lt;");
    return "<text x=\"%d\" y=\"%d\" %s>%s</text>%n".formatted(x, y, style, escaped);
  }
}
