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
 *   <li>{@code locks} has the factory, the shutdown, and the plain kinds of locks: mutexes,
 *       read-write locks and semaphores.
 *   <li>{@code election} has the candidates and the observers of elections.
 *   <li>{@code admin} describes locks to operators and in messages.
 *   <li>{@code latch} has the latches and their waiters.
 *   <li>{@code reentrant} counts the locks that each thread holds.
 *   <li>{@code reservation} reserves and resumes mutexes.
 *   <li>{@code multi} acquires several mutexes as one lock.
 *   <li>{@code lease} acquires, holds, renews and releases locks, in the same way for all kinds.
 *   <li>{@code runtime} has the timers, the callbacks and the limits on requests.
 * </ol>
 */
@NullMarked
package io.holdfast.lock.engine;

import org.jspecify.annotations.NullMarked;
