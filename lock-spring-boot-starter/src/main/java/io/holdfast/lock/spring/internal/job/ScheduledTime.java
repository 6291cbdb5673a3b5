package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.internal.call.CallLease;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The scheduled time of the job's run that this thread works for. Jobs and reactive calls set it
 * wherever they enter the application's code, so the innermost of them decides.
 */
public final class ScheduledTime {

  public static final ThreadLocal<@Nullable Instant> CURRENT = new ThreadLocal<>();

  private record OfCall(Instant time) {}

  private ScheduledTime() {}

  /**
   * Returns the time of a job's run or a reactive call within it. A direct call of a job has none.
   */
  public static @Nullable Instant of(CallLease call) {
    OfCall found = call.find(OfCall.class);
    return found == null ? null : found.time();
  }

  public static void set(CallLease call, Instant time) {
    call.attach(OfCall.class, new OfCall(time));
  }

  /** Runs the body of a call with the time of that call. */
  public static @Nullable Object run(CallLease call, CallLease.Body body) throws Throwable {
    Instant previous = replace(of(call));
    try {
      return body.run();
    } finally {
      replace(previous);
    }
  }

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
