package io.holdfast.examples.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Threads that each repeat an operation as often as they can. */
final class Loops implements AutoCloseable {

  /** One use of a lock, such as an acquisition and its release. */
  @FunctionalInterface
  interface Operation {

    /** Runs once. Each thread passes a different lock name. */
    void run(String ownLock) throws Exception;
  }

  private final List<String> locks = new ArrayList<>();
  private final ExecutorService threads;

  Loops(int threadCount, String lockPrefix) {
    threads = Executors.newFixedThreadPool(threadCount);
    for (int i = 0; i < threadCount; i++) {
      locks.add(lockPrefix + i);
    }
  }

  /** Returns the lock name of each thread. */
  List<String> locks() {
    return locks;
  }

  /** Repeats the operation on all threads for the given time, and counts the repetitions. */
  ServerCpu.Pairs run(Operation operation, Duration time) throws Exception {
    long startedAt = System.nanoTime();
    List<Future<Integer>> counts = new ArrayList<>();
    for (String lock : locks) {
      counts.add(threads.submit(() -> repeat(operation, lock, startedAt + time.toNanos())));
    }
    long total = 0;
    for (Future<Integer> count : counts) {
      total += count.get();
    }
    return ServerCpu.Pairs.since(startedAt, total);
  }

  private static int repeat(Operation operation, String lock, long until) throws Exception {
    int count = 0;
    while (System.nanoTime() - until < 0) {
      operation.run(lock);
      count++;
    }
    return count;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
