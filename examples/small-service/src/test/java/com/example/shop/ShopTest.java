package com.example.shop;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;

@SpringBootTest
@AutoConfigureInMemoryLocks // Real locks, without Redis.
class ShopTest {

  @Autowired Shop shop;
  @Autowired LockClient locks;
  @Autowired JdbcClient database;

  @Test
  void ship_whileTheOrderIsLocked_fails() throws InterruptedException {
    try (var other = locks.lock("order:42").acquire()) {
      assertThatThrownBy(() -> shop.ship("42")).isInstanceOf(LockTimeoutException.class);
      other.ensureHeld();
    }
    assertThat(shop.ship("42")).isEqualTo("shipped 42");
  }

  @Test
  void deposit_afterANewerHolder_isRefused() {
    shop.deposit(1, 10);
    // A newer holder leaves a greater token in this table. Holdfast will log a warning, because
    // Redis has not issued this one.
    database.sql("UPDATE holdfast_fence SET token = token * 2").update();

    assertThatThrownBy(() -> shop.deposit(1, 5)).isInstanceOf(StaleFencingTokenException.class);
    assertThat(number("SELECT balance FROM account")).isEqualTo(10);
  }

  @Test
  void report_runsAfterTheStart() {
    await().atMost(1, MINUTES).until(() -> number("SELECT COUNT(*) FROM report") == 1);
  }

  private long number(String query) {
    return database.sql(query).query(Long.class).single();
  }
}
