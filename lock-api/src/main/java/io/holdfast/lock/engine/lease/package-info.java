/**
 * Waiting for a lock, holding it and releasing it. It is one package because all its state is
 * guarded by the monitor of a {@code NamedLock}, which no other package takes. Uses only {@code
 * runtime}.
 *
 * <p>An acquisition goes through these classes:
 *
 * <ol>
 *   <li>{@code NamedLock} is what this process knows about one lock name: who waits, who holds the
 *       lock, and who is next. Begin with its class comment, which has all states.
 *   <li>{@code WaitQueue} has each waiting {@code Acquisition} in order, and ends it after its wait
 *       time. The {@code WaitLimit} decides how many may wait in the whole client.
 *   <li>{@code AcquireRequest} asks the backend for the first of them, until it has the lock.
 *   <li>{@code Grant} is a lock that the backend has granted. The {@code Watchdog} renews it when
 *       its {@code RenewalSchedule} says so. That class has the ordinary life cycle of a lease.
 *   <li>{@code ManagedLease} is the state of the caller's lease, until it is released or lost. The
 *       caller gets a {@code LeaseHandle}, so that a leaked lease can be detected.
 * </ol>
 *
 * <p>A {@code LeaseSummary} has the state of the leases of a multi-lock. A {@code LeaseDowngrade}
 * replaces a write lease by a read lease.
 *
 * <p>Two classes change the remaining time of a lock: {@code LeaseTimeChange} while its lease is in
 * use, and {@code DelayedRelease} after the lease has ended. {@code ExpiringHold} builds {@code
 * tryHoldFor} on {@code DelayedRelease}. {@code TimedLease} builds the locks of ShedLock and Spring
 * Integration on {@code LeaseTimeChange}. {@code LeaseConversion} turns a lease into a reservation.
 */
@NullMarked
package io.holdfast.lock.engine.lease;

import org.jspecify.annotations.NullMarked;
