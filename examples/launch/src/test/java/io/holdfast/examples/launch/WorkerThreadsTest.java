package io.holdfast.examples.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WorkerThreadsTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final WorkerThreads threads = new WorkerThreads();

  @Test
  void join_waitsForTheWork() throws InterruptedException {
    AtomicBoolean isDone = new AtomicBoolean();
    threads.start("worker-1", () -> isDone.set(true));

    threads.join(TIMEOUT);

    assertThat(isDone).isTrue();
  }

  @Test
  void join_afterAThreadHasDied_failsWithItsNameAndCause() {
    Error cause = new NoClassDefFoundError("missing");
    threads.start(
        "worker-1",
        () -> {
          throw cause;
        });

    assertThatThrownBy(() -> threads.join(TIMEOUT))
        .hasMessageContaining("worker-1")
        .hasCause(cause);
  }
}
