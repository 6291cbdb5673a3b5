package io.holdfast.lock.engine.locks;

import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.engine.runtime.Engine;
import java.util.Optional;

/** Checks whether the backend of one client grants locks. Thread-safe. */
public final class HealthCheck {

  private final Engine engine;

  private HealthCheck(Engine engine) {
    this.engine = engine;
  }

  /** Returns the check of the admin's client; empty for another implementation. */
  public static Optional<HealthCheck> of(LockAdmin admin) {
    return admin instanceof DefaultLockAdmin own
        ? Optional.of(new HealthCheck(own.locks.engine))
        : Optional.empty();
  }

  /**
   * Waits for {@link io.holdfast.lock.spi.LockBackend#checkHealth()}.
   *
   * @throws io.holdfast.lock.LockUnavailableException with the backend's failure as its cause
   */
  public void run() {
    engine.waitForReply("health", engine.backend::checkHealth);
  }
}
