package io.holdfast.lock.engine.lease;

import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * The thread that is interrupted when its lease is lost, if the options require it. The release of
 * that lease waits for the interrupt, so that it cannot affect later work.
 */
public final class OwnerThread {

  /** The id of the caller of an asynchronous acquisition, which no thread has. */
  public static final int NONE = 0;

  private final Thread thread;
  private final CountDownLatch interrupted = new CountDownLatch(1);

  private OwnerThread(Thread thread) {
    this.thread = thread;
  }

  /** Returns null if no thread has to be interrupted. */
  static @Nullable OwnerThread of(@Nullable Thread thread, boolean interruptOnLoss) {
    return thread == null || !interruptOnLoss ? null : new OwnerThread(thread);
  }

  /**
   * Returns the id of the thread, so that a lease does not keep the thread in memory. Only threads
   * with four billion others between them would have the same one.
   */
  public static int idOf(@Nullable Thread thread) {
    return thread == null ? NONE : (int) thread.threadId();
  }

  /** Interrupts the thread, unless that has been done. */
  synchronized void interrupt() {
    if (interrupted.getCount() > 0) {
      thread.interrupt();
      interrupted.countDown();
    }
  }

  /** Waits for {@link #interrupt()}. Keeps the interrupt status. */
  void awaitInterrupt() {
    boolean pending = false;
    while (interrupted.getCount() > 0) {
      try {
        interrupted.await();
      } catch (InterruptedException e) {
        pending = true;
      }
    }
    if (pending) {
      Thread.currentThread().interrupt();
    }
  }
}
