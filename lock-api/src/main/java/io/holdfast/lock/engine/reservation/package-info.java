/**
 * The calls that reserve, extend, read, cancel or resume the mutexes of a lock. They wait for no
 * holder, so they enter no queue. Uses {@code multi}, {@code lease} and {@code runtime}.
 *
 * <p>Begin with {@code ReservationCall}, which sends the requests of its subclasses, and undoes
 * them if the call fails. {@code ReservationRequests} is in {@code lease}, because a lease can also
 * turn itself into a reservation.
 */
@NullMarked
package io.holdfast.lock.engine.reservation;

import org.jspecify.annotations.NullMarked;
