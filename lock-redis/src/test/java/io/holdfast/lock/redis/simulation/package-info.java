/**
 * Clients and servers in virtual time: timing, order, numbers of commands, and seeded failovers.
 * {@code GrantsTest} checks each way in which a grant reaches a caller, for each kind of lock.
 */
@NullMarked
package io.holdfast.lock.redis.simulation;

import org.jspecify.annotations.NullMarked;
