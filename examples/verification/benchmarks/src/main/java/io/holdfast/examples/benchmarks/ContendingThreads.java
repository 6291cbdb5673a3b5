package io.holdfast.examples.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Threads that contend for one lock through several clients and acquire it as often as they can.
 */
final class ContendingThreads implements AutoCloseable {

  static final String LOCK = "benchmark-contended";

  /** What a thread does before each release. */
  @FunctionalInterface
  interface Acquisition {

    /**
     * Acquires the lock.
     *
     * @param thread the number of the thread among those of its client, from 0
     */
    Subject.Hold acquire(Subject client, int thread) throws Exception;
  }

  private final List<Subject> clients;
  private final int threadsPerClient;
  private final Acquisition acquisition;

  /** Creates threads that release a mutex as soon as they have it. */
  ContendingThreads(
      Contender contender, ServerProcess server, int clientCount, int threadsPerClient) {
    this(
        Stream.generate(() -> contender.open(server)).limit(clientCount).toList(),
        threadsPerClient,
        (client, thread) -> client.acquire(LOCK));
  }

  /** Creates threads for the clients, which {@link #close} closes. */
  ContendingThreads(List<Subject> clients, int threadsPerClient, Acquisition acquisition) {
    this.clients = clients;
    this.threadsPerClient = threadsPerClient;
    this.acquisition = acquisition;
  }

  /**
   * The result of a run.
   *
   * @param served the number of acquisitions of each thread in the given time
   * @param acquisitions the number of all acquisitions, including those that completed after that
   *     time
   * @param seconds the duration
   */
  record Served(List<Long> served, long acquisitions, double seconds) {

    double perSecond() {
      return served.stream().mapToLong(Long::longValue).sum() / seconds;
    }

    /** The ratio of the most served thread to the least served one. */
    double mostToLeast() {
      double most = Collections.max(served);
      return most / Math.max(1, Collections.min(served));
    }
  }

  /** Runs the threads for that time. Fails if one of them does. */
  Served run(Duration time) throws InterruptedException {
    LongAdder all = new LongAdder();
    long until = System.nanoTime() + time.toNanos();
    List<Callable<Long>> threads = new ArrayList<>();
    for (int i = 0; i < threadsPerClient; i++) {
      int thread = i;
      clients.forEach(client -> threads.add(() -> serve(client, thread, until, all)));
    }
    List<Long> served = Workers.run("contender", threads);
    return new Served(served, all.sum(), time.toNanos() / 1e9);
  }

  /** The number of acquisitions in the given time. */
  private long serve(Subject client, int thread, long until, LongAdder all) throws Exception {
    long served = 0;
    while (System.nanoTime() - until < 0) {
      Subject.Hold hold = acquisition.acquire(client, thread);
      if (System.nanoTime() - until < 0) {
        served++;
      }
      all.increment();
      hold.release();
    }
    return served;
  }

  @Override
  public void close() {
    clients.forEach(Subject::close);
  }
}
