package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.holdfast.examples.documents.MistakesCode.Account;
import io.holdfast.examples.documents.MistakesCode.Accounts;
import io.holdfast.examples.documents.MistakesCode.Bank;
import io.holdfast.examples.documents.MistakesCode.CacheFirst;
import io.holdfast.examples.documents.MistakesCode.DetachedWork;
import io.holdfast.examples.documents.MistakesCode.EarlyRelease;
import io.holdfast.examples.documents.MistakesCode.FreshSnapshot;
import io.holdfast.examples.documents.MistakesCode.FreshValue;
import io.holdfast.examples.documents.MistakesCode.LockFirst;
import io.holdfast.examples.documents.MistakesCode.LockedCache;
import io.holdfast.examples.documents.MistakesCode.OldSnapshot;
import io.holdfast.examples.documents.MistakesCode.OldValue;
import io.holdfast.examples.documents.MistakesCode.OnBean;
import io.holdfast.examples.documents.MistakesCode.OnThis;
import io.holdfast.examples.documents.MistakesCode.OneKind;
import io.holdfast.examples.documents.MistakesCode.Orders;
import io.holdfast.examples.documents.MistakesCode.ReturnedFuture;
import io.holdfast.examples.documents.MistakesCode.TwoKinds;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the samples of docs/mistakes.md with the default settings. */
class MistakesIT {

  @EnableTransactionManagement
  @EnableCaching
  static class Application {}

  private final DataSource database =
      new DriverManagerDataSource(
          "jdbc:h2:mem:mistakes;DB_CLOSE_DELAY=-1;INIT=SET SESSION CHARACTERISTICS AS TRANSACTION"
              + " ISOLATION LEVEL REPEATABLE READ");
  private final JdbcTemplate jdbc = new JdbcTemplate(database);
  private final List<Runnable> tasks = new ArrayList<>();
  private Runnable afterStore = () -> {};
  private LockClient locks;

  private final Accounts accounts =
      new Accounts() {
        @Override
        public int balance(long id) {
          return jdbc.queryForObject("SELECT balance FROM account", Integer.class);
        }

        @Override
        public void store(long id, int balance) {
          jdbc.update("UPDATE account SET balance = ?", balance);
          afterStore.run();
        }
      };

  @BeforeEach
  void createAccount() {
    jdbc.execute("DROP ALL OBJECTS; CREATE TABLE account AS SELECT 100 AS balance");
  }

