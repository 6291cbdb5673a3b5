package io.holdfast.lock;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** Base class of the exceptions for a lock that could not be acquired or a lease that was lost. */
public abstract sealed class LockException extends RuntimeException
    permits LockTimeoutException, LockUnavailableException, LeaseLostException {

  @Serial private static final long serialVersionUID = 1;

  private final String lockName;

  /** Creates an exception whose cause can still be set. */
  LockException(String lockName, String message) {
    super(message);
    this.lockName = lockName;
  }

  LockException(String lockName, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.lockName = lockName;
  }

  /** Returns the name of the lock. */
  public final String lockName() {
    return lockName;
  }
}
