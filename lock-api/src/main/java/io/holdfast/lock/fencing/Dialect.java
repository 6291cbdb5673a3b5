package io.holdfast.lock.fencing;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Locale;

/**
 * The SQL of a database, where databases differ. Tests run it on PostgreSQL, MySQL, MariaDB and H2.
 * For all others it follows the documentation, and has never been run.
 */
enum Dialect {

  /** H2, HSQLDB, SQLite and others. */
  STANDARD(
      "CREATE TABLE IF NOT EXISTS %s"
          + " (resource VARCHAR(512) NOT NULL PRIMARY KEY, token BIGINT NOT NULL)",
      "", ""),

  /** A failed INSERT would abort the transaction, so one statement inserts or updates. */
  POSTGRESQL(
      STANDARD.definition,
      "INSERT INTO %s AS stored (resource, token) VALUES %s ON CONFLICT (resource)"
          + " DO UPDATE SET token = EXCLUDED.token WHERE stored.token <= EXCLUDED.token",
      " FOR SHARE"),

  /**
   * An UPDATE that finds no row locks the gap around its place. Two transactions with new resources
   * would then wait for each other's INSERT, so one statement inserts or updates. Without a
   * collation, {@code order:a} and {@code order:A} would be the same resource. A locking query
   * reads the stored token even if the transaction has an older snapshot. ShardingSphere would drop
   * a parameter in the place of {@code VALUES(token)}.
   */
  MYSQL(
      "CREATE TABLE IF NOT EXISTS %s (resource VARCHAR(512) CHARACTER SET utf8mb4 COLLATE"
          + " utf8mb4_bin NOT NULL PRIMARY KEY, token BIGINT NOT NULL)",
      "INSERT INTO %s (resource, token) VALUES %s"
          + " ON DUPLICATE KEY UPDATE token = GREATEST(token, VALUES(token))",
      " LOCK IN SHARE MODE"),

  MARIADB(MYSQL.definition, MYSQL.upsert, MYSQL.rowLock),

  /** It rejects LOCK IN SHARE MODE, or ignores it with {@code tidb_enable_noop_functions}. */
  TIDB(MYSQL.definition, MYSQL.upsert, " FOR UPDATE"),

  /**
   * Its driver sends text as NVARCHAR, which cannot use the index of a VARCHAR column. A clustered
   * index would be limited to 450 characters. Like MySQL, it ignores case by default.
   */
  SQL_SERVER(
      "CREATE TABLE %s"
          + " (resource NVARCHAR(512) COLLATE Latin1_General_100_BIN2 NOT NULL"
          + " PRIMARY KEY NONCLUSTERED, token BIGINT NOT NULL)",
      "", ""),

  /** Without CHAR, the length would be in bytes. RESOURCE is a reserved word. */
  ORACLE(
      "CREATE TABLE %s"
          + " (\"RESOURCE\" VARCHAR2(512 CHAR) NOT NULL PRIMARY KEY, token NUMBER(19) NOT NULL)",
      "", ""),

  /** Db2 and Derby, which have no IF NOT EXISTS. */
  DB2(STANDARD.definition.replace("IF NOT EXISTS ", ""), "", "");

  /** Stands for a blank at the end of a name. No lock name has a control character. */
  private static final char LAST_BLANK = '\u001f';

  private final String definition;
  private final String upsert;
  private final String rowLock;

  Dialect(String definition, String upsert, String rowLock) {
    this.definition = definition;
    this.upsert = upsert;
    this.rowLock = rowLock;
  }

  /** Returns the dialect of the database that the connection leads to. */
  static Dialect of(Connection connection) throws SQLException {
    DatabaseMetaData database = connection.getMetaData();
    String product = database.getDatabaseProductName().toLowerCase(Locale.ROOT);
    if (product.contains("postgresql") || product.contains("enterprisedb")) {
      return POSTGRESQL;
    }
    if (product.contains("mysql")) {
      return database.getDatabaseProductVersion().contains("TiDB") ? TIDB : MYSQL;
    }
    if (product.contains("mariadb")) {
      return MARIADB;
    }
    if (product.contains("microsoft sql server")) {
      return SQL_SERVER;
    }
    if (product.contains("oracle")) {
      return ORACLE;
    }
    return product.contains("db2") || product.contains("derby") ? DB2 : STANDARD;
  }

  /** Returns the statement that creates the table. */
  String definition(String table) {
    return definition.formatted(table);
  }

  /** Returns the name of the column with the resources. */
  String resourceColumn() {
    return this == ORACLE ? "\"RESOURCE\"" : "resource";
  }

  /** Returns the key of a resource. Some databases ignore blanks at the end when they compare. */
  String key(String resource) {
    boolean ignoresBlanks = isLikeMySql() || this == SQL_SERVER || this == DB2;
    return ignoresBlanks && resource.endsWith(" ")
        ? resource.substring(0, resource.length() - 1) + LAST_BLANK
        : resource;
  }

  boolean isLikeMySql() {
    return this == MYSQL || this == MARIADB || this == TIDB;
  }

  /** Returns whether one statement can insert or update a row. */
  boolean hasUpsert() {
    return !upsert.isEmpty();
  }

  /**
   * Returns the statement that inserts rows or raises their tokens. Its parameters are the resource
   * and the token of each row. It locks the rows until the transaction ends.
   */
  String upsert(String table, int rows) {
    return upsert.formatted(table, String.join(", ", Collections.nCopies(rows, "(?, ?)")));
  }

  /**
   * Returns the clause with which a query locks its row, shared if possible; empty if there is
   * none.
   */
  String rowLock() {
    return rowLock;
  }
}
