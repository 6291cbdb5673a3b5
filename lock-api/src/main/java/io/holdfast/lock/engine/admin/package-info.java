/**
 * What operators and error messages learn about locks, and the forced release. Uses {@code latch},
 * {@code lease} and {@code runtime}.
 *
 * <p>Begin with {@code DefaultLockAdmin}. {@code LockDescriptions} says what this client holds and
 * waits for, for the list of locks. {@code HolderLookup} names the holder when a wait has timed
 * out, and {@code OtherLockType} the holder of another type of lock when a forced release has found
 * nothing.
 */
@NullMarked
package io.holdfast.lock.engine.admin;

import org.jspecify.annotations.NullMarked;
