package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.under;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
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
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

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
  void lockInCode_inATransactionalMethod_isRefused() {
    assertRefusedIn("inTransaction", () -> bank.inTransaction(this::lockAndUnlock));
  }

  @Test
  void lockInCode_inANewTransaction_isRefused() {
    assertRefusedIn("inNewTransaction", () -> bank.inNewTransaction(this::lockAndUnlock));
  }

  @Test
  void annotatedMethod_inATransactionalMethod_isRefused() {
    assertRefusedIn("inTransaction", () -> bank.inTransaction(this::callLocked));
  }

  /** The test's transaction keeps the lock of the first call, which production does not. */
  @Test
  void annotatedMethod_inATransactionalMethod_isRefusedAlsoAfterARightCall() {
    callLocked();

    assertRefusedIn("inTransaction", () -> bank.inTransaction(this::callLocked));
  }

  @Test
  void annotatedMethod_behindAReadOnlyMethod_isRefusedForTheOutermostMethod() {
    Runnable call = () -> bank.onlyLocked(() -> {});

    assertRefusedIn("inTransaction", () -> bank.inTransaction(() -> bank.readOnly(call)));
  }

  @Test
  void nestedCallsForOneLock_areRight_alsoTheSecondTime() {
    Runnable nested = () -> bank.locked(this::callLocked);

    assertThat(placesOf(() -> List.of(nested, nested).forEach(Runnable::run))).isEmpty();
  }

  /** The template may be read-only, or belong to the test. */
  @Test
  void annotatedMethod_inATemplate_onlyWarns(@Autowired PlatformTransactionManager manager) {
    TransactionTemplate template = new TransactionTemplate(manager);

    assertThat(placesOf(() -> template.executeWithoutResult(any -> callLocked()))).hasSize(1);
  }

  private void callLocked() {
    bank.locked(() -> {});
  }

  private void assertRefusedIn(String owner, Runnable work) {
    TestTransaction.flagForRollback();
    assertThatIllegalStateException()
        .isThrownBy(work::run)
        .withMessageContaining("inside the transaction of " + Bank.class.getName() + "." + owner);
  }
}
