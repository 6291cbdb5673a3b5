package io.holdfast.lock.spring.internal.checks;

import io.holdfast.lock.spring.internal.method.LockedMethod;
import java.util.List;

/** Words the finding for calls that would use one lease of a mutex or write lock at once. */
public final class Overlap {

  private Overlap() {}

  /** Returns the finding for a call that would start while another call runs. */
  public static Finding of(LockedMethod second, LockedMethod running, String lockName) {
    return new Finding(
            "overlapping-calls",
            second.toString(),
            ("%s would start while a call of %s still uses lock '%s'. Both reuse one lease, so the"
                    + " lock cannot keep them apart, and an update can be lost")
                .formatted(second, running, lockName),
            "Start each call after the previous one has ended, for example with concatMap instead"
                + " of flatMap, and collect a locked Flux or Flow first. To let them overlap, set"
                + " allowInTransaction = true on "
                + second)
        .ofLocks(List.of(lockName));
  }
}
