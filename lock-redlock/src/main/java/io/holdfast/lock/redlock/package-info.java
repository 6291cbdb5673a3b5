/**
 * Locks on a quorum of N independent masters. Applications start with {@link
 * io.holdfast.lock.redlock.RedLocks}.
 *
 * <p>A request for a lock goes through these classes:
 *
 * <ol>
 *   <li>{@code QuorumBackend} receives the requests of the engine. Each kind has a class: {@code
 *       QuorumAcquire}, {@code QuorumRenewal} and {@code QuorumRelease}.
 *   <li>{@code FanOutRequest} sends one request to all nodes at the same time, and waits for the
 *       replies until the {@code NodeTimeout}.
 *   <li>{@code QuorumNode} runs the script of {@code NodeCommands} on the server, and returns the
 *       reply as a {@code Vote}. {@code NodeEligibility} decides whether the vote counts: {@code
 *       Quarantine} excludes restarted servers, and {@code IndependenceCheck} replicas.
 *   <li>{@code VoteTally} counts the votes of one attempt. After a majority, {@code
 *       FencingTokenCommit} makes the fencing token known to the nodes.
 * </ol>
 *
 * <p>Read-write locks and semaphores take the same path with other scripts, after {@code Slots} has
 * chosen the permits of a semaphore. {@code QuorumRecords} stores the records of scheduled jobs.
 *
 * <p>{@code Quorum} and {@code Validity} have the calculations of the Redlock specification. All
 * classes use {@code RedisNode} and the engine's runtime, and therefore also run in virtual time on
 * simulated nodes. Waiting, renewal and lease state belong to the engine, and connections to
 * lock-redis.
 */
@NullMarked
package io.holdfast.lock.redlock;

import org.jspecify.annotations.NullMarked;
