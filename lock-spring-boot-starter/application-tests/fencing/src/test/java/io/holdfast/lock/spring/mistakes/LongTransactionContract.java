package io.holdfast.lock.spring.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import java.lang.management.ManagementFactory;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * A fenced call costs no more at the end of a long JPA transaction than at its start. The tests
 * count allocated bytes, which do not depend on the load of the machine.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LongTransactionContract {

  private static final int ROWS = 1200;
  private static final int SAMPLE = 200;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private BankApplication app;

  /** Returns a database whose default level is READ COMMITTED, which late claims need. */
  abstract String url();

  @BeforeAll
  void start() {
    app = new BankApplication(url(), Access.JPA);
    app.bank.inTransaction(() -> IntStream.rangeClosed(3, ROWS).forEach(app::open));
  }

  @AfterAll
  void stop() {
    app.close();
  }

  private static long bytesOf(int from, int to, IntConsumer call) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    for (int row = from; row < to; row++) {
      call.accept(row);
    }
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  /** Reads each row in a fenced call with the lock that the function chooses. */
  private void assertConstantCost(IntUnaryOperator lockOfRow) {
    IntConsumer call = row -> app.bank.fencedRow(lockOfRow.applyAsInt(row), () -> app.balance(row));
    bytesOf(1, SAMPLE, call);
    long early = bytesOf(SAMPLE, 2 * SAMPLE, call);
    bytesOf(2 * SAMPLE, ROWS - SAMPLE, call);
    long late = bytesOf(ROWS - SAMPLE, ROWS, call);

    assertThat(late).isLessThan(early * 3 / 2);
  }

  @Test
  void callsWithALockForEachRow() {
    app.bank.inTransaction(() -> assertConstantCost(row -> row));
  }

  @Test
  void callsWithOneLock() {
    app.bank.inTransaction(() -> assertConstantCost(row -> 0));
  }

  @Test
  void callsWithinAFencedCall_withItsLock() {
    app.bank.fencedRow(0, () -> assertConstantCost(row -> 0));
  }

  @Test
  void callsWithinAFencedCall_withALockForEachRow() {
    app.bank.fencedRow(0, () -> assertConstantCost(row -> row));
  }
}
