package io.holdfast.lock.spring.internal.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a database takes for comments and quotations. Where that depends on its settings, or the
 * database is unknown, a text is read in each possible way.
 */
@SuppressWarnings("ImmutableEnumChecker") // Its sets are unmodifiable.
enum SqlSyntax {
  POSTGRESQL(
      Set.of(Rule.NESTED_COMMENTS, Rule.DOLLAR_QUOTES, Rule.RETURN_ENDS_LINE, Rule.E_STRINGS),
      Set.of(Rule.BACKSLASH_ESCAPES)),

  /** Also MariaDB. */
  MYSQL(
      Set.of(Rule.HASH_COMMENTS, Rule.DASHES_NEED_BLANK, Rule.BACKTICKS),
      Set.of(Rule.BACKSLASH_ESCAPES, Rule.EXECUTABLE_COMMENTS)),

  OTHER(Set.of(Rule.BACKTICKS), EnumSet.range(Rule.BACKSLASH_ESCAPES, Rule.RETURN_ENDS_LINE)),

  /** SQL Server and Sybase, whose statements need no semicolon between them. */
  TRANSACT_SQL(OTHER.certain, EnumSet.copyOf(OTHER.possible));

  /** A rule that only some databases have. */
  private enum Rule {
    BACKSLASH_ESCAPES("\\"),
    NESTED_COMMENTS("/*"),
    EXECUTABLE_COMMENTS("!"),
    HASH_COMMENTS("#"),
    SLASH_COMMENTS("//"),
    DOLLAR_QUOTES("$"),
    BRACKETS("["),
    RETURN_ENDS_LINE("\r"),
    DASHES_NEED_BLANK("--"),
    BACKTICKS("`"),
    E_STRINGS("'");

    /** The rule does not matter for a text without this. */
    private final String sign;

    Rule(String sign) {
      this.sign = sign;
    }
  }

  /** Ends a reading in which a quotation or a comment is never closed. */
  static final String UNCLOSED = " _(";

  private static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$([\\p{L}_][\\p{L}\\w]*)?\\$");
  private static final Pattern EXECUTABLE_COMMENT = Pattern.compile("/\\*M?!\\d*");

  private final Set<Rule> certain;
  private final List<Rule> possible;

  SqlSyntax(Set<Rule> certain, Set<Rule> possible) {
    this.certain = certain;
    this.possible = List.copyOf(possible);
  }

  static SqlSyntax of(Connection connection) throws SQLException {
    String product = connection.getMetaData().getDatabaseProductName().toLowerCase(Locale.ROOT);
    if (product.contains("postgresql")) {
      return POSTGRESQL;
    }
    if (product.matches("ase|.*\\b(sql server|adaptive server|sql anywhere|sybase).*")) {
      return TRANSACT_SQL;
    }
    return product.contains("mysql") || product.contains("mariadb") ? MYSQL : OTHER;
  }

  /**
   * Returns each way to read the text: in upper case, without comments, and with _ for what is in
   * quotes. A reading that the database would reject is left out, unless there is no other.
   */
  List<String> readings(String text) {
    List<Set<Rule>> choices = new ArrayList<>(List.of(certain));
    for (Rule rule : possible) {
      if (text.contains(rule.sign)) {
        for (Set<Rule> without : List.copyOf(choices)) {
          Set<Rule> with = EnumSet.of(rule);
          with.addAll(without);
          choices.add(with);
        }
      }
    }
    List<String> all = choices.stream().map(rules -> new Reader(text, rules).read()).toList();
    List<String> valid = all.stream().filter(reading -> !reading.endsWith(UNCLOSED)).toList();
    return valid.isEmpty() ? all : valid;
  }

  /** Reads one text by one set of rules. */
  private record Reader(String text, Set<Rule> rules) {

    private static final int NOTHING = -1;
    private static final int NEVER_CLOSED = Integer.MAX_VALUE;

