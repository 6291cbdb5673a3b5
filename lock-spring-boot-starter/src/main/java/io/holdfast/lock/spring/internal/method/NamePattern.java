package io.holdfast.lock.spring.internal.method;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names that one key of an annotation can give, as far as they are known before a call.
 *
 * @param text the full name, with one {@code *} for everything from the first expression to the
 *     last
 * @param variable the part that the {@code *} stands for; empty if there is no key
 */
public record NamePattern(String text, String variable) {

  /** Limits the length of a message about a multi-lock whose names have nothing in common. */
  private static final int MAX_GUESSES = 10;

  /** What precedes a key: all segments without a digit, except the last segment. */
  private static final Pattern BEFORE_KEY = Pattern.compile("[^:]+:(\\D*:)?|\\D*[-_./#](?=.*\\d)");

  /** Guesses the patterns of names that no annotation declares, such as {@code token:*}. */
  public static List<NamePattern> guess(List<String> names) {
    return names.stream()
        .map(name -> {
          Matcher prefix = BEFORE_KEY.matcher(name);
          return new NamePattern(prefix.lookingAt() ? prefix.group() + "*" : name, "");
        })
        .distinct()
        .limit(MAX_GUESSES)
        .toList();
  }

  static NamePattern of(String name, String key) {
    int start = key.indexOf("#{");
    int end = key.lastIndexOf('}') + 1;
    return new NamePattern(
        name + ":" + key.substring(0, start) + "*" + key.substring(end), key.substring(start, end));
  }

  /**
   * Returns whether both seem to mean one lock, if one method calls the other. That is so for
   * {@code #order.id}, {@code #orderId} and {@code #id}, but not for {@code #from} and {@code #to}.
   */
  public boolean resembles(NamePattern other) {
    return resembles(other, NamePattern::words);
  }

  /** Does the same, but also for {@code #orderIds} and {@code #id}. */
  public boolean resemblesPlural(NamePattern other) {
    return resembles(other, key -> key.words().replaceFirst("(?<=..)(s|list|set)$", ""));
  }

  private boolean resembles(NamePattern other, Function<NamePattern, String> words) {
    String own = words.apply(this);
    String others = words.apply(other);
    return text.equals(other.text) && (own.endsWith(others) || others.endsWith(own));
  }

  /** Returns whether the key is only the position of a parameter, such as {@code #p0}. */
  public boolean isPositional() {
    return variable.matches("#\\{#[pa]\\d+}");
  }

  private String words() {
    return variable.replaceAll("\\.get|[^\\p{L}\\d]", "").toLowerCase(Locale.ROOT);
  }
}
