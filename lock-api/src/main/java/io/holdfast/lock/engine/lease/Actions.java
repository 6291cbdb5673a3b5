package io.holdfast.lock.engine.lease;

import io.holdfast.lock.engine.runtime.TimerQueue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an event of a lock requires once its monitor is released, in order: requests, timers and
 * notifications. Most events require at most two actions, which need no list.
 *
 * <p>An action that throws does not stop the others. The fields have changed already, so a caller
 * would wait forever, or a lock would be renewed that no caller has.
 */
final class Actions {

  private static final Logger LOG = LoggerFactory.getLogger(Actions.class);

  private @Nullable Runnable first;
  private @Nullable Runnable second;
  private @Nullable List<Runnable> others;
  private @Nullable Throwable failure;
  private TimerQueue.@Nullable Timer timer;
  private final TimerQueue timers;

  Actions(TimerQueue timers) {
    this.timers = timers;
  }

  void add(Runnable action) {
    if (first == null) {
      first = action;
    } else if (second == null) {
      second = action;
    } else {
      others = others == null ? new ArrayList<>() : others;
      others.add(action);
    }
  }

  /**
   * Sets a timer for its current time. The first one needs no object, and precedes the other
   * actions.
   */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  void update(TimerQueue.Timer changed) {
    if (timer == null) {
      timer = changed;
    } else if (timer != changed) {
      add(() -> timers.update(changed));
    }
  }

  /** Returns this object without its actions, for the next event. */
  Actions cleared() {
    first = null;
    second = null;
    others = null;
    failure = null;
    timer = null;
    return this;
  }

  /** Notes that the event has thrown an unchecked exception, which follows its actions so far. */
  void failWith(Throwable thrown) {
    failure = thrown;
  }

  void run() {
    try {
      if (timer != null) {
        timers.update(timer);
      }
    } catch (VirtualMachineError e) {
      timers.recover();
    }
    runOrRecover(first);
    runOrRecover(second);
    for (int i = 0; others != null && i < others.size(); i++) {
      runOrRecover(others.get(i));
    }
    if (failure != null) {
      timers.recover();
      if (failure instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) failure;
    }
  }

  private void runOrRecover(@Nullable Runnable action) {
    try {
      if (action != null) {
        run(action);
      }
    } catch (VirtualMachineError e) { // It may be a request or a timer, and not only a listener.
      timers.recover();
    }
  }

  /** Runs an action, and logs its exception. Throws only if memory or stack are exhausted. */
  static void run(Runnable action) {
    try {
      action.run();
    } catch (VirtualMachineError e) {
      LOG.error("The lock client has run out of memory or stack, and repeats what has failed", e);
      throw e;
    } catch (Throwable e) { // Also errors, such as a class that a listener lacks.
      log(e);
    }
  }

  static void log(Throwable failure) {
    LOG.error("An event listener or the backend of the lock client threw an exception", failure);
  }
}
