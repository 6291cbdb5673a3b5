package io.holdfast.lock.redlock;

import java.time.Duration;

/** A node's reply to an acquire request. */
sealed interface Vote {

  /** Returns a human-readable text that follows the node's address. */
  String describe();

  /**
   * The node granted the lock.
   *
   * @param fencingToken greater than that of every earlier grant on that node; 0 without fencing
   */
  record Granted(long fencingToken) implements Vote {
    @Override
    public String describe() {
      return "granted";
    }
  }

  /**
   * Another client has the lock on this node.
   *
   * @param heldFor when that lock expires unless it is renewed; negative if it does not expire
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
    public String describe() {
      return heldFor.isNegative()
          ? "refused, held by a lock that does not expire"
          : "refused, held for another " + heldFor.toMillis() + " ms";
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
    public String describe() {
      return "failed: " + reason;
    }
  }
}
