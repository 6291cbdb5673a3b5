package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.spi.LockBackend;

/**
 * A backend whose locks have several parts. A lease is lost with any one part, so the engine still
 * releases the other parts.
 */
public interface CompositeBackend extends LockBackend {}
