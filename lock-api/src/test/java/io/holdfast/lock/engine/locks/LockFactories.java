package io.holdfast.lock.engine.locks;

import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.reentrant.HoldCounts;

/** Gives tests of other packages the parts of a {@link LockFactory}. */
public final class LockFactories {

  private LockFactories() {}

  public static NamedLocks namedLocksOf(LockFactory factory) {
    return factory.named;
  }

  public static HoldCounts holdsOf(LockFactory factory) {
    return factory.holds;
  }
}
