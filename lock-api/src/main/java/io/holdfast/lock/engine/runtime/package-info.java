/**
 * What a client runs on: its timers, the threads of its callbacks, and the way to its backend.
 * Nothing here knows who holds a lock or waits for one. Uses only the API and the SPI, except that
 * {@code FatalErrors} needs Reactor.
 *
 * <p>Begin with {@code Engine}, which has one of each. {@code TimerQueue} runs all timers on one
 * thread. {@code RequestLimiter} keeps a burst of requests off the connection. A {@code
 * RetryingRequest} waits there for its turn, and is repeated after a failure. {@code Cleanup} sends
 * releases, and repeats those that were not confirmed. A {@code Poller} reads a latch or an
 * election again after each notification. {@code EngineSettings} has what the builder has decided,
 * and {@code Startup} the first connection of the starter's client.
 */
@NullMarked
package io.holdfast.lock.engine.runtime;

import org.jspecify.annotations.NullMarked;
