/**
 * Latches, which have no holder and no lease. Uses only {@code runtime}.
 *
 * <p>Begin with {@code DefaultLatch}. {@code LatchWaiters} has the waiters of a client, and polls
 * each latch once for all of them.
 */
@NullMarked
package io.holdfast.lock.engine.latch;

import org.jspecify.annotations.NullMarked;
