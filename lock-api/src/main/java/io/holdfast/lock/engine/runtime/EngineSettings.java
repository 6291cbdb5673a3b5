package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.LockEvents;
import org.jspecify.annotations.Nullable;

/**
 * What a builder has decided for the engine of one client.
 *
 * @param defaults the options that each lock inherits
 * @param events receives the events of acquisitions and leases
 * @param isKeyPrefixImplicit whether the builder has named no key prefix, which a move checks
 * @param maxWaiters the number of places for waiting calls; null if the user has not set one
 * @param startup has ended, unless the client connects in the background
 */
public record EngineSettings(
    LockOptions defaults,
    LockEvents events,
    boolean isKeyPrefixImplicit,
    @Nullable Integer maxWaiters,
    Startup startup) {

  /** Returns the settings of a client that has no builder. */
  public static EngineSettings of(LockOptions defaults, LockEvents events) {
    return new EngineSettings(
        defaults,
        events,
        /* isKeyPrefixImplicit= */ false,
        /* maxWaiters= */ null,
        Startup.ended());
  }
}
