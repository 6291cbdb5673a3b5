package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.afterCommit;
import static io.holdfast.lock.spring.mistakes.BankApplication.under;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.integration.HoldfastLockRegistry;
import io.holdfast.lock.spring.internal.mistakes.Finding;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import io.holdfast.server.embedded.InMemoryRedis;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Which releases within a transaction are reported, and how. */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("LockNotBeforeTry") // Each test needs an unlock of its own, as its place.
@Tag("ci")
class ReleaseBeforeCommitTest {

  private static final String URL = "jdbc:h2:mem:releases;DB_CLOSE_DELAY=-1";
  private static final String HERE = ReleaseBeforeCommitTest.class.getName();

  private static BankApplication app;

  private final Bank bank = app.bank;
  private final LockClient locks = app.locks;
  private final Lock lock = locks.reentrantLock("account");
  private final List<Finding> earlier = app.findings();

  @BeforeAll
  static void start() {
    app = new BankApplication(URL, Access.JDBC);
  }

  @AfterAll
  static void stop() {
    app.close();
  }

  private List<String> places() {
    return app.findings().stream()
        .filter(each -> !earlier.contains(each))
        .map(Finding::place)
        .toList();
  }

  /** Returns the new places of findings after the work has been committed. */
  private List<String> commit(ThrowingCallable work) {
    bank.inTransaction(() -> assertThatNoException().isThrownBy(work));
    return places();
  }

  private void assertReported(ThrowingCallable work) {
    assertThat(commit(work))
        .singleElement()
        .asString()
        .startsWith(HERE)
        .endsWith("Bank.inTransaction");
  }

  private static TransactionTemplate template() {
    return new TransactionTemplate(app.context.getBean(PlatformTransactionManager.class));
  }

  @Test
  void manyNames_haveOneWarning(CapturedOutput output) {
    for (int i = 0; i < 3; i++) {
      Lock each = locks.reentrantLock("order:" + i);
      template()
          .executeWithoutResult(
              status -> {
                each.lock();
                each.unlock();
              });
    }

    assertThat(output)
        .containsOnlyOnce("releases lock")
        .containsPattern(
            "haveOneWarning\\(ReleaseBeforeCommitTest.java:\\d+\\) releases lock 'order:0' before"
                + " its")
        .contains("mistakes=release-before-commit:" + HERE + ".manyNames_haveOneWarning");
  }

  @Test
  void helper_isReportedForEachTransactionalMethod() {
    bank.inTransaction(() -> under(lock, app::deposit));
    bank.readCommitted(() -> under(lock, app::deposit));

    assertThat(places()).hasSize(2).allMatch(place -> place.contains("BankApplication.under@"));
  }

  @Test
  void close_isReported() {
    assertReported(() -> locks.lock("a").acquire().close());
  }

  @Test
  void releaseAsync_isReported() {
    assertReported(() -> locks.lock("a").acquire().releaseAsync());
  }

  @Test
  void withLease_isReported() {
    assertReported(() -> locks.lock("a").withLease(lease -> app.deposit()));
  }

  @Test
  void multiLock_isReported() {
    assertReported(() -> locks.multiLock(List.of("a", "b")).acquire().close());
  }

  @Test
  void writeLock_isReported() {
    assertReported(() -> locks.readWriteLock("a").writeLock().acquire().close());
  }

  @Test
  void registry_isReported() {
    Lock registered = new HoldfastLockRegistry(locks).obtain("a");

    assertReported(
        () -> {
          registered.lock();
          registered.unlock();
        });
  }

  @Test
  void clientOfTheApplication_isReported() {
    try (InMemoryRedis redis = InMemoryRedis.start();
        LockClient own =
            RedisLocks.builder()
                .uri(redis.uri())
                .requestTimeout(Duration.ofSeconds(30))
                .connect()) {
      app.context.getAutowireCapableBeanFactory().initializeBean(own, "own");

      assertReported(() -> own.lock("a").acquire().close());
    }
  }

