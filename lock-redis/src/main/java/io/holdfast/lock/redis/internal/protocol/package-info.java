/**
 * The lock protocol: turns the requests of the engine into scripts, and their replies and the
 * messages of the inbox into answers. Uses {@code admin} and {@code script}, and neither Lettuce
 * nor a clock or thread of its own.
 *
 * <p>Begin with {@code RedisBackend}, which acquires and releases locks of every kind, and receives
 * all messages. It delegates:
 *
 * <ul>
 *   <li>many leases in one command to {@code BatchRenewal} and {@code BatchRelease};
 *   <li>the deadline of a renewal that shortens a lease to {@code ShorteningDeadlines};
 *   <li>waiting on a server that does not deliver messages to {@code QueuePoller};
 *   <li>latches, leaders, permits and jobs to {@code RedisSynchronizers};
 *   <li>noticing that a held lock was deleted to {@code TrackedLocks}, and that others wait for a
 *       retained one to {@code Recalls};
 *   <li>what a failover may lose to {@code ReplicatedGrants}, which waits for replicas, and to
 *       {@code RecentReleases}, which repeats releases on the new master;
 *   <li>the requests of operators to the package {@code admin}.
 * </ul>
 */
@NullMarked
package io.holdfast.lock.redis.internal.protocol;

import org.jspecify.annotations.NullMarked;
