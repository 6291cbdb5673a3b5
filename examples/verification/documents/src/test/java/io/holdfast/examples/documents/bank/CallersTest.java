package io.holdfast.examples.documents.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;

/** The guide's wrong and right caller of a locked method. */
@Tag("ci")
@SpringBootTest
@AutoConfigureInMemoryLocks
@Import({CallersTest.WithoutTheLock.class, CallersTest.WithTheLock.class})
class CallersTest {

  static class WithoutTheLock {
    @Autowired Bank bank;

    @Transactional
    public void payBonus(long id) {
      bank.deposit(id, 10); // refused
    }
  }

  static class WithTheLock {
    @Autowired Bank bank;

    @Transactional
    @DistributedLock(name = "account", key = "#{#id}")
    public void payBonus(long id) {
      bank.deposit(id, 10);
    }
  }

  @Autowired WithoutTheLock withoutTheLock;
  @Autowired WithTheLock withTheLock;
  @Autowired Balances balances;

  @BeforeEach
  void openTheAccount() {
    balances.write(42, 0);
  }

  @Test
  void transactionalCaller_withoutTheLock_isRefused() {
    assertThatIllegalStateException()
        .isThrownBy(() -> withoutTheLock.payBonus(42))
        .withMessageStartingWith("Refused by holdfast.lock.mistakes=fail:");
    assertThat(balances.read(42)).isZero();
  }

  @Test
  void transactionalCaller_withTheLock_losesNoUpdate() {
    IntStream.range(0, 20).parallel().forEach(i -> withTheLock.payBonus(42));

    assertThat(balances.read(42)).isEqualTo(200);
  }
}
