package io.holdfast.examples.documents.wallet;

import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import org.springframework.jdbc.core.simple.JdbcClient;

/** An event happens between a read and the write that depends on it. */
record WalletBalances(JdbcClient jdbc, Work work) {

  long read(long id) {
    long balance =
        jdbc.sql("SELECT balance FROM account WHERE id = ?").param(id).query(Long.class).single();
    work.run();
    return balance;
  }

  void write(long id, long balance) {
    jdbc.sql("UPDATE account SET balance = ? WHERE id = ?").params(balance, id).update();
  }
}
