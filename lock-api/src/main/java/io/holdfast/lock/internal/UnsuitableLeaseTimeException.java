package io.holdfast.lock.internal;

import java.io.Serial;

/** The cause of a failure to connect if a quorum does not support the default lease time. */
public final class UnsuitableLeaseTimeException extends IllegalArgumentException {

  @Serial private static final long serialVersionUID = 1;

  public UnsuitableLeaseTimeException(IllegalArgumentException rejection) {
    super(rejection.getMessage(), rejection);
  }
}
