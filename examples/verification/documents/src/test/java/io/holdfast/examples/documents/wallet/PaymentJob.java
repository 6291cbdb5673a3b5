package io.holdfast.examples.documents.wallet;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.LockAssert;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;

@Service
class PaymentJob {
  @Autowired JdbcClient jdbc;
  @Autowired Wallet wallet;
  @Autowired Provider provider;

  @Scheduled(fixedDelay = 1000)
  @DistributedJob(name = "payments", maxHold = "10m")
  public void sendPending() {
    String due = "SELECT * FROM payment WHERE state = 'pending' AND due <= CURRENT_TIMESTAMP";
    for (Payment payment : jdbc.sql(due + " ORDER BY due LIMIT 20").query(Payment.class).list()) {
      LockAssert.assertHeld(); // throws after a loss
      try {
        if (provider.pay(payment.id(), payment.account(), payment.amount())) {
          wallet.settle(payment, "paid");
        } else {
          wallet.refund(payment);
        }
      } catch (RuntimeException e) {
        LoggerFactory.getLogger(PaymentJob.class).warn("Payment {} stays pending", payment.id(), e);
        jdbc.sql("UPDATE payment SET due = CURRENT_TIMESTAMP + INTERVAL '5' MINUTE WHERE id = ?")
            .param(payment.id())
            .update();
        return; // also ends the run if a shutdown has interrupted it
      }
    }
  }
}