  private ApplicationContextRunner application(Class<?>... beans) {
    PlatformTransactionManager manager = new JdbcTransactionManager(database);
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class))
        .withPropertyValues(
            "holdfast.lock.embedded=true",
            "holdfast.lock.wait-time=0s",
            "holdfast.lock.redis.request-timeout=10s",
            "holdfast.lock.redis.connect-timeout=1m")
        .withBean(PlatformTransactionManager.class, () -> manager)
        .withBean(TransactionTemplate.class, () -> new TransactionTemplate(manager))
        .withBean(CacheManager.class, ConcurrentMapCacheManager::new)
        .withBean(Executor.class, () -> tasks::add)
        .withBean(Accounts.class, () -> accounts)
        .withBean(Orders.class, () -> order -> accounts.balance(42) / 10)
        .withUserConfiguration(Application.class, Bank.class, LockedCache.class)
        .withUserConfiguration(beans);
  }

  /** Runs a sample, and checks the balance that it leaves of 100. */
  private <T> void run(Class<T> sample, int balance, ThrowingConsumer<T> call) {
    application(sample)
        .run(context -> {
          locks = context.getBean(LockClient.class);
          call.accept(context.getBean(sample));
        });
    assertThat(accounts.balance(42)).isEqualTo(balance);
  }

  /** Checks that the page quotes the message, except for the names of its classes. */
  private static void assertQuoted(Throwable refusal) {
    String page = Repository.read(Repository.ROOT.resolve("docs/mistakes.md")).replace("\n> ", " ");
    String problem = refusal.getMessage().split("=fail: |\\. ", -1)[1];
    assertThat(withoutPlaces(page)).contains(withoutPlaces(problem));
  }

  private static String withoutPlaces(String text) {
    return text.replaceAll("(com\\.example|io\\.holdfast)[\\w.$]+\\.(\\w+)(\\(\\S+\\))?", "$2");
  }

  /** Checks that the page explains the kind of the refusal. */
  private static void assertListed(String kind, Throwable refusal) {
    assertThat(refusal).hasMessageContaining("(" + kind + ")");
    assertThat(Repository.read(Repository.ROOT.resolve("docs/mistakes.md"))).contains("| `" + kind);
  }

  private boolean isLocked() {
    return !locks.admin().localLeases().isEmpty();
  }

  @Test
  void unlockInTheTransaction_isRefused() {
    run(EarlyRelease.class, 100, bank -> assertQuoted(catchThrowable(() -> bank.deposit(42, 10))));
  }

  @Test
  void transactionUnderTheLock_deposits() {
    run(LockFirst.class, 110, bank -> bank.deposit(42, 10));
  }

  @Test
  void valueFromBeforeTheLock_overwritesAnUpdate() {
    run(OldValue.class, 51, bank -> bank.addInterest(new Account(42, 50)));
  }

  @Test
  void valueFromUnderTheLock_isCurrent() {
    run(FreshValue.class, 102, bank -> bank.addInterest(42));
  }

  @Test
  void snapshotFromBeforeTheLock_isRefused() {
    run(
        OldSnapshot.class,
        100,
        shop -> assertListed("lock-in-transaction", catchThrowable(() -> shop.refund(42, 1))));
  }

  @Test
  void lockOnTheOutermostMethod_deposits() {
    run(FreshSnapshot.class, 110, shop -> shop.refund(42, 1));
  }

  @Test
  void callOnThis_isRefused() {
    application(OnThis.class)
        .run(context -> assertListed("self-call", context.getStartupFailure()));
  }

  @Test
  void callOfABean_deposits() {
    run(OnBean.class, 110, payroll -> payroll.payBonus(List.of(42L)));
  }

  @Test
  void workOfAnExecutor_runsWithoutTheLock() {
    run(
        DetachedWork.class,
        0,
        bank -> {
          bank.reset(42);
          assertThat(isLocked()).isFalse();
          tasks.forEach(Runnable::run);
        });
  }

  @Test
  void returnedFuture_keepsTheLock() {
    run(
        ReturnedFuture.class,
        0,
        bank -> {
          CompletableFuture<Void> done = bank.reset(42);
          assertThat(isLocked()).isTrue();
          tasks.forEach(Runnable::run);
          done.join();
        });
  }

  @Test
  void knownLoss_rollsBack() {
    afterStore =
        () -> {
          locks.admin().forceRelease("account:42");
          await().atMost(Duration.ofMinutes(1)).until(() -> !isLocked());
        };

    run(
        Bank.class,
        100,
        bank ->
            assertThatThrownBy(() -> bank.deposit(42, 10)).isInstanceOf(LeaseLostException.class));
  }

  @Test
  void twoKinds_areRefused() {
    application(TwoKinds.class)
        .run(context -> assertListed("mixed-kinds", context.getStartupFailure()));
  }

  @Test
  void readAndWrite_areAccepted() {
    run(
        OneKind.class,
        0,
        books -> {
          books.reset(42);
          assertThat(books.balance(42)).isZero();
        });
  }

  @Test
  void hitWithinTheLock_timesOut() {
    run(
        LockedCache.class,
        100,
        totals -> {
          totals.total(1);
          locks
              .lock("total:1")
              .withLease(held ->
                  assertThatThrownBy(() -> totals.total(1))
                      .isInstanceOf(LockTimeoutException.class));
        });
  }

  @Test
  void hitBeforeTheLock_needsNoLock() {
    run(
        CacheFirst.class,
        100,
        totals -> {
          totals.total(1);
          locks.lock("total:1").withLease(held -> assertThat(totals.total(1)).isEqualTo(10));
        });
  }
}
