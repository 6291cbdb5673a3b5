package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.under;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import io.holdfast.server.embedded.InMemoryRedis;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The ordinary ways to lose an update. With the default settings, no confirmed deposit is lost. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LostUpdatesContract {

  /** The ways to hold the lock of the account around a transaction. */
  enum Holder {
    ANNOTATION {
      @Override
      void run(BankApplication app, Runnable work) {
        app.bank.locked(work);
      }
    },
    WITH_LEASE {
      @Override
      void run(BankApplication app, Runnable work) throws InterruptedException {
        app.locks.lock("account").withLease(lease -> app.bank.inTransaction(work));
      }
    },
    REENTRANT_LOCK {
      @Override
      void run(BankApplication app, Runnable work) {
        under(app.locks.reentrantLock("account"), () -> app.bank.inTransaction(work));
      }
    },
    TRY_BLOCK {
      @Override
      @SuppressWarnings("try") // The work does not use its lease.
      void run(BankApplication app, Runnable work) throws InterruptedException {
        try (var lease = app.locks.lock("account").acquire()) {
          app.bank.inTransaction(work);
        }
      }
    };

    abstract void run(BankApplication app, Runnable work) throws InterruptedException;
  }

  private static final int DEPOSITS = 100;

  private final ExecutorService threads = Executors.newFixedThreadPool(4);
  private InMemoryRedis redis;
  private BankApplication withJpa;
  private BankApplication withJdbc;

  abstract String url();

  @BeforeAll
  void start() {
    redis = InMemoryRedis.start();
    String[] properties = {
      "holdfast.lock.embedded=false", "holdfast.lock.redis.uri=" + redis.uri()
    };
    withJpa = new BankApplication(url(), Access.JPA, properties);
    withJdbc = new BankApplication(url(), Access.JDBC, properties);
  }

  @AfterAll
  void stop() {
    threads.shutdownNow();
    withJpa.close();
    withJdbc.close();
    redis.close();
  }

  @BeforeEach
  void reset() {
    withJdbc.reset();
  }

  /** Makes the deposits from several threads. Asserts that the confirmed ones count. */
  private List<Throwable> failuresOf(Runnable deposit) {
    List<CompletableFuture<Throwable>> calls =
        IntStream.range(0, DEPOSITS)
            .mapToObj(
                i -> CompletableFuture.supplyAsync(() -> catchThrowable(deposit::run), threads))
            .toList();
    List<Throwable> failures =
        calls.stream().map(CompletableFuture::join).filter(Objects::nonNull).toList();
    assertThat(withJdbc.balance()).isEqualTo(DEPOSITS - failures.size());
    return failures;
  }

  /** Asserts that the work is refused, and that it succeeds with the lock on its transaction. */
  private void assertRefusedUntilLockedFirst(BankApplication app, Runnable wrong, Runnable right) {
    assertThat(failuresOf(() -> app.bank.inTransaction(wrong)))
        .hasSize(DEPOSITS)
        .hasOnlyElementsOfType(IllegalStateException.class);
    assertThat(failuresOf(() -> app.bank.locked(right))).isEmpty();
  }

  @Test
  void transaction_thatLoadsTheAccount_andThenCallsALockedMethod() {
    Runnable work =
        () -> {
          withJpa.balance();
          withJpa.bank.locked(withJpa::deposit);
        };

    assertRefusedUntilLockedFirst(withJpa, work, work);
  }

  @Test
  void transaction_thatReadsAnotherRow_andThenCallsALockedMethod() {
    Runnable work = withJdbc.afterARead(() -> withJdbc.bank.locked(withJdbc::deposit));

    assertRefusedUntilLockedFirst(withJdbc, work, work);
  }

  @Test
  void transactionalMethod_thatLocksAndUnlocksInCode() {
    Runnable work = () -> under(withJdbc.locks.reentrantLock("account"), withJdbc::deposit);

    assertRefusedUntilLockedFirst(withJdbc, work, withJdbc::deposit);
  }

  @ParameterizedTest
  @EnumSource
  void restartOfRedis_whileAnotherInstanceDeposits_rollsBack(Holder holder) {
    Runnable work =
        () -> {
          int balance = withJdbc.balance();
          redis.restart();
          CompletableFuture.runAsync(() -> withJpa.bank.locked(withJpa::deposit), threads).join();
          await().until(() -> withJdbc.locks.admin().localLeases().isEmpty());
          withJdbc.jdbc.update("UPDATE account SET balance = ? WHERE id = 1", balance + 10);
        };

    Throwable failure = catchThrowable(() -> holder.run(withJdbc, work));

    assertThat(withJdbc.balance()).isOne();
    assertThat(failure).isInstanceOf(LeaseLostException.class);
  }
}
