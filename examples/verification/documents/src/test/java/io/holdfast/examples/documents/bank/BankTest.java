package io.holdfast.examples.documents.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@Tag("ci")
@SpringBootTest
@AutoConfigureInMemoryLocks
class BankTest {

  @Autowired Bank bank;
  @Autowired Balances balances;

  @Test
  void parallelDeposits_allCount() {
    balances.write(42, 0);

    IntStream.range(0, 20).parallel().forEach(i -> bank.deposit(42, 1));

    assertThat(balances.read(42)).isEqualTo(20);
  }
}
