package io.holdfast.lock.spring.internal.fencing;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The text of one or more statements, and what they may do.
 *
 * @param keywords the text in upper case, without comments and quotations
 */
record Sql(String text, String keywords, SqlKind kind) {

  private static final Pattern ROLLBACK = Pattern.compile("(^|;)\\s*ROLLBACK\\b");

  static Sql of(String text, SqlSyntax syntax) {
    List<String> readings = syntax.readings(text);
    SqlKind kind =
        readings.stream()
            .map(reading -> SqlKind.of(reading, syntax))
            .reduce(SqlKind::or)
            .orElseThrow();
    return new Sql(text, readings.get(0), kind);
  }

  boolean rollsBack() {
    return ROLLBACK.matcher(keywords).find();
  }
}
