package io.holdfast.lock.engine.locks;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.engine.runtime.Engine;
import java.util.Optional;

/** Checks whether the backend of one client grants locks. Thread-safe. */
public final class HealthCheck {

  private final Engine engine;

  private HealthCheck(Engine engine) {
    this.engine = engine;
  }

  /** Returns the check of a client, also of a wrapped one; empty for another implementation. */
  public static Optional<HealthCheck> of(LockClient client) {
    return LockFactory.of(client).map(locks -> new HealthCheck(locks.engine));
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
