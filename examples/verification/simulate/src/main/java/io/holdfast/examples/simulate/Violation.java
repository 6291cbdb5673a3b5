package io.holdfast.examples.simulate;

/**
 * A violated guarantee.
 *
 * @param invariant the guarantee
 * @param atNanos the true time
 * @param detail a description
 */
record Violation(Invariant invariant, long atNanos, String detail) {

  /** The guarantees. Three of them are also in docs/spec/RedLock.tla, with the same names. */
  enum Invariant {
    /** No two leases or reservations of one lock are valid at once. */
    MUTUAL_EXCLUSION,
    /** No quorum of masters frees the lock before the lease ends by the clock of its holder. */
    NO_QUORUM_FREE,
    /** Each grant has a greater fencing token than every grant before it. */
    TOKENS_RISE,
    /** The newest holder's writes are accepted by the resource. */
    NEWEST_HOLDER_WRITES,
    /** Each acquisition ends by its deadline. */
    NO_LATE_ANSWER,
    /**
     * No lock without a holder stays longer than its lease time. None is left behind at all if no
     * message was lost, or on one server if all clients still run. But a closed client leaves the
     * locks of its leases to expire.
     */
    NO_LOCK_LEFT,
    /** If only one master is faulty, no lease is lost and no acquisition fails. */
    MINORITY_COSTS_NOTHING,
    /**
     * While a majority answers within the lease, no lease is lost and a free lock is granted: also
     * with far masters, and in a client that is throttled or paused.
     */
    MAJORITY_SUFFICES,

    /** In a burst of calls, no lease is lost and no healthy server counts as unavailable. */
    OVERLOAD_ONLY_DELAYS,
    /**
     * Failed renewals are retried: if no data was lost, a lease that is still valid a third of its
     * lease time after the last fault is not lost any more.
     */
    NO_LEASE_GIVEN_UP,
    /** After the last fault, the lock can be acquired. */
    NO_LOCK_STUCK,
    /**
     * A client that cannot use a lock delays the healthy clients by at most one lease time and a
     * few seconds, however long its trouble lasts.
     */
    HEALTHY_CLIENTS_GO_ON,
    /** On one server, waiters are served in FIFO order. */
    FIRST_COME_FIRST_SERVED,
    /** A lease without renewal ends after its lease time. */
    FIXED_LEASE_ENDS,
    /** Work whose lease was lost does not end normally. */
    LOSS_IS_REPORTED,
    /** The loss of a deleted lock is detected long before the next renewal. */
    LOSS_IS_NOTICED_EARLY,
    /** A lease ends within its lease time after a forced release, whatever masters forget. */
    FORCED_RELEASE_LASTS,
    /**
     * Within its time, the owner finds a reservation. Of the calls that resume it, one succeeds or
     * fails.
     */
    RESERVATION_IS_KEPT,
    /** A client holds no Java lock while it sends a request, so that its other threads go on. */
    REQUESTS_HOLD_NO_LOCK,
    /**
     * Each reply has all runs of a job that earlier replies had, so no time of the job runs twice.
     */
    RECORD_KEEPS_RUNS,
    /** No more calls have a place than the limit on waiters, and all places are free at the end. */
    NO_PLACE_LOST,
    /** A closed client leaves no timer. */
    NO_TIMER_LEFT,
    /** A closed client leaves no connection, and so no subscription. */
    NO_CONNECTION_LEFT
  }
}
