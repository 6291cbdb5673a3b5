package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.spi.LeaseListener;

/** Ignores all notifications. A backend uses it until the engine has registered its listener. */
public final class NoOpLeaseListener implements LeaseListener {

  @Override
  public void changed(String lockName) {}

  @Override
  public void allChanged() {}

  @Deprecated
  @Override
  public void takenAway(String lockName, String token) {}
}
