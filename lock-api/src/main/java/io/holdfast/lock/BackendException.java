package io.holdfast.lock;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a request to the backend has failed. The message names the node and says what to do.
 * The exception has no stack trace, because instances are created on I/O threads, and in large
 * numbers while a node is down.
 */
public final class BackendException extends RuntimeException {

  @Serial private static final long serialVersionUID = 1;

  private final boolean retryable;
  private final boolean withoutEffect;

  private BackendException(
      @Nullable String message,
      boolean retryable,
      boolean withoutEffect,
      @Nullable Throwable cause) {
    super(message, cause, true, false);
    this.retryable = retryable;
    this.withoutEffect = withoutEffect;
  }

  /**
   * Creates a transient failure, which is worth a retry: no connection, a timeout, or a server that
   * is starting.
   */
  public static BackendException transientFailure(String message, @Nullable Throwable cause) {
    return new BackendException(message, true, false, cause);
  }

  /**
   * Creates a permanent failure, which an operator must fix, such as a wrong password or a key of
   * the wrong type.
   */
  public static BackendException permanentFailure(String message, @Nullable Throwable cause) {
    return new BackendException(message, false, false, cause);
  }

  /** Returns whether the failure is transient, so that a retry may succeed. */
  public boolean isRetryable() {
    return retryable;
  }

  /**
   * Returns this failure for a request that has certainly changed nothing, because the request was
   * not sent or was rejected by the server. After any other failure the request may have run, so
   * the caller must release any lock that may have been granted.
   */
  public BackendException withoutEffect() {
    return withoutEffect ? this : new BackendException(getMessage(), retryable, true, getCause());
  }

  /** Returns whether the request has certainly changed nothing. */
  public boolean isWithoutEffect() {
    return withoutEffect;
  }
}
