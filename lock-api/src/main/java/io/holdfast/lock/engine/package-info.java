/**
 * The lock client for any {@link io.holdfast.lock.spi.LockBackend}. The builders start it with
 * {@link io.holdfast.lock.engine.DefaultLockClient} and {@link
 * io.holdfast.lock.engine.SystemRuntime}. The engine does not depend on Redis, sockets or wall
 * clocks.
 *
 * <p>This package and its subpackages are not part of the API, although their types are public.
 * Each subpackage uses only the subpackages that are listed later:
 *
 * <ol>
 *   <li>{@code moving} is a backend over two others, for an application that moves its locks. The
 *       other subpackages can be read without it.
 *   <li>{@code locks} has the objects that a client returns: mutexes, semaphores, elections and the
 *       other kinds.
 *   <li>{@code lease} acquires, holds, renews and releases locks, in the same way for all kinds.
 *   <li>{@code runtime} has the timers, the callbacks and the limits on requests.
 * </ol>
 */
@NullMarked
package io.holdfast.lock.engine;

import org.jspecify.annotations.NullMarked;
