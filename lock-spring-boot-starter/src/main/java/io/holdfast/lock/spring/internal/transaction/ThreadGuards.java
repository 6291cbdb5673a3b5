package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.engine.runtime.CallerListener.Guard;
import io.holdfast.lock.engine.runtime.ValidLeases;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The guards of the mutexes and write locks that one thread has acquired in code. */
public final class ThreadGuards {

  /**
   * A guard, and the web request that has acquired its lease.
   *
   * @param request null outside a request
   */
  private record Entry(Guard guard, @Nullable WeakReference<Object> request) {

    boolean hasEnded() {
      return guard.hasEnded();
    }

    /** A fixed lease guards the next transaction, unless that belongs to another request. */
    void onBegin(@Nullable Object current, BooleanSupplier isCompleted) {
      boolean isOwn = request == null || (current != null && request.refersTo(current));
      guard.onBegin(isOwn ? isCompleted : () -> true);
    }
  }

  /** Has no value without a guard, so that a pooled thread does not keep the application. */
  private static final ThreadLocal<@Nullable ThreadGuards> CURRENT = new ThreadLocal<>();

  private static final int MIN_SWEEP_SIZE = 16;

  /** The guards that the next transaction has to call. The oldest is first. */
  private final List<Entry> guards = new ArrayList<>(2);

  /** The older guards, which have seen a commit. They need no call while no lease is lost. */
  private final List<Entry> checked = new ArrayList<>();

  private ValidLeases ofChecked = new ValidLeases();

  /** Leases that are handed on or left to expire end without a call on this thread. */
  private int sweepSize = MIN_SWEEP_SIZE;

  private ThreadGuards() {}

  public static void add(Guard guard) {
    ThreadGuards thread = CURRENT.get();
    if (thread == null) {
      thread = new ThreadGuards();
      CURRENT.set(thread);
    }
    Object request = CurrentRequest.get();
    thread.guards.add(new Entry(guard, request == null ? null : new WeakReference<>(request)));
    if (thread.guards.size() + thread.checked.size() > thread.sweepSize) {
      thread.sweep();
    }
  }

  /** Drops the newest guards if they have ended, which takes constant time for each of them. */
  public static void onRelease() {
    ThreadGuards thread = CURRENT.get();
    if (thread != null) {
      thread.dropNewest();
    }
  }

  private void dropNewest() {
    dropNewest(guards);
    dropNewest(checked);
    removeIfEmpty();
  }

  private static void dropNewest(List<Entry> some) {
    while (!some.isEmpty() && some.getLast().hasEnded()) {
      some.removeLast();
    }
  }

  static void onBegin(BooleanSupplier isCompleted) {
    ThreadGuards thread = CURRENT.get();
    if (thread != null) {
      Object request = CurrentRequest.get();
      thread.guards.forEach(entry -> entry.onBegin(request, isCompleted));
    }
  }

  /** Throws the first loss. Calls all guards, so that leases that are lost together fail once. */
  static void beforeCommit() {
    ThreadGuards thread = CURRENT.get();
    if (thread == null) {
      return;
    }
    if (!thread.ofChecked.isNoneLost()) {
      thread.guards.addAll(0, thread.checked);
      thread.checked.clear();
      thread.ofChecked = new ValidLeases();
    }
    LeaseLostException first = null;
    for (Entry entry : thread.guards) {
      try {
        entry.guard.beforeCommit();
      } catch (LeaseLostException loss) {
        first = first == null ? loss : first;
      }
    }
    thread.markAsChecked();
    if (first != null) {
      throw first;
    }
  }

  private void markAsChecked() {
    for (Entry entry : guards) {
      if (!entry.hasEnded()) {
        entry.guard.addTo(ofChecked);
        checked.add(entry);
      }
    }
    guards.clear();
    dropNewest();
  }

  private void sweep() {
    guards.removeIf(Entry::hasEnded);
    checked.removeIf(Entry::hasEnded);
    sweepSize = Math.max(MIN_SWEEP_SIZE, 2 * (guards.size() + checked.size()));
    removeIfEmpty();
  }

  private void removeIfEmpty() {
    if (guards.isEmpty() && checked.isEmpty()) {
      CURRENT.remove();
    }
  }
}
