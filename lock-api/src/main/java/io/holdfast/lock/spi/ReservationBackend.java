package io.holdfast.lock.spi;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The operations of a {@link LockBackend} for reservations, with the same contract. A reservation
 * is a grant of a mutex whose holder is a {@link ReservationId} instead of a client. A mutex is
 * <i>the owner's</i> if its token has the tag of that ID, or ends with the ID's name for the whole
 * call or for that mutex.
 *
 * <p>Each method gets at least one mutex, and no more than {@link
 * LockBackend#acquisitionBatchSize()} and {@link LockBackend#renewalBatchSize()} permit. It changes
 * them in one step, and queues nothing. The engine combines such requests for a larger multi-lock.
 *
 * <p>A request to reserve or resume has a retry time, for which the engine may repeat it. A backend
 * should let only one of these requests take effect.
 */
public interface ReservationBackend {

  /** What {@link #reserve} may change. */
  enum Mode {
    /** Reserves the free mutexes, and leaves those that another call has reserved for the owner. */
    CREATE,

    /** Reserves the free mutexes, and extends those of the owner. */
    CREATE_OR_EXTEND,

    /** Extends the mutexes of the owner. The reply is {@code Taken} if any mutex is not. */
    EXTEND
  }

  /** The state of one mutex in the reply to {@link #read}. */
  sealed interface State {

    /** The mutex has no holder. */
    record Free() implements State {}

    /** The mutex has a holder that is not a reservation of the owner. */
    record Taken() implements State {}

    /**
     * The mutex is the owner's.
     *
     * @param key {@link LockBackend#release} frees the mutex with this key, unless another call has
     *     extended the reservation since
     * @param remaining the time until the reservation expires
     */
    record Owned(LeaseKey key, Duration remaining) implements State {}
  }

  /** The reply to {@link #reserve}. */
  sealed interface ReserveReply {

    /** All mutexes are reserved for at least the requested time. */
    record Reserved() implements ReserveReply {}

    /** The free mutexes are reserved. Others were already, by another call, and are unchanged. */
    record NotExtended() implements ReserveReply {}

    /** Another holder has one of the mutexes. Nothing was changed. */
    record Taken() implements ReserveReply {}

    /**
     * A mutex may only be retained, or have only dead waiters, which {@link LockBackend#acquire}
     * finds out. Or its holder is {@linkplain ReservationId#marked marked} for this owner. Nothing
     * was changed.
     *
     * @param position the position of the first such mutex in the request
     */
    record Undecided(int position) implements ReserveReply {}
  }

  /**
   * A mutex that was resumed.
   *
   * @param key the key of the grant. Its token is that of the request, to which the backend may
   *     append a dot and digits
   * @param grant the start of the lease
   */
  record Resumed(LeaseKey key, AcquireReply.Granted grant) {}

  /**
   * Reserves all mutexes, if each is free or the owner's. Never shortens a reservation. An
   * extension replaces the token by one that is derived from this request, and that differs from
   * the token of {@link ReservationId#keyOf}. So no key that was known before releases the mutex.
   *
   * @param keys differ only in their names. A free mutex gets the key of {@link
   *     ReservationId#keyOf}
   * @param time whole milliseconds
   */
  CompletionStage<ReserveReply> reserve(
      List<LeaseKey> keys, ReservationId id, Duration time, Mode mode, Duration retryTime);

  /**
   * Returns the state of each mutex, and changes nothing.
   *
   * @param keys differ only in their names
   */
  CompletionStage<List<State>> read(List<LeaseKey> keys, ReservationId id);

  /**
   * Replaces the reservations of all mutexes by grants, if each is the owner's or was resumed with
   * this token. Refuses a reservation that was made from a grant of this token. A request has no
   * effect if it arrives more than two request timeouts after it was sent.
   *
   * @param keys differ only in their names
   * @return an element for each mutex, or none if nothing was changed
   */
  CompletionStage<List<Resumed>> resume(List<LeaseKey> keys, ReservationId id, Duration retryTime);

  /**
   * Undoes {@link #resume} for each mutex that this token still holds. The mutex is reserved for
   * the rest of its original time, or released if that time has passed.
   *
   * @param keys those of the request to resume
   */
  CompletionStage<Void> putBack(List<LeaseKey> keys, ReservationId id);

  /**
   * Replaces all grants by reservations, if each still exists or has been replaced in this way.
   *
   * @param grants their leases have ended. Each mutex gets the key of {@link ReservationId#keyOf}
   * @param time whole milliseconds
   * @return a reply for each grant. Nothing was changed unless all are {@code RELEASED}
   */
  CompletionStage<List<ReleaseReply>> convert(
      List<LeaseKey> grants, ReservationId id, Duration time);
}
