package io.holdfast.lock.spring.internal.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NativeSelectTest {

  private static boolean reads(String sql, String table) {
    return NativeSelect.of(sql).readsAnyOf(new String[] {table}, () -> "BANK.PUBLIC");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from account",
        "SELECT\n  id,\n  balance\nFROM Account\nWHERE id = ?1;",
        "select distinct a.* from account a where a.id in (select id from other union select 1)",
        "select {a.*} from {h-schema}account as a for update skip locked",
        "select a.id id, a.balance AS balance from customer c inner join account a on a.c = c.id",
        "select account.* from customer, account order by 1, 2",
        "select \"id\", `balance` from \"public\".\"account\"",
        "/* select 1 from other */ select * -- all columns\n from account where note = 'union ('",
        "with due as (select id from bill) select a.* from due join account a using (id)",
        "select top 1 * from account",
        "select public.account.* from public.account",
        "select distinct on (owner) * from account"
      })
  void plainColumns_ofTheTable_areALookup(String sql) {
    assertThat(reads(sql, "account")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select id, balance * 2 as balance from account",
        "select id, reserved as balance from account",
        "select id, 'x' as note from account",
        "select id, coalesce(balance, 0) balance from account",
        "select * from account_history",
        "select * from archive.account",
        "select h.* from history h join account a on a.id = h.id",
        "select * from history where id in (select id from account)",
        "select * from (select id, 0 as balance from account) account",
        "select * from account union all select * from history",
        "select * from account(2024)",
        "update account set balance = 0"
      })
  void otherColumns_areNoLookup(String sql) {
    assertThat(reads(sql, "account")).isFalse();
  }

  @Test
  void tableWithoutItsSchema_isOnlyThatOfTheConnectionsSchema() {
    assertThat(reads("select * from account", "\"public\".\"account\"")).isTrue();
    assertThat(reads("select * from account", "archive.account")).isFalse();
  }

  @Test
  void queryWith100000Columns_isRead() {
    assertThat(reads("select " + "id, ".repeat(100_000) + "id from account", "account")).isTrue();
  }
}