    String read() {
      StringBuilder words = new StringBuilder(text.length());
      int index = 0;
      while (index < text.length()) {
        int comment = endOfComment(index);
        int end = comment == NOTHING ? endOfQuotation(index) : comment;
        if (end == NOTHING) {
          words.append(text.charAt(index++));
        } else {
          words.append(end == NEVER_CLOSED ? UNCLOSED : comment == NOTHING ? " _ " : " ");
          index = end;
        }
      }
      return words.toString().toUpperCase(Locale.ROOT);
    }

    private int endOfComment(int start) {
      boolean isLineComment =
          switch (text.charAt(start)) {
            case '#' -> rules.contains(Rule.HASH_COMMENTS);
            case '/' -> rules.contains(Rule.SLASH_COMMENTS) && text.startsWith("//", start);
            case '-' ->
                text.startsWith("--", start)
                    && (!rules.contains(Rule.DASHES_NEED_BLANK) || charAt(start + 2) <= ' ');
            default -> false;
          };
      if (isLineComment) {
        return endOfLine(start);
      }
      if (rules.contains(Rule.EXECUTABLE_COMMENTS) && text.startsWith("*/", start)) {
        return start + 2;
      }
      return text.startsWith("/*", start) ? endOfBlockComment(start) : NOTHING;
    }

    private int endOfLine(int start) {
      char alsoEnds = rules.contains(Rule.RETURN_ENDS_LINE) ? '\r' : '\n';
      int end = start;
      while (end < text.length() && text.charAt(end) != '\n' && text.charAt(end) != alsoEnds) {
        end++;
      }
      return end;
    }

    private int endOfBlockComment(int start) {
      Matcher code = EXECUTABLE_COMMENT.matcher(text).region(start, text.length());
      if (rules.contains(Rule.EXECUTABLE_COMMENTS) && code.lookingAt()) {
        return code.end();
      }
      int depth = 1;
      int index = start + 2;
      while (depth > 0 && index < text.length()) {
        boolean opens = rules.contains(Rule.NESTED_COMMENTS) && text.startsWith("/*", index);
        boolean closes = text.startsWith("*/", index);
        depth += opens ? 1 : closes ? -1 : 0;
        index += opens || closes ? 2 : 1;
      }
      return depth == 0 ? index : NEVER_CLOSED;
    }

    private int endOfQuotation(int start) {
      boolean hasEscapes = rules.contains(Rule.BACKSLASH_ESCAPES);
      return switch (text.charAt(start)) {
        case '\'' -> after("'", start + 1, hasEscapes || isEString(start));
        case '"' -> after("\"", start + 1, hasEscapes);
        case '`' -> rules.contains(Rule.BACKTICKS) ? after("`", start + 1, false) : NOTHING;
        case '[' -> rules.contains(Rule.BRACKETS) ? after("]", start + 1, false) : NOTHING;
        case '$' -> endOfDollarQuotation(start);
        default -> NOTHING;
      };
    }

    private boolean isEString(int quote) {
      return rules.contains(Rule.E_STRINGS)
          && Character.toUpperCase(charAt(quote - 1)) == 'E'
          && !Character.isJavaIdentifierPart(charAt(quote - 2));
    }

    private int endOfDollarQuotation(int start) {
      Matcher quote = DOLLAR_QUOTE.matcher(text).region(start, text.length());
      return rules.contains(Rule.DOLLAR_QUOTES)
              && !Character.isJavaIdentifierPart(charAt(start - 1))
              && quote.lookingAt()
          ? after(quote.group(), quote.end(), false)
          : NOTHING;
    }

    /** Returns the index after the closing quote. One that is doubled stands for itself. */
    private int after(String quote, int from, boolean hasEscapes) {
      int index = from;
      while (index < text.length()) {
        if (!text.startsWith(quote, index)) {
          index += hasEscapes && text.charAt(index) == '\\' ? 2 : 1;
        } else if (quote.length() == 1 && text.startsWith(quote, index + 1)) {
          index += 2;
        } else {
          return index + quote.length();
        }
      }
      return NEVER_CLOSED;
    }

    private char charAt(int index) {
      return index >= 0 && index < text.length() ? text.charAt(index) : ' ';
    }
  }
}
