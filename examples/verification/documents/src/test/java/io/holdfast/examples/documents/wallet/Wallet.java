package io.holdfast.examples.documents.wallet;

import io.holdfast.lock.spring.DistributedLock;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class Wallet {
  @Autowired JdbcClient jdbc;
  @Autowired WalletBalances balances;

  @Transactional
  @DistributedLock(name = "wallet", key = "#{#payment.account}", fenced = true)
  public void request(Payment payment) {
    String same =
        "SELECT id FROM payment WHERE id = :id AND account = :account AND amount = :amount";
    if (!jdbc.sql(same).paramSource(payment).query().listOfRows().isEmpty()) {
      return; // a repeated request
    }
    long balance = balances.read(payment.account());
    if (balance < payment.amount()) {
      throw new IllegalArgumentException("Insufficient funds");
    }
    jdbc.sql("INSERT INTO payment (id, account, amount) VALUES (:id, :account, :amount)")
        .paramSource(payment)
        .update();
    balances.write(payment.account(), balance - payment.amount());
  }

  @Transactional
  @DistributedLock(name = "wallet", key = "#{#payment.account}", fenced = true)
  public void refund(Payment payment) {
    if (settle(payment, "declined")) {
      balances.write(payment.account(), balances.read(payment.account()) + payment.amount());
    }
  }

  @Transactional
  public boolean settle(Payment payment, String state) {
    return jdbc.sql("UPDATE payment SET state = ? WHERE id = ? AND state = 'pending'")
            .params(state, payment.id())
            .update()
        == 1;
  }
}
