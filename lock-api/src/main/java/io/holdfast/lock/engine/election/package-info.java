/**
 * Leader elections. An election is a lock, which it gets from the factory. Uses {@code lease} and
 * {@code runtime}.
 *
 * <p>Begin with {@code DefaultLeaderElection}. A candidate is a {@code Leadership} for {@code
 * lead}, which runs the work on its own thread, or a {@code Campaign} for {@code campaign}, which
 * has callbacks. Each has a {@code CandidateMonitor}, which shows its terms to operators. {@code
 * Leaders} has all candidates of a client, for its shutdown. A {@code LeaderObservation} holds
 * nothing, and polls for the leader.
 */
@NullMarked
package io.holdfast.lock.engine.election;

import org.jspecify.annotations.NullMarked;
