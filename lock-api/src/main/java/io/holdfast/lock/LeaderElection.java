package io.holdfast.lock;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Elects at most one leader at a time among the candidates of all processes. The leader holds a
 * lease. Its fencing token is the number of the term, which increases with each term, so other
 * systems can reject requests of a former leader.
 */
public interface LeaderElection {

  /** Returns the name. */
  String name();

  /**
   * Takes part in the election until the candidate resigns, also after it has lost a term. Returns
   * immediately.
   *
   * @param candidate is notified when it becomes the leader and when it no longer is
   */
  Candidacy campaign(Candidate candidate);

  /**
   * Returns the current leader, or empty if there is none. Sends a request and blocks for at most
   * one request timeout.
   *
   * @throws LockUnavailableException if the backend did not reply
   * @throws UnsupportedOperationException if the backend does not support it
   */
  Optional<Leader> leader();

  /**
   * Notifies the observer of the current leader, and of each change until the returned object is
   * closed. Changes are reported by messages from the server, and found about once a second if a
   * message is lost. Very short terms may be skipped.
   *
   * @param observer runs on a callback thread, one call at a time; receives empty if there is no
   *     leader
   * @throws UnsupportedOperationException if the backend does not support it
   */
  Observation observe(Consumer<Optional<Leader>> observer);

  /**
   * The callbacks of a candidate. They run on a callback thread, one at a time. So {@link #elected}
   * should start the work of a term and return; otherwise {@link #lost} is delayed.
   */
  interface Candidate {

    /**
     * Called when the candidate has become the leader. If it throws, the term ends, and the
     * candidate campaigns again after a second. The client of the Spring Boot starter only logs the
     * exception, so release the term yourself there.
     *
     * @param term the lease, which is valid while the candidate leads. Releasing it ends the term;
     *     then waiting candidates come before this one
     */
    void elected(Lease term);

    /**
     * Called when the candidate has lost its leadership without resigning.
     *
     * @param loss why
     */
    default void lost(LeaseLostException loss) {}
  }

  /** The participation of one candidate in an election. */
  interface Candidacy extends AutoCloseable {

    /** Returns the lease of the current term, or empty if this candidate is not the leader. */
    Optional<Lease> term();

    /**
     * Leaves the election, and ends the term if this candidate is the leader. Resigning twice has
     * no effect.
     */
    void resign();

    /** {@linkplain #resign() Resigns}. */
    @Override
    default void close() {
      resign();
    }
  }

  /** A registered observer. The caller of {@link #observe} must close it. */
  interface Observation extends AutoCloseable {

    /** Stops the notifications. */
    @Override
    void close();
  }
}
