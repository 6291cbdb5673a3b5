package io.holdfast.lock.engine.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.engine.lease.WaitLimit.Cause;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.RateLimit;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns that too many calls of a client wait. With a {@link WaitLimit}, it logs the first refusal
 * and then one each minute. Without a limit, it warns once if the waiters may be taking all threads
 * of the application. Thread-safe.
 */
final class OverloadLog {

  private static final Logger LOG = LoggerFactory.getLogger(OverloadLog.class);

  /** Half of the threads that Tomcat and Jetty have by default. */
  private static final int MANY_THREADS = 100;

  private static final Duration LONG_WAIT = Duration.ofSeconds(1);

  private static final @Nullable Method IS_VIRTUAL = findIsVirtual();

  /** The search for many waiting threads, which ends with its warning. */
  private enum Check {
    IDLE,
    SCHEDULED,
    DONE
  }

  private final Engine engine;
  private final RateLimit refusalWarnings;
  private final AtomicLong omittedRefusals = new AtomicLong();

  /** The acquisitions that block a platform thread, and would need a place. */
  @GuardedBy("this")
  private final Map<Acquisition, Cause> waiting = new HashMap<>();

  /** They count too, or else a queue whose wait time is one second would never be reported. */
  @GuardedBy("this")
  private int longWaitsEndedSinceCheck;

  @GuardedBy("this")
  private Check check = Check.IDLE;

  OverloadLog(Engine engine) {
    this.engine = engine;
    this.refusalWarnings = RateLimit.oncePerMinute(engine.timers);
  }

  // ---- with a limit

  void onRefusal(Acquisition waiter, int maxWaiters) {
    if (!refusalWarnings.tryAcquire()) {
      omittedRefusals.incrementAndGet();
      return;
    }
    long others = omittedRefusals.getAndSet(0);
    LOG.warn(
        "A call for lock '{}' was refused without waiting, because {} and too many calls are"
            + " waiting. The limit of this client is {} (maxWaiters, or holdfast.lock.max-waiters),"
            + " of which one lock or an outage gets half. This is logged at most once a minute.{}",
        waiter.key.lockName(),
        waiter.hasTimedOut()
            ? "the lock is busy"
            : engine.backend.description() + " is unavailable",
        maxWaiters,
        others == 0 ? "" : " " + others + " more calls were refused since the last warning.");
  }

  // ---- without a limit

  /** Notes that a thread has begun to wait, or now waits for something else. */
  synchronized void onWait(Thread caller, Acquisition waiter, Cause cause, Actions after) {
    if (check == Check.DONE || isVirtual(caller)) {
      return;
    }
    waiting.put(waiter, cause);
    if (check == Check.IDLE && waiting.size() >= MANY_THREADS) {
      after.add(this::scheduleCheck);
      longWaitsEndedSinceCheck = 0;
      check = Check.SCHEDULED;
    }
  }

  synchronized void onEnd(Acquisition waiter) {
    if (waiting.remove(waiter) != null && check == Check.SCHEDULED && isLong(waiter)) {
      longWaitsEndedSinceCheck++;
    }
  }

  private boolean isLong(Acquisition waiter) {
    return waiter.elapsedWait(engine.now()).compareTo(LONG_WAIT) >= 0;
  }

  private void scheduleCheck() {
    engine.timers.schedule(LONG_WAIT, this::check);
  }

  private void check() {
    Map<Acquisition, Cause> found;
    Check next;
    synchronized (this) {
      found = Map.copyOf(waiting);
      long longWaits =
          longWaitsEndedSinceCheck + found.keySet().stream().filter(this::isLong).count();
      longWaitsEndedSinceCheck = 0;
      if (found.size() < MANY_THREADS) {
        check = Check.IDLE;
      } else if (longWaits >= MANY_THREADS) {
        check = Check.DONE;
      }
      next = check;
    }
    if (next == Check.SCHEDULED) {
      scheduleCheck();
    } else if (next == Check.DONE) {
      warnOfThreads(found);
    }
  }

  private void warnOfThreads(Map<Acquisition, Cause> found) {
    Map<String, Long> byQueue =
        found.entrySet().stream()
            .collect(
                Collectors.groupingBy(
                    each -> queueOf(each.getKey(), each.getValue()), Collectors.counting()));
    Map.Entry<String, Long> busiest =
        Collections.max(byQueue.entrySet(), Map.Entry.comparingByValue());
    LOG.warn(
        "{} threads are waiting for locks, {} of them for {}. Nothing limits their number, so they"
            + " can take all threads of the application, and delay work that needs no lock. Set"
            + " maxWaiters on the client's builder, or holdfast.lock.max-waiters, for example to a"
            + " quarter of the web server's threads. This warning is logged once.",
        found.size(),
        busiest.getValue(),
        busiest.getKey());
  }

  private String queueOf(Acquisition waiter, Cause cause) {
    return cause == Cause.LOCK
        ? "lock '" + waiter.key.lockName() + "'"
        : engine.backend.description() + ", which is unavailable";
  }

  private static boolean isVirtual(Thread thread) {
    try {
      return IS_VIRTUAL != null && (boolean) IS_VIRTUAL.invoke(thread);
    } catch (ReflectiveOperationException e) {
      return false;
    }
  }

  private static @Nullable Method findIsVirtual() {
    try {
      return Thread.class.getMethod("isVirtual");
    } catch (NoSuchMethodException beforeJava21) {
      return null;
    }
  }
}
