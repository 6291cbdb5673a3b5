package io.holdfast.lock.spring.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The real threads, while the conditions of twelve jobs wait for a database. */
class JobThreadsTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Marks the threads of this test. */
  private final ClassLoader loader = new ClassLoader() {};

  private final JobThreads threads = JobThreads.create(loader);
  private final CompletableFuture<Void> database = new CompletableFuture<>();
  private final List<CompletableFuture<Void>> evaluations =
      Stream.generate(this::startEvaluation).limit(12).toList();

  private CompletableFuture<Void> startEvaluation() {
    return CompletableFuture.runAsync(database::join, threads::evaluate);
  }

  @AfterEach
  void close() {
    database.complete(null);
    threads.close();
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  @Test
  void evaluationsThatHang_takeTwoThreads() {
    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> thread.getContextClassLoader() == loader)
        .hasSize(2);
  }

  @Test
  void evaluationsThatHang_delayNoCheck() {
    CompletableFuture<Void> checked = new CompletableFuture<>();

    threads.schedule(0, () -> checked.complete(null));

    assertThat(checked).succeedsWithin(PATIENCE);
  }

  @Test
  void queuedEvaluations_runAfterTheOthersHaveReturned() {
    database.complete(null);

    assertThat(evaluations).allSatisfy(one -> assertThat(one).succeedsWithin(PATIENCE));
  }
}
