package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.engine.runtime.CallerListener.Guard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The guards of the mutexes and write locks that one thread has acquired in code. */
public final class ThreadGuards {

  /** Has no value without a guard, so that a pooled thread does not keep the application. */
  private static final ThreadLocal<@Nullable ThreadGuards> CURRENT = new ThreadLocal<>();

  private static final int MIN_SWEEP_SIZE = 16;

  /** The oldest is first. */
  private final List<Guard> guards = new ArrayList<>(2);

  /** Leases that are handed on or left to expire end without a call on this thread. */
  private int sweepSize = MIN_SWEEP_SIZE;

  private ThreadGuards() {}

  public static void add(Guard guard) {
    ThreadGuards thread = CURRENT.get();
    if (thread == null) {
      thread = new ThreadGuards();
      CURRENT.set(thread);
    }
    thread.guards.add(guard);
    if (thread.guards.size() > thread.sweepSize) {
      thread.sweep();
    }
  }

  /** Drops the newest guards if they have ended, which takes constant time for each of them. */
  public static void onRelease() {
    ThreadGuards thread = CURRENT.get();
    if (thread != null) {
      List<Guard> guards = thread.guards;
      while (!guards.isEmpty() && guards.get(guards.size() - 1).hasEnded()) {
        guards.remove(guards.size() - 1);
      }
      thread.removeIfEmpty();
    }
  }

  static void onBegin(BooleanSupplier isCompleted) {
    ThreadGuards thread = CURRENT.get();
    if (thread != null) {
      thread.guards.forEach(guard -> guard.onBegin(isCompleted));
    }
  }

  /** Throws the first loss. Calls all guards, so that leases that are lost together fail once. */
  static void beforeCommit() {
    ThreadGuards thread = CURRENT.get();
    if (thread == null) {
      return;
    }
    LeaseLostException first = null;
    for (Guard guard : thread.guards) {
      try {
        guard.beforeCommit();
      } catch (LeaseLostException loss) {
        first = first == null ? loss : first;
      }
    }
    thread.sweep();
    if (first != null) {
      throw first;
    }
  }

  private void sweep() {
    guards.removeIf(Guard::hasEnded);
    sweepSize = Math.max(MIN_SWEEP_SIZE, 2 * guards.size());
    removeIfEmpty();
  }

  private void removeIfEmpty() {
    if (guards.isEmpty()) {
      CURRENT.remove();
    }
  }
}
