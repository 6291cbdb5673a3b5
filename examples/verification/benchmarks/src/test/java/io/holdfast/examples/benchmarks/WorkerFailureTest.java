package io.holdfast.examples.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.embedded.InMemoryRedis;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/** A measurement whose worker dies fails, instead of reporting a figure. */
class WorkerFailureTest {

  private final Error error = new NoSuchMethodError("injected");

  /** A lock whose first holder dies in the release, so that the other threads wait for ever. */
  private final class BrokenLock implements AsyncSubject {

    private final Semaphore free = new Semaphore(1);

    @Override
    public Hold acquire(String lock) throws InterruptedException {
      free.acquire();
      return () -> {
        throw error;
      };
    }

    @Override
    public CompletionStage<?> pair(String lock, long owner) {
      return CompletableFuture.failedStage(error);
    }

    @Override
    public void close() {}
  }

  private void contend(int threads) throws InterruptedException {
    Contender broken = new Contender("broken", server -> new BrokenLock());
    try (ContendingThreads contending = new ContendingThreads(broken, null, 1, threads)) {
      contending.run(Duration.ofHours(1));
    }
  }

  @Test
  void contendingThread_thatDiesOfAnError_failsTheRun() {
    assertThatThrownBy(() -> contend(1)).hasCause(error);
  }

  @Test
  void contendingThread_thatDiesWithTheLock_failsTheRunWhileOthersWait() {
    assertThatThrownBy(() -> contend(3)).hasCause(error);
  }

  @Test
  void asynchronousCall_thatFails_failsTheRun() {
    assertThatThrownBy(() -> KeysInFlight.pairs(new BrokenLock(), Duration.ofHours(1)))
        .hasRootCause(error);
  }

  @Test
  void monitor_thatLosesItsConnection_reportsNoCount() throws Exception {
    try (InMemoryRedis server = InMemoryRedis.start();
        Monitor monitor = Monitor.of(server.port())) {
      server.restart();

      assertThatThrownBy(
              () -> {
                // The reader's thread may need a moment to see the end of the stream.
                for (int i = 0; i < 100; i++) {
                  monitor.awaitQuiet();
                }
              })
          .hasMessageContaining("the connection for MONITOR was lost");
    }
  }

  @Test
  void case_thatFailsAfterAFigure_reportsOnlyTheFailure() throws InterruptedException {
    PrintStream ignored = new PrintStream(OutputStream.nullOutputStream());
    Case failing =
        new Case() {
          @Override
          public String title() {
            return "failing";
          }

          @Override
          public void run(Lab lab, Report report) {
            report.add(Row.measured("rate", "1", ""));
            throw new BenchmarkException("a master has ended");
          }
        };
    Report report = new Report();

    new Main(ignored, ignored).run(failing, null, report);

    assertThat(report.rows())
        .containsExactly(new Row("failing", "", Row.Verdict.NOT_MEASURED, "a master has ended"));
  }
}
