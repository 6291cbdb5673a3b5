package io.holdfast.lock;

import java.time.Duration;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The {@linkplain DistributedLock#reservationStatus state of a lock's names} as one owner sees it.
 * A name that is in neither set is free. Immutable. The state may have changed since it was read.
 *
 * @param owned the names that are reserved for the owner, sorted
 * @param taken the names that are held otherwise, sorted: by another owner's reservation, by a
 *     lease, or by a client that retains the mutex. A resumed reservation is a lease
 * @param remaining the least time that any owned name has left; zero if the owner has none
 */
public record ReservationStatus(Set<String> owned, Set<String> taken, Duration remaining) {

  /** Copies the sets. */
  public ReservationStatus {
    owned = Collections.unmodifiableSet(new TreeSet<>(owned));
    taken = Collections.unmodifiableSet(new TreeSet<>(taken));
    Objects.requireNonNull(remaining, "remaining must not be null");
  }
}
