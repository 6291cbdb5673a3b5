package io.holdfast.examples.executablejar;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;

/** Stands for a user's code. Reports in the journal whether its thread finds the application. */
final class Probe implements Runnable {

  static final String FINDS_APPLICATION = "finds the application";

  private final Journal journal;
  private final String name;
  private final CompletableFuture<Thread> firstRun = new CompletableFuture<>();

  Probe(Journal journal, String name) {
    this.journal = journal;
    this.name = name;
  }

  @Override
  public void run() {
    report(Thread.currentThread());
  }

  void report(Thread thread) {
    ClassLoader loader = thread.getContextClassLoader();
    boolean finds = loader != null && loader.getResource("application.properties") != null;
    journal.add(name, thread.getName() + " " + (finds ? FINDS_APPLICATION : "has " + loader));
    firstRun.complete(thread);
  }

  /** Waits for the first run, and returns its thread. */
  Thread await() {
    return firstRun.join();
  }

  /** Runs a step on the common pool, as a parallel stream or {@code supplyAsync} would. */
  static <T> T inCommonPool(Supplier<T> step) {
    return CompletableFuture.supplyAsync(step, ForkJoinPool.commonPool()).join();
  }
}