  @Test
  void release_afterARestartOfTheContext_isReported() {
    app.context.stop();
    app.context.start();

    assertReported(() -> locks.lock("a").acquire().close());
  }

  @Test
  void lockFromBeforeTheTransaction_isReported() {
    lock.lock();

    assertReported(() -> lock.unlock());
  }

  @Test
  void release_afterAnInnerTransactionBeforeTheLock_isReported() {
    assertReported(
        () -> {
          bank.inNewTransaction(app::deposit);
          locks.lock("a").acquire().close();
        });
  }

  @Test
  void unlock_inBeforeCompletion_isReported() {
    assertReported(
        () -> {
          lock.lock();
          TransactionSynchronizationManager.registerSynchronization(
              new TransactionSynchronization() {
                @Override
                public void beforeCompletion() {
                  lock.unlock();
                }
              });
        });
  }

  @Test
  void unlock_inAfterCompletion_isRight() {
    commit(
        () -> {
          lock.lock();
          TransactionSynchronizationManager.registerSynchronization(
              new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                  lock.unlock();
                }
              });
        });

    assertThat(places()).isEmpty();
  }

  @Test
  void lockAndUnlock_inAfterCommit_areRight() {
    commit(
        () ->
            afterCommit(
                () -> {
                  lock.lock();
                  lock.unlock();
                }));

    assertThat(places()).isEmpty();
  }

  @Test
  void readOnlyTransaction_isRight() {
    bank.readOnly(() -> under(lock, app::balance));

    assertThat(places()).isEmpty();
  }

  @Test
  void rollback_isNotReported() {
    template().executeWithoutResult(status -> under(lock, status::setRollbackOnly));

    assertThat(places()).isEmpty();
  }

  @Test
  void innerUnlock_isRight() {
    under(
        lock,
        () ->
            commit(
                () -> {
                  lock.lock();
                  lock.unlock();
                }));

    assertThat(places()).isEmpty();
  }

  @Test
  void closeAfterReleaseAfter_isRight() {
    commit(
        () -> {
          try (Lease lease = locks.lock("kept").acquire()) {
            lease.releaseAfter(Duration.ofHours(1));
          }
        });

    assertThat(places()).isEmpty();
  }

  @Test
  void tryHoldFor_isRight() {
    assertThat(
            commit(() -> assertThat(locks.lock("guard").tryHoldFor(Duration.ofHours(1))).isTrue()))
        .isEmpty();
  }

  @Test
  void readLock_isRight() {
    assertThat(commit(() -> locks.readWriteLock("a").readLock().acquire().close())).isEmpty();
  }

  @Test
  void permit_isRight() {
    assertThat(commit(() -> locks.semaphore("a", 2).permit().acquire().close())).isEmpty();
  }

  @Test
  void multiLock_thatGivesUpItsFirstPart_isRight() throws InterruptedException {
    locks
        .lock("b")
        .withLease(
            held ->
                commit(
                    () -> assertThat(locks.multiLock(List.of("a", "b")).tryAcquire()).isEmpty()));

    assertThat(places()).isEmpty();
  }

  @Test
  void annotationThatIsToldToReleaseEarly_hasOnlyItsOwnWarning() {
    try (BankApplication early =
        new BankApplication(URL, Access.JDBC, "holdfast.lock.annotation.inside-transaction=warn")) {
      early.bank.inTransaction(() -> early.bank.locked(early::deposit));

      assertThat(early.findings()).isEmpty();
    }
  }

  @Test
  void releasedLease_isNotKeptByItsTransaction() {
    commit(
        () -> {
          WeakReference<Lease> released = new WeakReference<>(acquireAndRelease());
          await()
              .atMost(Duration.ofMinutes(1))
              .until(
                  () -> {
                    System.gc();
                    return released.get() == null;
                  });
        });
  }

  private Lease acquireAndRelease() throws InterruptedException {
    try (Lease lease = locks.lock("a").acquire()) {
      return lease;
    }
  }
}
