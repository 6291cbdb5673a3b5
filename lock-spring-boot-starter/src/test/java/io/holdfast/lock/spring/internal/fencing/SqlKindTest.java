package io.holdfast.lock.spring.internal.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlKindTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          QUERY    | select a.id, count(*) from account a where a.id in (?, ?)
          QUERY    | /* update */ (SELECT 'a;delete(', "into" FROM t);
          QUERY    | WITH recent AS (SELECT 1) SELECT * FROM recent -- insert
          QUERY    | SELECT u.enable, disable, send, receive, share FROM users u
          QUERY    | SELECT u1_0.merge, "u".commit, u.create, @execute FROM users u
          WRITE    | SELECT * FROM t FOR KEY SHARE
          WRITE    | SELECT * FROM t LOCK IN SHARE MODE
          WRITE    | SELECT 1.INTO t
          FUNCTION | SELECT transfer (1, 2)
          FUNCTION | SELECT "transfer"(1)
          FUNCTION | SELECT billing.count(1)
          QUERY    | SELECT * FROM t WHERE a LIKE ? ESCAPE '\\' AND state = 'delete'
          QUERY    | SELECT 'don\\'t delete'
          FUNCTION | SELECT 'O\\'Brien', transfer(1)
          FUNCTION | SELECT 'O\\'Brien', transfer(1), 'O\\'Neill'
          WRITE    | WITH gone AS (DELETE FROM t RETURNING *) SELECT * FROM gone
          WRITE    | SELECT * FROM t FOR UPDATE
          WRITE    | SELECT 1; update t set a = 1
          WRITE    | CREATE TEMPORARY TABLE t (id INT)
          WRITE    | SET NOCOUNT ON UPDATE t SET a = 1
          SETTING  | SET TRANSACTION ISOLATION LEVEL SERIALIZABLE
          SETTING  | SET LOCAL statement_timeout = '1s'
          SWITCH   | SET LOCAL ROLE tenant
          SWITCH   | use tenant
          SWITCH   | select set_config('role', ?, true), set_config('app.user', ?, true)
          SWITCH   | SELECT set_config('search_path', ?, true) AS x
          SWITCH   | SELECT pg_catalog.set_config('a.b', ?, true) a, set_config('role', ?, true) AS "b"
          FUNCTION | select set_config('role', ?, true), transfer(1)
          FUNCTION | select set_config('role', ?, true) AS x, transfer(1)
          FUNCTION | select set_config('role', ?, true) FROM transfer(1)
          FUNCTION | select set_config('role', ?, true) FROM t
          FUNCTION | select set_config('search_path', lower(?), true)
          WRITE    | ROLLBACK TO SAVEPOINT a
          COMMIT   | commit work
          BEGIN    | BEGIN
          BEGIN    | START TRANSACTION
          OTHER    | TRUNCATE t
          OTHER    | {call transfer(?)}
          OTHER    | SET autocommit = 1
          OTHER    | USE tenant; DELETE FROM t
          SCRIPT   | DELETE FROM t; COMMIT
          WRITE    | /* begin */ -- use the index<LF>UPDATE t SET a = 1
          OTHER    | @@ select
          OTHER    | USE tenant UPDATE t SET a = 1
          SCRIPT   | COMMIT AND CHAIN
          """)
  void statement_hasTheKindOfWhatItMayDo(SqlKind kind, String sql) {
    for (SqlSyntax syntax : SqlSyntax.values()) {
      assertThat(kindOf(sql, syntax)).as("in %s", syntax).isEqualTo(kind);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          MYSQL      | WRITE      | ~# use the index<LF>UPDATE t SET a = 1~
          MYSQL      | WRITE      | ~# don't<LF>UPDATE t SET a = 1 # won't~
          MYSQL      | QUERY      | SELECT 1 # don't
          MYSQL      | FUNCTION   | SELECT 1--transfer(1)
          MYSQL      | FUNCTION   | SELECT /* a /* b */ transfer(1) /* c */
          MYSQL      | FUNCTION   | SELECT $a$, transfer(1), $a$ FROM t
          MYSQL      | WRITE      | /*!80000 UPDATE t SET a = 1 */
          MYSQL      | WRITE      | /*M!100100 UPDATE t SET a = 1 */
          MYSQL      | OTHER      | /*!99999 SELECT */ TRUNCATE t
          MYSQL      | QUERY      | SELECT /*!40001 SQL_NO_CACHE */ * FROM t USE INDEX (a)
          MYSQL      | DIAGNOSTIC | select found_rows()
          POSTGRESQL | WRITE      | /* was: /* old */ start of the month */ UPDATE t SET a = 1
          POSTGRESQL | FUNCTION   | SELECT 1 # transfer(1)
          POSTGRESQL | FUNCTION   | SELECT 1 -- a<CR>, transfer(1)
          POSTGRESQL | FUNCTION   | SELECT 1 AS a$b$, transfer(1) AS c$b$
          POSTGRESQL | FUNCTION   | SELECT E'\\'', transfer(1), '\\'
          POSTGRESQL | FUNCTION   | SELECT 1 # don't
          POSTGRESQL | WRITE      | EXPLAIN ANALYZE EXECUTE transfer
          POSTGRESQL | OTHER      | DO $a$ BEGIN DELETE FROM t; END $a$
          TRANSACT_SQL | OTHER    | SET NOCOUNT ON EXEC transfer ?, ?
          TRANSACT_SQL | OTHER    | SELECT 1 TRUNCATE TABLE t
          TRANSACT_SQL | OTHER    | UPDATE t SET a = 1 COMMIT
          TRANSACT_SQL | OTHER    | SELECT 1 DISABLE TRIGGER audit ON t
          OTHER      | QUERY      | SELECT exec, restore, deny FROM t
          OTHER      | OTHER      | ~# use the index<LF>UPDATE t SET a = 1~
          OTHER      | OTHER      | // select one row<LF>UPDATE t SET a = 1
          OTHER      | WRITE      | SELECT [it's] FROM t UPDATE t SET [it's] = 1
          """)
  void statement_isReadAsItsDatabaseMay(SqlSyntax syntax, SqlKind kind, String sql) {
    assertThat(kindOf(sql, syntax)).isEqualTo(kind);
  }

  @Test
  void manyCallsOfSetConfig_doNotOverflowTheStack() {
    String sql = "SELECT " + "set_config('a.b', ?, true), ".repeat(20_000) + "set_config(?, ?, ?)";

    assertThat(kindOf(sql, SqlSyntax.POSTGRESQL)).isEqualTo(SqlKind.SWITCH);
  }

  /** Takes many minutes if the time is quadratic. */
  @Test
  @Timeout(30)
  void manyBlanks_areReadInLinearTime() {
    String blanks = " ".repeat(500_000);

    assertThat(kindOf("SELECT" + blanks + "1", SqlSyntax.POSTGRESQL)).isEqualTo(SqlKind.QUERY);
    assertThat(kindOf("SELECT set_config(?, ?, ?)" + blanks + "+ 1", SqlSyntax.POSTGRESQL))
        .isEqualTo(SqlKind.FUNCTION);
  }

  private static SqlKind kindOf(String sql, SqlSyntax syntax) {
    return Sql.of(sql.replace("<LF>", "\n").replace("<CR>", "\r"), syntax).kind();
  }
}
