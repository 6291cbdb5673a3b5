/**
 * Moves an application's locks to another deployment or key prefix, without stopping the
 * application. Only a client whose builder has a {@code previous} client uses this package. No
 * other package of the engine depends on it.
 *
 * <p>A move has three states, and the clients of two neighboring states may run together:
 *
 * <pre>
 * client   previous side   current side
 * old      locks           -
 * moving   locks           locks
 * new      -               locks
 * </pre>
 *
 * <p>So one side always sees every client, and that side excludes a second holder. A moving client
 * does not know which side that is, and therefore never works with one side alone.
 *
 * <p>Begin with {@code MovingBackend}, which is one backend over two others. {@code
 * MovingAcquisitions} takes both halves of a lock, {@code MovingForcedRelease} frees both for an
 * operator, {@code MovingJobRecords} keeps both copies of a job's record equal, and {@code
 * MoveChecks} finds mistakes in the settings.
 */
@NullMarked
package io.holdfast.lock.engine.moving;

import org.jspecify.annotations.NullMarked;
