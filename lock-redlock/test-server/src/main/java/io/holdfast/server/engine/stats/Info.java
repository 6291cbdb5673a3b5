package io.holdfast.server.engine.stats;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** The sections of INFO; each package of the server adds its own. */
public final class Info {

  /** A section of INFO. */
  @FunctionalInterface
  public interface Section {

    /**
     * Writes the names and values of the fields.
     *
     * @param title the name of the section, for writers of several
     */
    void write(String title, BiConsumer<String, Object> line);
  }

  private final Map<String, List<Section>> sections = new LinkedHashMap<>();
  private final Set<String> onlyWhenAskedFor =
      new HashSet<>(Set.of("commandstats", "latencystats"));

  /**
   * Adds a section, or to one.
   *
   * @param title as INFO prints it
   */
  public void section(String title, Section section) {
    List<Section> parts = sections.get(title);
    if (parts == null) {
      parts = new ArrayList<>(1);
      sections.put(title, parts);
    }
    parts.add(section);
  }

  /** Writes a number of bytes, and again in a human-readable unit. */
  public static void bytes(BiConsumer<String, Object> line, String name, long bytes) {
    line.accept(name, bytes);
    line.accept(name + "_human", inUnits(bytes));
  }

  private static String inUnits(long bytes) {
    if (bytes < 1L << 10) {
      return bytes + "B";
    }
    if (bytes < 1L << 20) {
      return twoDecimals((double) bytes / (1L << 10)) + "K";
    }
    return bytes < 1L << 30
        ? twoDecimals((double) bytes / (1L << 20)) + "M"
        : twoDecimals((double) bytes / (1L << 30)) + "G";
  }

  /** Formats a non-negative number with two decimals, much faster than a formatter. */
  public static String twoDecimals(double number) {
    long hundredths = Math.round(number * 100);
    long rest = hundredths % 100;
    return hundredths / 100 + (rest < 10 ? ".0" : ".") + rest;
  }

  /**
   * Returns the text of INFO.
   *
   * @param wanted names of sections in lower case; empty, or with {@code default}, {@code all} or
   *     {@code everything}, for several
   */
  public String text(Set<String> wanted) {
    boolean all = wanted.contains("all") || wanted.contains("everything");
    boolean usual = wanted.isEmpty() || wanted.contains("default");
    StringBuilder text = new StringBuilder();
    sections.forEach((title, parts) -> {
      String name = title.toLowerCase(Locale.ROOT);
      if (all || wanted.contains(name) || (usual && !onlyWhenAskedFor.contains(name))) {
        text.append(text.isEmpty() ? "" : "\r\n").append("# ").append(title).append("\r\n");
        parts.forEach(part ->
            part.write(
                title,
                (field, value) -> text.append(field).append(':').append(value).append("\r\n")));
      }
    });
    return text.toString();
  }
}
