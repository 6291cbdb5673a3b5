package io.holdfast.examples.launch;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The threads of a lab that do its work. A plain thread that throws an exception just ends, and the
 * lab would then report that nothing went wrong. Thread-safe.
 */
public final class WorkerThreads {

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final List<AssertionError> failures = new CopyOnWriteArrayList<>();

  /** Creates a group without threads. */
  public WorkerThreads() {}

  /**
   * Starts a daemon thread.
   *
   * @param name the name of the thread
   * @param work what the thread runs
   */
  public void start(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler(
        (dead, cause) -> failures.add(new AssertionError("The thread " + name + " died", cause)));
    threads.add(thread);
    thread.start();
  }

  /**
   * Waits for the threads to end.
   *
   * @param timeout the longest wait for each thread
   * @throws AssertionError if a thread has thrown an exception
   * @throws InterruptedException if the calling thread is interrupted
   */
  public void join(Duration timeout) throws InterruptedException {
    for (Thread thread : threads) {
      thread.join(timeout.toMillis());
    }
    requireNoFailure();
  }

  /**
   * Checks the threads without waiting for them.
   *
   * @throws AssertionError if a thread has thrown an exception
   */
  public void requireNoFailure() {
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  /** Interrupts all threads. */
  public void interrupt() {
    threads.forEach(Thread::interrupt);
  }
}
