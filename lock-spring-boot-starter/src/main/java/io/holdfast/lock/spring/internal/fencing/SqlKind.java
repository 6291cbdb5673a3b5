package io.holdfast.lock.spring.internal.fencing;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a statement may do to its transaction. It follows from keywords, without a parser. Text that
 * is not understood for certain counts as a write, which costs a comparison or a warning.
 */
enum SqlKind {
  /** Only describes the statement before it, so that no claim may come between them. */
  DIAGNOSTIC,
  /** Changes a setting of the session or the transaction. */
  SETTING,
  /** Changes the schema or the role, and with it perhaps the table of tokens. */
  SWITCH,
  /** Only reads. */
  QUERY,
  /** A query that calls a function, which may write. */
  FUNCTION,
  /** Writes within the transaction. */
  WRITE,
  COMMIT,
  BEGIN,
  /** DDL, a procedure, or anything else. Outside PostgreSQL it may commit. */
  OTHER,
  /** Several statements, one of which begins or ends a transaction. */
  SCRIPT;

  /** Ends a keyword, unless it is the name of a variable or of a qualified column. */
  private static final String NOT_A_NAME = "\\b(?<!(@|\\b[A-Z_]\\w{0,128} ?\\.)[A-Z]{1,10})";

  private static final Pattern WRITING_WORD =
      Pattern.compile(
          "\\b(INSERT|UPDATE|DELETE|MERGE|INTO|(FOR|KEY|IN)\\s+SHARE|EXECUTE|CREATE)" + NOT_A_NAME);
  private static final Pattern FIRST_WORD = Pattern.compile("[\\s(]*([A-Z]+)\\b");
  private static final Pattern BEGINNING =
      Pattern.compile("(?s)BEGIN(\\s*|\\s+(WORK|TRAN|TRANSACTION|ISOLATION|READ)\\b.*)");
  private static final Pattern ENDING =
      Pattern.compile("[A-Z]+(\\s+(WORK|TRAN|TRANSACTION|TABLES?|AND\\s+NO\\s+CHAIN))*");
  private static final Pattern SWITCHING =
      Pattern.compile("\\b(SEARCH_PATH|SCHEMA|ROLE|AUTHORIZATION)\\b");
  private static final Pattern COMMITTING_SETTING =
      Pattern.compile("\\b(AUTOCOMMIT|STATEMENT|PASSWORD)\\b");

  /** The possessive repetition keeps the matcher from using a stack frame for each call. */
  private static final Pattern SET_CONFIG =
      Pattern.compile(
          "SELECT([\\s,]*+(PG_CATALOG\\.)?SET_CONFIG\\s*+\\([^()]*+\\)(\\s*+(AS\\s++)?\\w++)?)++");

  private static final Pattern TEMPORARY = Pattern.compile("[A-Z]+\\s+TEMPORARY\\b");
  private static final Pattern USE = Pattern.compile("USE\\s+\\S+");
  private static final Pattern ABOUT_LAST_STATEMENT =
      Pattern.compile("SELECT\\s+FOUND_ROWS\\s*\\(\\s*\\)(\\s+AS)?(\\s+\\w+)?|SHOW\\s+WARNINGS");

  /** In Transact-SQL, such a word begins another statement, also without a semicolon. */
  private static final Pattern NEXT_STATEMENT =
      Pattern.compile(
          "(?<=.)\\b(EXEC|EXECUTE|COMMIT|BEGIN|TRUNCATE|CREATE|ALTER|DROP|GRANT|REVOKE|DENY|DBCC"
              + "|RESTORE|UPDATETEXT|WRITETEXT|WAITFOR|SEND\\s+ON\\s+CONVERSATION"
              + "|(ENABLE|DISABLE)\\s+TRIGGER)"
              + NOT_A_NAME,
          Pattern.DOTALL);

  /** Keywords, types and standard functions that may stand before a parenthesis. */
  private static final Set<String> HARMLESS =
      Set.of(
          """
          SELECT FROM JOIN ON USING WHERE AND OR NOT IN EXISTS ANY ALL SOME AS BY HAVING UNION
          INTERSECT EXCEPT CASE WHEN THEN ELSE BETWEEN LIKE DISTINCT OVER FILTER LATERAL VALUES ROW
          LIMIT OFFSET TOP FIRST COUNT SUM MIN MAX AVG COALESCE NULLIF IFNULL NVL GREATEST LEAST CAST
          CHAR VARCHAR DECIMAL NUMERIC TIMESTAMP LOWER UPPER TRIM LENGTH CONCAT SUBSTRING ABS ROUND
          NOW DATE DATE_TRUNC EXTRACT ROW_NUMBER RANK ARRAY_AGG STRING_AGG UNNEST CURRENT_SETTING
          IF ISNULL GETDATE CONVERT TO_CHAR TRUNC INDEX FOUND_ROWS ROW_COUNT LAST_INSERT_ID\
          """
              .split("\\s+"));

