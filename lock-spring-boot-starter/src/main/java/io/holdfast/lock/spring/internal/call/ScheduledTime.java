package io.holdfast.lock.spring.internal.call;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled time of the job's run that this thread works for. A locked call sets it wherever it
 * enters the application's code, so the innermost call decides.
 */
public final class ScheduledTime {

  static final ThreadLocal<@Nullable Instant> CURRENT = new ThreadLocal<>();

  private ScheduledTime() {}

  /** Returns the time; null outside the run of a cron schedule. */
  public static @Nullable Instant current() {
    return CURRENT.get();
  }

  /** Sets the time. Returns the previous time, which the caller must restore. */
  public static @Nullable Instant replace(@Nullable Instant time) {
    Instant previous = CURRENT.get();
    CURRENT.set(time);
    return previous;
  }
}
