package io.holdfast.examples.documents.wallet;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.LockAssert;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;

/**
 * Sends mails after the commit, as docs/payments.md describes. {@link Mailer} is your client for
 * the mail server.
 */
@Service
class Mails {
  @Autowired JdbcClient jdbc;
  @Autowired Mailer mailer;

  public void sendAfterCommit(Mail mail) {
    jdbc.sql("INSERT INTO mail (id, recipient, body) VALUES (:id, :recipient, :body)")
        .paramSource(mail)
        .update();
  }

  @Scheduled(fixedDelay = 1000)
  @DistributedJob(name = "mails", maxHold = "10m")
  public void sendPending() {
    String due = "SELECT * FROM mail WHERE due <= CURRENT_TIMESTAMP";
    for (Mail mail : jdbc.sql(due + " ORDER BY due LIMIT 20").query(Mail.class).list()) {
      LockAssert.assertHeld(); // throws after a loss
      try {
        mailer.send(mail);
        jdbc.sql("DELETE FROM mail WHERE id = ?").param(mail.id()).update();
      } catch (RuntimeException e) {
        LoggerFactory.getLogger(Mails.class).warn("Mail {} stays pending", mail.id(), e);
        jdbc.sql("UPDATE mail SET due = CURRENT_TIMESTAMP + INTERVAL '5' MINUTE WHERE id = ?")
            .param(mail.id())
            .update();
        return;
      }
    }
  }
}
