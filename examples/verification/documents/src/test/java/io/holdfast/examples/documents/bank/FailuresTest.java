package io.holdfast.examples.documents.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.reset;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

/** The guide's recipes for tests, each repeated in one context. */
@Tag("ci")
@SpringBootTest(properties = "holdfast.lock.fail-on-loss=true")
@AutoConfigureInMemoryLocks
class FailuresTest {

  @Autowired Bank bank;
  @Autowired LockClient locks;
  @Autowired InMemoryRedis redis;
  @MockitoSpyBean Balances balances;

  @BeforeEach
  void deposit() {
    balances.write(42, 0);
    bank.deposit(42, 1);
  }

  @AfterEach
  void failedDeposit_hasChangedNothing() {
    reset(balances);
    assertThat(balances.read(42)).isOne();
  }

  @RepeatedTest(200)
  void deposit_thatLosesItsLease_fails() {
    doAnswer(
            call -> {
              locks.admin().forceRelease("account:42");
              return call.callRealMethod();
            })
        .when(balances)
        .read(42);
    assertThatThrownBy(() -> bank.deposit(42, 1)).isInstanceOf(LeaseLostException.class);
  }

  @RepeatedTest(20)
  void reservation_afterTheServersClockHasMoved_hasExpired() {
    DistributedLock seat = locks.lock("seat:7a");
    assertThat(seat.tryReserve("booking-1", Duration.ofMinutes(10))).isTrue();

    redis.advance(Duration.ofMinutes(11));

    assertThat(seat.reservationStatus("booking-1").owned()).isEmpty();
  }

  @RepeatedTest(20)
  void lease_afterTheServersClockHasMoved_hasExpired() throws InterruptedException {
    Lease lease = locks.lock("account:42").acquire();

    redis.advance(Duration.ofMinutes(1));

    assertThat(lease.release()).isEqualTo(ReleaseResult.EXPIRED);
  }

  @SuppressWarnings("try") // The outage lasts for the block.
  @Test
  void deposit_withoutRedis_fails() throws Exception {
    try (var outage = redis.outage()) {
      assertThatThrownBy(() -> bank.deposit(42, 1)).isInstanceOf(LockUnavailableException.class);
    }
  }

  @RepeatedTest(200)
  void lock_afterAnOutage_isFreeAtOnce() throws Exception {
    try (var _ = redis.outage()) {
      assertThatThrownBy(() -> bank.deposit(42, 1)).isInstanceOf(LockUnavailableException.class);
    }

    locks.lock("account:42").tryAcquire().orElseThrow().close();
  }
}
