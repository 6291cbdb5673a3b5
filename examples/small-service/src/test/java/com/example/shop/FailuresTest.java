package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.startsWith;
import static org.mockito.Mockito.doAnswer;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

@SpringBootTest
@AutoConfigureInMemoryLocks
class FailuresTest {

  @Autowired Shop shop;
  @Autowired LockClient locks;
  @Autowired InMemoryRedis redis;
  @MockitoSpyBean JdbcClient database;
  @MockitoBean TaskScheduler scheduler; // Keeps the job away from the spy.

  @Test
  void deposit_thatLosesItsLock_isRolledBack() {
    doAnswer(
            call -> {
              locks.admin().forceRelease("account:1");
              return call.callRealMethod();
            })
        .when(database)
        .sql(startsWith("UPDATE account"));

    assertThatThrownBy(() -> shop.deposit(1, 5)).isInstanceOf(LeaseLostException.class);
    assertThat(database.sql("SELECT balance FROM account").query(Long.class).single()).isZero();
  }

  @Test
  @SuppressWarnings("try") // The outage lasts for the block.
  void ship_whileRedisIsUnavailable_fails() throws Exception {
    try (var outage = redis.outage()) {
      assertThatThrownBy(() -> shop.ship("42")).isInstanceOf(LockUnavailableException.class);
    }
    assertThat(shop.ship("42")).isEqualTo("shipped 42");
  }
}
