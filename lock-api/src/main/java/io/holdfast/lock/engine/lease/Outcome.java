package io.holdfast.lock.engine.lease;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockContention;
import io.holdfast.lock.internal.CallRejectedException;
import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockEvents.AcquireEnd;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * The result of an acquisition. A value and not an exception, so that the caller's thread creates
 * the exception with its own stack trace.
 */
public sealed interface Outcome {

  /** Reports the result to the event listener. */
  void reportTo(LockEvents.Acquiring events);

  /** The lock was granted. */
  record Granted(GrantedLease lease) implements Outcome {
    @Override
    public void reportTo(LockEvents.Acquiring events) {
      events.ended(AcquireEnd.GRANTED, null);
    }
  }

  /** A call for reservations has succeeded, and gives no lease. */
  record Completed() implements Outcome {
    @Override
    public void reportTo(LockEvents.Acquiring events) {
      events.ended(AcquireEnd.GRANTED, null);
    }
  }

  /**
   * A call for reservations has found a mutex that it cannot use.
   *
   * @param isContended whether the mutex is known to have another holder, and is not just free
   */
  record Refused(boolean isContended) implements Outcome {
    @Override
    public void reportTo(LockEvents.Acquiring events) {
      if (isContended) {
        events.contended();
      }
      events.ended(AcquireEnd.TAKEN, null);
    }
  }

  /**
   * Another holder kept the lock until the wait time ended.
   *
   * @param inWords a description of the last reply; may be empty
   * @param contention who holds the lock
   */
  record TimedOut(Supplier<String> inWords, LockContention contention) implements Outcome {

    /** Creates an outcome for which no reply has named the holder. */
    public static TimedOut withUnknownHolder() {
      return new TimedOut(() -> "", LockContention.UNKNOWN);
    }

    /** Creates an outcome for the last reply. */
    static TimedOut after(AcquireReply.Taken reply) {
      return new TimedOut(reply.inWords(), LockContention.heldBy(reply.holder()));
    }

    /** Returns the outcome of a thread that waited for a lock which it holds. */
    public TimedOut withOwnLock(String lockName) {
      return new TimedOut(
          inWords, new LockContention(contention.holder(), null, 0, List.of(lockName)));
    }

    /** Returns the outcome with what is known by now. An unknown holder replaces no known one. */
    public TimedOut with(LockContention found) {
      return found.holder() == null && contention.holder() != null
          ? new TimedOut(
              inWords,
              new LockContention(
                  contention.holder(), found.heldFor(), found.waiters(), found.deadlock()))
          : new TimedOut(inWords, found);
    }

    @Override
    public void reportTo(LockEvents.Acquiring events) {
      events.ended(AcquireEnd.TAKEN, null);
    }
  }

  /** The backend could not be reached or rejected the request. */
  record Unavailable(Throwable cause) implements Outcome {
    public static Unavailable withoutReply(Duration waited) {
      return new Unavailable(
          BackendException.transientFailure("no reply within " + Durations.rounded(waited), null));
    }

    /** Returns the outcome of an acquisition that a shutdown refuses. */
    public static Unavailable shuttingDown() {
      return new Unavailable(new CallRejectedException("this application is shutting down"));
    }

    public static Unavailable expiredGrant() {
      return new Unavailable(
          BackendException.transientFailure(
              "the grant arrived after its lease time had passed", null));
    }

    @Override
    public void reportTo(LockEvents.Acquiring events) {
      events.ended(AcquireEnd.UNAVAILABLE, cause);
    }
  }

  /** The caller cancelled the acquisition. */
  record Cancelled() implements Outcome {
    @Override
    public void reportTo(LockEvents.Acquiring events) {
      events.ended(AcquireEnd.CANCELLED, null);
    }
  }

  /** The client was closed. */
  record Closed() implements Outcome {
    @Override
    public void reportTo(LockEvents.Acquiring events) {
      events.ended(AcquireEnd.CLOSED, null);
    }
  }
}
