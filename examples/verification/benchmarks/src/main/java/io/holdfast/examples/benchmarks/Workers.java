package io.holdfast.examples.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs the tasks of a measurement, whose figure would be wrong if one of them failed unnoticed. */
final class Workers {

  private Workers() {}

  /**
   * Runs each task on a new thread, and returns the results in the order of the tasks. The first
   * failure interrupts the other tasks, because they may be waiting for the one that has failed.
   *
   * @throws IllegalStateException if a task throws an exception or an error
   */
  static <T> List<T> run(String threadName, List<Callable<T>> tasks) throws InterruptedException {
    ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, threadName));
    try {
      CompletionService<T> completion = new ExecutorCompletionService<>(threads);
      List<Future<T>> futures = tasks.stream().map(completion::submit).toList();
      for (int i = 0; i < futures.size(); i++) {
        completion.take().get();
      }
      List<T> results = new ArrayList<>();
      for (Future<T> future : futures) {
        results.add(future.get());
      }
      return results;
    } catch (ExecutionException e) {
      throw new IllegalStateException(
          "the thread '%s' failed: %s".formatted(threadName, e.getCause()), e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }
}
