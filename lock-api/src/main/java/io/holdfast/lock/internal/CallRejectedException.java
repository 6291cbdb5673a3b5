package io.holdfast.lock.internal;

import java.io.Serial;

/**
 * The cause of a failed acquisition that this process has ended early for its own sake, in a
 * shutdown, or by the default limit on waiters if the wait time is over ten seconds. The call might
 * have got its lock, so an annotated method must neither be skipped nor replaced by its fallback.
 */
public final class CallRejectedException extends IllegalStateException {

  @Serial private static final long serialVersionUID = 1;

  public CallRejectedException(String message) {
    super(message);
  }

  /** Returns whether the failure has a cause of this type. */
  public static boolean isCauseOf(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause != null && (cause instanceof CallRejectedException || isCauseOf(cause));
  }
}
