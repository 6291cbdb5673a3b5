package io.holdfast.lock.internal;

import java.io.Serial;

/** The cause of a failure to connect if the settings of a server endanger locks. */
public final class UnsafeServerException extends RuntimeException {

  @Serial private static final long serialVersionUID = 1;

  public UnsafeServerException(String message) {
    super(message);
  }
}
