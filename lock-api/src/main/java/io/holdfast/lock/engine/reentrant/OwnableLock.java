package io.holdfast.lock.engine.reentrant;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A lock that a thread can hold: through a reentrant view, or while it runs an action. */
public interface OwnableLock extends DistributedLock {

  /**
   * A single lock of this client.
   *
   * @param kind the kind, with the number of permits that a lease takes
   * @param name the name
   */
  record Part(LockKind kind, String name) {

    /** Returns whether a thread that holds this lock can use the other one without a request. */
    boolean covers(Part other) {
      return equals(other) || (kind.equals(LockKind.WRITE) && other.equals(reader()));
    }

    private Part reader() {
      return new Part(LockKind.READ, name);
    }

    @Override
    public String toString() {
      String what =
          switch (kind.type()) {
            case READ_WRITE -> kind.isExclusive() ? "write lock" : "read lock";
            case SEMAPHORE -> kind.permits() + " permits of semaphore";
            default -> "lock";
          };
      return what + " '" + name + "'";
    }
  }

  /** Returns what a lease of this lock holds: one part, or several for a multi-lock. */
  List<Part> parts();

  /** Returns the lock that consists of some of the parts. */
  OwnableLock only(List<Part> some);

  LockOptions options();

  /**
   * Returns the same lock with another lease time or renewal.
   *
   * @throws IllegalArgumentException if the backend does not accept the lease time
   */
  OwnableLock with(LockOptions options);

  /** Acquires the lock without reacting to interrupts. Keeps the interrupt status. */
  Optional<Lease> tryAcquireUninterruptibly(Duration waitTime);
}
