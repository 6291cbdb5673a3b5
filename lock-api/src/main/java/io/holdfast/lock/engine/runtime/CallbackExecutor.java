package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An executor for callbacks, most of which are short, and some of which block.
 *
 * <p>It runs short tasks one after another on one thread of a pool, because waking a thread for
 * each task costs more than a typical callback. If the oldest task has waited for a millisecond,
 * all threads are busy with slow ones, and it gets another thread. So a callback never waits for
 * another one that is blocked, however many there are.
 *
 * <p>Callbacks that use the processor are limited instead: more threads would only slow them down.
 * A thread that waits for a socket looks like one that computes, so the limit yields after a while.
 */
public final class CallbackExecutor implements Executor {

  private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(1);
  private static final int MAX_RUNNING = 64;

  /** The limit is ignored once if no task was started during this number of checks. */
  private static final int MAX_CHECKS_AT_LIMIT = 100;

  private final ExecutorService threads;
  private final TimerQueue timers;
  private final TimerQueue.Timer checkTimer;
  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final Set<Worker> workers = ConcurrentHashMap.newKeySet();

  /** A worker that has ended and can be started again, so that most callbacks need no new one. */
  private final AtomicReference<@Nullable Worker> spareWorker = new AtomicReference<>();

  /** The number of workers that will soon take another task, as far as known. */
  private final AtomicInteger available = new AtomicInteger();

  private final AtomicBoolean checkScheduled = new AtomicBoolean();
  private volatile boolean closed;

  // What the last check has seen.
  private volatile @Nullable Runnable oldest;
  private volatile int checksAtLimit;

  /**
   * Creates an executor.
   *
   * @param threads starts a thread for each task that it gets, unless one is idle
   */
  public CallbackExecutor(ExecutorService threads, TimeSource time) {
    this.threads = threads;
    this.timers = TimerQueue.on(time);
    this.checkTimer = timers.newTimer(this::check);
  }

  @Override
  public void execute(Runnable task) {
    if (closed) {
      throw new RejectedExecutionException("the callback threads have stopped");
    }
    queue.add(task);
    if (closed) {
      addWorker(); // The checks may have stopped in the meantime.
    } else if (!startWorkerIfNoneIsAvailable() && checkScheduled.compareAndSet(false, true)) {
      scheduleCheck(0);
    }
  }

  /**
   * Accepts no more tasks. Those in the queue still run, and then the threads end. As the checks no
   * longer run, each worker starts the next one before its task.
   */
  public void shutdown() {
    closed = true;
    if (queue.isEmpty()) {
      threads.shutdown();
    } else {
      addWorker();
    }
  }

  // ---- workers

  /** Starts another worker, because the present ones may be blocked. */
  private void addWorker() {
    workers.forEach(Worker::markBusy);
    startWorkerIfNoneIsAvailable();
  }

  /** Returns whether it has started one. */
  private boolean startWorkerIfNoneIsAvailable() {
    if (!available.compareAndSet(0, 1)) {
      return false;
    }
    Worker worker;
    try {
      worker = newWorker();
    } catch (OutOfMemoryError noMemory) { // The next check tries again.
      available.decrementAndGet();
      return false;
    }
    try {
      threads.execute(worker);
    } catch (RejectedExecutionException stopped) {
      worker.run();
    } catch (OutOfMemoryError noThread) {
      worker.setAvailable(false);
      worker.end();
      return false;
    }
    return true;
  }

  /** Returns a worker that is already counted as available. */
  private Worker newWorker() {
    Worker worker = spareWorker.getAndSet(null);
    if (worker == null) {
      worker = new Worker();
      workers.add(worker);
    }
    worker.isAvailable.set(true);
    return worker;
  }

  // ---- checks

  private void scheduleCheck(int checksSoFar) {
    oldest = queue.peek();
    checksAtLimit = checksSoFar;
    timers.schedule(checkTimer, timers.nanoTime() + CHECK_INTERVAL.toNanos());
  }

  /** Adds a worker if no task was started since the last check. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private void check() {

    Runnable next = queue.peek();
    if (next == null) {
      oldest = null;
      checkScheduled.set(false);
      // A task that was added in the meantime may have relied on this check.
      if (!queue.isEmpty() && checkScheduled.compareAndSet(false, true)) {
        scheduleCheck(0);
      }
    } else if (next != oldest) {
      scheduleCheck(0);
    } else if (checksAtLimit < MAX_CHECKS_AT_LIMIT && isAtLimit()) {
      scheduleCheck(checksAtLimit + 1);
    } else {
      addWorker();
      scheduleCheck(0);
    }
  }

  private boolean isAtLimit() {
    return workers.stream().filter(Worker::isRunning).count() >= MAX_RUNNING;
  }

  private static void runSafely(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) { // Also errors, so that one callback cannot stop the others.
      log(e);
    }
  }

  private static void log(Throwable failure) {
    try {
      LOG.error(
          "Uncaught exception in a callback on thread {}",
          Thread.currentThread().getName(),
          failure);
    } catch (OutOfMemoryError noMemory) {
      // The other callbacks still need this thread.
    }
  }

  /** Runs queued tasks on one thread until the queue is empty. */
  private final class Worker implements Runnable {

    private final AtomicBoolean isAvailable = new AtomicBoolean();
    private volatile @Nullable Thread thread;

    /** Each change is counted once, whichever thread makes it. */
    void setAvailable(boolean now) {
      if (isAvailable.compareAndSet(!now, now)) {
        available.addAndGet(now ? 1 : -1);
      }
    }

    /** Notes that its task is slow. A worker whose thread is still starting has none. */
    void markBusy() {
      if (thread != null) {
        setAvailable(false);
      }
    }

    boolean isRunning() {
      Thread current = thread;
      return current != null && current.getState() == Thread.State.RUNNABLE;
    }

    @Override
    public void run() {
      thread = Thread.currentThread();
      do {
        setAvailable(true);
        runQueuedTasks();
        setAvailable(false);
      } while (!queue.isEmpty()); // A task that was just added may have counted on this worker.
      end();
      if (closed) {
        threads.shutdown();
      }
    }

    void end() {
      thread = null;
      if (!spareWorker.compareAndSet(null, this)) {
        workers.remove(this);
      }
    }

    private void runQueuedTasks() {
      for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
        if (closed && !queue.isEmpty()) {
          addWorker();
        }
        runSafely(task);
        // Clear the interrupt status so that it does not affect the next task.
        Thread.interrupted();
        setAvailable(true);
      }
    }
  }
}
