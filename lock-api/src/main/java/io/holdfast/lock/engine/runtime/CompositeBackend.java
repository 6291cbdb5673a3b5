package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.spi.LockBackend;

/**
 * A backend whose locks have several parts. A lease is lost with any one part, so the engine still
 * releases the other parts. A request that has failed may hold some parts, so the engine withdraws
 * the request at once, and continues under a new token.
 */
public interface CompositeBackend extends LockBackend {}
