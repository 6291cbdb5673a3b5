package com.example.shop;

import static java.util.concurrent.TimeUnit.HOURS;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** A locked method, a fenced method and a job. The annotations work on any Spring bean. */
@RestController
public class Shop {

  private final JdbcClient database;

  Shop(JdbcClient database) {
    this.database = database;
  }

  /** For each order, one call runs at a time. Another one waits for a second, and then fails. */
  @PostMapping("/orders/{id}/shipment")
  @DistributedLock(name = "order", key = "#{#id}", waitTime = "1s")
  public String ship(@PathVariable String id) {
    return "shipped " + id;
  }

  /**
   * If this call is paused and a newer holder uses the database, its write is refused. Every other
   * method that writes under the lock "account" must be fenced too.
   */
  @PostMapping("/accounts/{id}/deposits")
  @DistributedLock(name = "account", key = "#{#id}", fenced = true)
  @Transactional
  public long deposit(@PathVariable long id, @RequestParam long amount) {
    long balance =
        database
            .sql("SELECT balance FROM account WHERE id = ?")
            .param(id)
            .query(Long.class)
            .single();
    database
        .sql("UPDATE account SET balance = ? WHERE id = ?")
        .params(balance + amount, id)
        .update();
    return balance + amount;
  }

  /** Runs once an hour, on one of the instances. */
  @Scheduled(fixedRate = 1, timeUnit = HOURS)
  @DistributedJob(name = "report", maxHold = "10m")
  public void report() {
    database.sql("INSERT INTO report SELECT SUM(balance) FROM account").update();
  }
}
