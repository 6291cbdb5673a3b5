package io.holdfast.lock.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import java.time.Duration;
import java.util.List;

/** Times and conditions for tests in real time, which must survive a pause of two seconds. */
public final class RealTime {

  /**
   * For a lease that must stay valid while a test waits for its renewal. A pause can begin when a
   * third of the lease time is over, and the renewal then has two more seconds.
   */
  public static final LockOptions RENEWED =
      LockOptions.builder().leaseTime(Duration.ofSeconds(6)).build();

  /**
   * A lease time for tests that wait for a release. Awaitility's limit is longer than the default.
   */
  public static final Duration OUTLASTS_WAITS = Duration.ofHours(1);

  /** More than the verification half a second after a grant adds to the deadline of a lease. */
  private static final Duration BY_A_RENEWAL = Duration.ofMillis(800);

  private RealTime() {}

  /** Waits until renewals have moved the deadline of each lease. Fails if one is lost instead. */
  public static void awaitRenewal(Lease... leases) {
    Duration longest = Duration.ZERO;
    for (Lease lease : leases) {
      Duration validity = lease.validity();
      longest = validity.compareTo(longest) > 0 ? validity : longest;
    }
    // The order of the readings ensures that a pause between them does not look like a renewal.
    long beyond = System.nanoTime() + longest.plus(BY_A_RENEWAL).toNanos();
    for (Lease lease : leases) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> System.nanoTime() + lease.validity().toNanos() - beyond > 0);
    }
    assertThat(List.of(leases)).allMatch(Lease::isHeld);
  }
}
