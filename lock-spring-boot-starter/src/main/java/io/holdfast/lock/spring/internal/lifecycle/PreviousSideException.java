package io.holdfast.lock.spring.internal.lifecycle;

import io.holdfast.lock.BackendException;
import java.io.Serial;

/** The cause of a failure to connect if the previous side of a move has failed. */
public final class PreviousSideException extends RuntimeException {

  @Serial private static final long serialVersionUID = 1;

  private PreviousSideException(BackendException failure) {
    super(
        failure.getMessage(),
        failure,
        /* enableSuppression= */ true,
        /* writableStackTrace= */ false);
  }

  /** Returns an equivalent failure that has this exception as its cause. */
  public static BackendException mark(BackendException failure) {
    PreviousSideException cause = new PreviousSideException(failure);
    return failure.isRetryable()
        ? BackendException.transientFailure(String.valueOf(failure.getMessage()), cause)
        : BackendException.permanentFailure(String.valueOf(failure.getMessage()), cause);
  }
}