  /**
   * Returns the kind of one or more statements.
   *
   * @param keywords one of their {@linkplain SqlSyntax#readings readings}
   */
  static SqlKind of(String keywords, SqlSyntax syntax) {
    SqlKind kind = null;
    for (String statement : keywords.split(";", -1)) {
      if (!statement.isBlank()) {
        SqlKind next = ofOne(statement.strip(), syntax);
        kind = kind == null ? next : kind.and(next);
      }
    }
    return kind == null ? SETTING : kind;
  }

  /** Returns the kind of a text that has this kind or the other one. */
  SqlKind or(SqlKind other) {
    return this == other ? this : and(other);
  }

  /** Returns the kind of a text with two statements. */
  private SqlKind and(SqlKind next) {
    if (isBoundary() || next.isBoundary()) {
      return SCRIPT;
    }
    SqlKind later = compareTo(next) > 0 ? this : next;
    return later != SWITCH && (this == SWITCH || next == SWITCH) ? OTHER : later;
  }

  private boolean isBoundary() {
    return this == COMMIT || this == BEGIN || this == SCRIPT;
  }

  /** Returns whether the statement is meant to change data. */
  boolean writes() {
    return compareTo(FUNCTION) > 0;
  }

  /** Returns whether the statement can change data. */
  boolean mayWrite() {
    return compareTo(QUERY) > 0;
  }

  private static SqlKind ofOne(String statement, SqlSyntax syntax) {
    SqlKind kind = ofFirstWord(statement);
    if (syntax == SqlSyntax.TRANSACT_SQL
        && kind != OTHER
        && NEXT_STATEMENT.matcher(statement).find()) {
      return kind.and(OTHER);
    }
    return kind;
  }

  private static SqlKind ofFirstWord(String statement) {
    Matcher first = FIRST_WORD.matcher(statement);
    return switch (first.lookingAt() ? first.group(1) : "") {
      case "SELECT", "WITH", "VALUES", "TABLE", "SHOW", "EXPLAIN", "DESCRIBE" -> ofQuery(statement);
      case "INSERT", "UPDATE", "DELETE", "MERGE", "REPLACE", "UPSERT", "LOAD", "COPY" -> WRITE;
      case "SAVEPOINT", "RELEASE", "ROLLBACK" -> WRITE;
      case "CREATE", "DROP" -> TEMPORARY.matcher(statement).lookingAt() ? WRITE : OTHER;
      case "SET", "RESET" -> ofSetting(statement);
      case "USE" -> USE.matcher(statement).matches() ? SWITCH : OTHER;
      case "COMMIT", "END", "UNLOCK" -> ENDING.matcher(statement).matches() ? COMMIT : SCRIPT;
      case "START" -> BEGIN;
      case "BEGIN" -> BEGINNING.matcher(statement).matches() ? BEGIN : OTHER;
      default -> OTHER;
    };
  }

  private static SqlKind ofQuery(String statement) {
    if (WRITING_WORD.matcher(statement).find()) {
      return WRITE;
    }
    if (ABOUT_LAST_STATEMENT.matcher(statement).matches()) {
      return DIAGNOSTIC;
    }
    if (SET_CONFIG.matcher(statement).matches()) {
      return SWITCH;
    }
    for (int open = statement.indexOf('('); open >= 0; open = statement.indexOf('(', open + 1)) {
      String name = nameBefore(statement, open);
      if (!name.isEmpty() && !HARMLESS.contains(name)) {
        return FUNCTION;
      }
    }
    return QUERY;
  }

  private static String nameBefore(String statement, int index) {
    int end = index;
    while (end > 0 && Character.isWhitespace(statement.charAt(end - 1))) {
      end--;
    }
    int start = end;
    while (start > 0
        && (Character.isJavaIdentifierPart(statement.charAt(start - 1))
            || statement.charAt(start - 1) == '.')) {
      start--;
    }
    return statement.substring(start, end);
  }

  private static SqlKind ofSetting(String statement) {
    if (COMMITTING_SETTING.matcher(statement).find()) {
      return OTHER;
    }
    SqlKind value = ofQuery(statement);
    if (value.mayWrite()) {
      return value;
    }
    return SWITCHING.matcher(statement).find() ? SWITCH : SETTING;
  }
}
