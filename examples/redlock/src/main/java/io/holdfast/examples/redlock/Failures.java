package io.holdfast.examples.redlock;

import io.holdfast.lock.LockException;
import io.holdfast.lock.LockTimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the failed acquisitions by their cause. Thread-safe. */
final class Failures {

  private final AtomicInteger busy = new AtomicInteger();
  private final AtomicInteger unavailable = new AtomicInteger();

  void add(LockException failure) {
    (failure instanceof LockTimeoutException ? busy : unavailable).incrementAndGet();
  }

  /** Returns the lines of the report that say how many acquisitions failed, and why. */
  String explanation() {
    if (busy.get() + unavailable.get() == 0) {
      return "No acquisition failed.%n".formatted();
    }
    return line(busy, "other workers held the lock for the whole wait time")
        + line(unavailable, "no majority of the masters voted in time")
        + "That is safe: the worker did no work, and tried again. A busy machine causes more failures.%n"
            .formatted();
  }

  private static String line(AtomicInteger count, String cause) {
    return count.get() == 0 ? "" : "Failed acquisitions: %s, because %s.%n".formatted(count, cause);
  }
}
