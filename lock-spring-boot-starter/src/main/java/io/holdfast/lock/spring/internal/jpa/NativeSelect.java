package io.holdfast.lock.spring.internal.jpa;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.util.StringUtils;

/**
 * The tables from which a native query selects nothing but plain columns. Any other query may fill
 * an entity with values that its row never had, and a lookup must not replace those values.
 *
 * @param tables in lower case and without quotes; empty for any other query
 */
record NativeSelect(List<String> tables) {

  private static final Pattern TEXTS_AND_COMMENTS =
      Pattern.compile("'[^']*+'|--[^\\n]*+|/\\*(?s:.*?)\\*/");

  /** Also Hibernate's braces, as in <code>{a.*}</code>. */
  private static final Pattern QUOTES = Pattern.compile("\\{h-\\w+}|[\"`\\[\\]{}]");

  private static final Pattern SELECT =
      Pattern.compile(
          "\\bselect (?:distinct (?:on \\? )?|all )?(?:top \\S+ )?(.+?) from (.+?)"
              + "(?: (?:where|group|order|limit|offset|fetch|for)\\b|$)");

  private static final Pattern UNION = Pattern.compile("\\bunion\\b");
  private static final Pattern COLUMN =
      Pattern.compile("(?:(?:\\w+\\.)?(\\w+)\\.)?(\\w+|\\*)(?: (?:as )?\\2)?");

  private static final Pattern TABLE =
      Pattern.compile("(?:^|\\bjoin |, ?)([\\w.]++)(?! \\?)(?=(?: (?:as )?(\\w+))?)");

  static NativeSelect of(String sql) {
    String text = outermostPart(normalized(TEXTS_AND_COMMENTS.matcher(sql).replaceAll(" ")));
    Matcher select = SELECT.matcher(text);
    if (!select.find() || UNION.matcher(text).find()) {
      return new NativeSelect(List.of());
    }
    Set<String> qualifiers = new HashSet<>();
    for (String item : select.group(1).split(",", -1)) {
      Matcher column = COLUMN.matcher(item.strip());
      if (!column.matches()) {
        return new NativeSelect(List.of());
      }
      if (column.group(1) != null) {
        qualifiers.add(column.group(1));
      }
    }
    List<String> tables = new ArrayList<>();
    for (Matcher table = TABLE.matcher(select.group(2)); table.find(); ) {
      if (qualifiers.isEmpty()
          || qualifiers.contains(StringUtils.unqualify(table.group(1)))
          || qualifiers.contains(table.group(2))) {
        tables.add(table.group(1));
      }
    }
    return new NativeSelect(tables);
  }

  private static String normalized(String sql) {
    return QUOTES.matcher(sql).replaceAll("").toLowerCase(Locale.ROOT);
  }

  /** Replaces each pair of parentheses and its content with a question mark. */
  private static String outermostPart(String sql) {
    StringBuilder outer = new StringBuilder();
    int depth = 0;
    for (int i = 0; i < sql.length(); i++) {
      char next = sql.charAt(i);
      if (next == '(') {
        outer.append(depth++ == 0 ? " ? " : "");
      } else if (next == ')') {
        depth--;
      } else if (depth == 0) {
        outer.append(next);
      }
    }
    return outer.toString().replaceAll("[\\s;]+", " ").strip();
  }

  /**
   * Returns whether the query selects from one of an entity's tables.
   *
   * @param schema returns the catalog and the schema of the connection, separated by a dot
   */
  boolean readsAnyOf(String[] entityTables, Supplier<String> schema) {
    return Arrays.stream(entityTables)
        .map(NativeSelect::normalized)
        .anyMatch(mapped -> tables.stream().anyMatch(named -> isSame(named, mapped, schema)));
  }

  private static boolean isSame(String named, String mapped, Supplier<String> schema) {
    String longer = named.length() > mapped.length() ? named : mapped;
    String shorter = named.length() > mapped.length() ? mapped : named;
    if (!longer.endsWith("." + shorter)) {
      return named.equals(mapped);
    }
    String omitted = longer.substring(0, longer.length() - shorter.length());
    return ("." + normalized(schema.get()) + ".").contains("." + omitted);
  }
}
