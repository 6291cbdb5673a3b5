package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.under;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.internal.mistakes.Finding;
import io.holdfast.lock.spring.internal.mistakes.Mistakes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.annotation.Commit;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;

/** The transaction of a test is not the application's, even if it commits. */
@SpringBootTest(
    classes = TestTransactionTest.Application.class,
    webEnvironment = SpringBootTest.WebEnvironment.NONE)
@Transactional(isolation = Isolation.REPEATABLE_READ)
@Commit
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SAME_THREAD)
@Tag("ci")
class TestTransactionTest {

  @Configuration(proxyBeanMethods = false)
  @Import(BankApplication.Beans.class)
  static class Application {
    @Bean
    DataSource database() {
      return new DriverManagerDataSource("jdbc:h2:mem:tests;DB_CLOSE_DELAY=-1");
    }
  }

  @Autowired private Bank bank;
  @Autowired private LockClient locks;
  @Autowired private Mistakes mistakes;

  private List<String> placesOf(Runnable work) {
    List<Finding> earlier = mistakes.findings();
    work.run();
    TestTransaction.end();
    return mistakes.findings().stream()
        .filter(each -> !earlier.contains(each))
        .map(Finding::place)
        .toList();
  }

  private void lockAndUnlock() {
    under(locks.reentrantLock("account"), () -> {});
  }

  @Test
  void lockAroundATransactionalMethod_isRight() {
    assertThat(
            placesOf(
                () -> under(locks.reentrantLock("account"), () -> bank.inTransaction(() -> {}))))
        .isEmpty();
  }

  @Test
  void annotatedMethod_isRight() {
    assertThat(placesOf(() -> bank.locked(() -> {}))).isEmpty();
  }

  @Test
  void unlock_inAReadOnlyMethod_isRight() {
    assertThat(placesOf(() -> bank.readOnly(this::lockAndUnlock))).isEmpty();
  }

  @Test
  void unlock_inATransactionalMethod_isReported() {
    assertThat(placesOf(() -> bank.inTransaction(this::lockAndUnlock)))
        .singleElement()
        .asString()
        .endsWith("Bank.inTransaction");
  }

  @Test
  void unlock_inANewTransaction_isReported() {
    assertThat(placesOf(() -> bank.inNewTransaction(this::lockAndUnlock)))
        .singleElement()
        .asString()
        .endsWith("Bank.inNewTransaction");
  }
}
