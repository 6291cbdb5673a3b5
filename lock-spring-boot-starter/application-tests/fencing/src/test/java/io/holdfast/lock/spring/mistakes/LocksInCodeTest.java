package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.afterCommit;
import static io.holdfast.lock.spring.mistakes.BankApplication.under;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.integration.HoldfastLockRegistry;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import io.holdfast.server.embedded.InMemoryRedis;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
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

/** Which locks in code are reported within a transaction, and how. */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("LockNotBeforeTry") // Each test needs an unlock of its own, as its place.
@Tag("ci")
class LocksInCodeTest {

  private static final String URL = "jdbc:h2:mem:releases;DB_CLOSE_DELAY=-1";
  private static final String HERE = LocksInCodeTest.class.getName();

  private static BankApplication app;

  private final Bank bank = app.bank;
  private final LockClient locks = app.locks;
  private final Lock lock = locks.reentrantLock("account");
  private final List<Finding> earlier = app.findings();

  @BeforeAll
  static void start() {
    app = new BankApplication(URL, Access.JDBC, "holdfast.lock.mistakes=warn");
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
          .executeWithoutResult(status -> {
            each.lock();
            each.unlock();
          });
    }

    assertThat(output)
        .containsOnlyOnce("requests lock")
        .containsPattern(
            "haveOneWarning\\(LocksInCodeTest.java:\\d+\\) requests lock 'order:0' inside" + " its")
        .contains("accepted-mistakes=order:*");
  }

  @Test
  void helper_isReportedForEachTransactionalMethod() {
    bank.inTransaction(() -> under(lock, app::deposit));
    bank.readCommitted(() -> under(lock, app::deposit));

    assertThat(places()).hasSize(2).allMatch(place -> place.contains("BankApplication.under@"));
  }

  @Test
  void acquire_isReported() {
    assertReported(() -> locks.lock("a").acquire().close());
  }

  @Test
  void releaseAsync_ofAnOlderLease_isReported() throws InterruptedException {
    Lease older = locks.lock("a").acquire();

    assertReported(() -> older.releaseAsync());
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
  void registry_onlyWarns() {
    try (BankApplication strict = new BankApplication(URL, Access.JDBC)) {
      Lock registered = new HoldfastLockRegistry(strict.locks).obtain("a");

      strict.bank.inTransaction(() -> under(registered, strict::deposit));

      assertThat(strict.findings())
          .extracting(Finding::kind)
          .containsExactly("lock-in-transaction");
      assertThat(strict.balance()).isOne();
    }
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
  void acquire_afterARestartOfTheContext_isReported() {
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
  void unlock_inBeforeCompletion_isReported() {
    lock.lock();
    assertReported(() -> {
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
    lock.lock();
    commit(() -> {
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
    commit(() ->
        afterCommit(() -> {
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
  void unlock_beforeARollback_isNotReported() {
    lock.lock();
    template()
        .executeWithoutResult(status -> {
          lock.unlock();
          status.setRollbackOnly();
        });

    assertThat(places()).isEmpty();
  }

  @Test
  void innerUnlock_isRight() {
    under(
        lock,
        () ->
            commit(() -> {
              lock.lock();
              lock.unlock();
            }));

    assertThat(places()).isEmpty();
  }

  @Test
  void closeAfterReleaseAfter_isRight() throws InterruptedException {
    Lease lease = locks.lock("kept").acquire();
    commit(() -> {
      try (lease) {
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

  private Lease reserveAndResume(String name) {
    assertThat(locks.lock(name).tryReserve("ann", Duration.ofHours(1))).isTrue();
    return locks.lock(name).tryResume("ann").orElseThrow();
  }

  @Test
  void tryReserve_isRight() {
    assertThat(
            commit(() ->
                assertThat(locks.lock("seat").tryReserve("ann", Duration.ofHours(1))).isTrue()))
        .isEmpty();
  }

  @Test
  void tryResume_isRefused_andKeepsTheReservation() {
    try (BankApplication strict = new BankApplication(URL, Access.JDBC)) {
      var seat = strict.locks.lock("seat");
      assertThat(seat.tryReserve("ann", Duration.ofHours(1))).isTrue();

      assertThatThrownBy(() -> strict.bank.inTransaction(() -> seat.tryResume("ann").orElseThrow()))
          .hasMessageContainingAll(
              "resumes the reservation of lock 'seat' inside", "before that transaction begins")
          .hasMessageNotContaining("@DistributedLock");

      seat.tryResume("ann").orElseThrow().close();
    }
  }

  @Test
  void cancelReservation_beforeTheCommit_isRefused_unlessItsNameIsAccepted() {
    try (BankApplication strict =
        new BankApplication(URL, Access.JDBC, "holdfast.lock.accepted-mistakes=file:*")) {
      var seat = strict.locks.lock("seat");
      var both = strict.locks.multiLock(List.of("file:1", "seat"));
      assertThat(both.tryReserve("ann", Duration.ofHours(1))).isTrue();

      for (Runnable cancel :
          List.<Runnable>of(
              () -> seat.cancelReservation("ann"), () -> seat.cancelReservationAsync("ann"))) {
        assertThatThrownBy(() -> strict.bank.inTransaction(cancel))
            .hasMessageContainingAll(
                "cancels the reservation of lock 'seat' before", "accepted-mistakes=file:*,seat");
      }
      strict.bank.inTransaction(() -> strict.locks.lock("file:1").cancelReservation("ann"));

      assertThat(both.reservationStatus("ann").owned()).containsExactly("seat");
    }
  }

  @Test
  void extension_status_andACancellationAfterTheCommit_areRight() {
    var seat = locks.lock("seat:sold");
    assertThat(seat.tryReserve("ann", Duration.ofHours(1))).isTrue();

    commit(() -> {
      assertThat(seat.tryExtendReservation("ann", Duration.ofHours(1))).isTrue();
      assertThat(seat.reservationStatus("ann").owned()).hasSize(1);
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              seat.cancelReservation("ann");
            }
          });
    });

    assertThat(places()).isEmpty();
    assertThat(seat.reservationStatus("ann").owned()).isEmpty();
  }

  @Test
  void reserve_beforeTheCommit_isReported() {
    Lease lease = reserveAndResume("seat:early");

    assertReported(() -> lease.reserve("ann", Duration.ofHours(1)));
  }

  @Test
  void reserve_afterTheCommit_isRight() {
    Lease lease = reserveAndResume("seat:late");
    commit(app::deposit);

    lease.reserve("ann", Duration.ofHours(1));

    assertThat(commit(app::deposit)).isEmpty();
  }

  @Test
  void resumedLease_thatIsLost_rollsItsTransactionBack() {
    try (Lease lease = reserveAndResume("seat:lost")) {
      locks.admin().forceRelease(lease.lockName());

      assertThatThrownBy(() -> bank.inTransaction(app::deposit))
          .isInstanceOf(LeaseLostException.class);
    }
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
  void asynchronousMultiLock_thatGivesUpItsFirstPart_isRight() throws InterruptedException {
    locks
        .lock("b")
        .withLease(held ->
            commit(() ->
                assertThat(
                        locks
                            .multiLock(List.of("a", "b"))
                            .tryAcquireAsync(Duration.ZERO)
                            .toCompletableFuture()
                            .join())
                    .isEmpty()));

    assertThat(places()).isEmpty();
  }

  @Test
  void annotatedMethod_thatReleasesAfterItsOwnTransaction_isRight() {
    assertThat(commit(() -> bank.lockedInNewTransaction(app::deposit))).isEmpty();
  }

  @Test
  void loss_withFailOnLossFalse_commits() {
    try (BankApplication lenient =
        new BankApplication(URL, Access.JDBC, "holdfast.lock.fail-on-loss=false")) {
      Runnable work =
          () -> {
            lenient.deposit();
            lenient.loseLock();
          };

      assertThatThrownBy(() ->
              under(lenient.locks.reentrantLock("account"), () -> lenient.bank.inTransaction(work)))
          .isInstanceOf(LeaseLostException.class);

      assertThat(lenient.balance()).isOne();
    }
  }

  @Test
  void bareLeases_thatAreLostTogether_failOneTransaction() throws InterruptedException {
    try (Lease first = locks.lock("a").acquire();
        Lease second = locks.lock("b").acquire()) {
      locks.admin().forceRelease(first.lockName());
      locks.admin().forceRelease(second.lockName());

      bank.readOnly(app::balance);
      assertThatThrownBy(() -> bank.inTransaction(app::deposit))
          .isInstanceOf(LeaseLostException.class);
      assertThatNoException().isThrownBy(() -> bank.inTransaction(app::deposit));
    }
  }

  @Test
  void releasedLease_isNotKeptByItsTransaction() {
    commit(() -> {
      WeakReference<Lease> released = new WeakReference<>(acquireAndRelease());
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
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

  /** Redisson's usual form. */
  private void underAFixedLease(Runnable work) throws InterruptedException {
    ReentrantDistributedLock fixed = locks.reentrantLock("fixed");
    assertThat(fixed.tryLock(60, 3, TimeUnit.SECONDS)).isTrue();
    try {
      work.run();
    } finally {
      if (fixed.isHeldByCurrentThread()) {
        fixed.unlock();
      }
    }
  }

  @Test
  void fixedLease_thatExpiresDuringItsTransaction_rollsItBack() {
    app.reset();
    Runnable slow =
        () -> {
          app.deposit();
          bank.inNewTransaction(() -> {});
          await()
              .until(() ->
                  locks.admin().localLeases().stream()
                      .noneMatch(held -> held.lockName().equals("fixed")));
        };

    assertThatThrownBy(() -> underAFixedLease(() -> bank.inTransaction(slow)))
        .isInstanceOf(LeaseLostException.class);

    assertThat(app.balance()).isZero();
    assertThatNoException().isThrownBy(() -> bank.inTransaction(app::deposit));
  }

  @Test
  void advice_namesTheFormsThatTheAnnotationServes_andNoClassOfSpring() {
    TransactionTemplate ofRepository = template();
    ofRepository.setName(
        "org.springframework.data.jpa.repository.support.SimpleJpaRepository.save");

    List<Finding> found =
        app.findingsOf(() -> ofRepository.executeWithoutResult(status -> under(lock, () -> {})));

    assertThat(found)
        .extracting(Finding::cure)
        .singleElement()
        .asString()
        .contains("method of your own", "REQUIRES_NEW", "afterCompletion")
        .doesNotContain("SimpleJpaRepository");
  }
}
