package io.holdfast.lock.redlock;

import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;

/** A node's reply to an acquire request. */
sealed interface Vote {

  /** Returns a human-readable text that follows the node's address. */
  String describe(LockKind kind);

  /**
   * The node granted the lock.
   *
   * @param fencingToken greater than that of every earlier grant on that node; 0 without fencing
   */
  record Granted(long fencingToken) implements Vote {
    @Override
    public String describe(LockKind kind) {
      return "granted";
    }
  }

  /**
   * Another client has the lock on this node, or waits for a read-write lock or semaphore and comes
   * first.
   *
   * @param heldFor when that lock expires unless it is renewed; negative if a mutex does not
   *     expire, or if another kind of lock has no holder
   * @param holder a number that identifies the holder on all nodes
   * @param owner the readable name of the holder; may be empty
   * @param ticket the place in the node's queue of a read-write lock or semaphore, or zero
   */
  record Refused(Duration heldFor, long holder, String owner, long ticket) implements Vote {

    /** The holder if a semaphore has enough free permits, but not the requested {@link Slots}. */
    static final long SLOT_TAKEN = -1;

    Refused(Duration heldFor, long holder, String owner) {
      this(heldFor, holder, owner, 0);
    }

    @Override
    public String describe(LockKind kind) {
      if (!NodeCommands.isShared(kind.type())) {
        return heldFor.isNegative()
            ? "refused, held by a lock that does not expire"
            : "refused, held for another " + Durations.rounded(heldFor);
      }
      if (holder == SLOT_TAKEN) {
        return "refused, another request has taken the same permits";
      }
      return heldFor.isNegative()
          ? "refused, an earlier request is waiting"
          : "refused because of holders or earlier waiters, the first lease ends in "
              + Durations.rounded(heldFor);
    }
  }

  /**
   * The node did not reply, or its vote does not count. It may have granted the lock nevertheless.
   *
   * @param reason human-readable
   * @param permanent whether a retry cannot succeed until an operator intervenes
   */
  record Failed(String reason, boolean permanent) implements Vote {
    @Override
    public String describe(LockKind kind) {
      return "failed: " + reason;
    }
  }
}
