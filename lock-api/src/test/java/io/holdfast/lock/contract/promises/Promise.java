package io.holdfast.lock.contract.promises;

import static io.holdfast.lock.contract.promises.Variant.FIXED;
import static io.holdfast.lock.contract.promises.Variant.RENEWED;
import static io.holdfast.lock.contract.promises.Variant.UNFAIR;
import static io.holdfast.lock.contract.promises.Variant.WITH_LOCAL_HANDOVER;
import static io.holdfast.lock.contract.promises.Variant.WITH_MAX_HOLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * The promises that every lease keeps, for any kind of lock and any way in which it was granted.
 */
enum Promise {
  /** The lease is held for longer than the delay after which a grant by message is verified. */
  EXCLUDES_OTHERS {
    @Override
    void check(Scenario scenario, Combination combination) {
      Lease lease = scenario.granted(combination.request(scenario, combination.options(LONG)));

      LockRequest conflicting =
          combination
              .lockType()
              .conflictingRequest(scenario.third(), scenario.name(), Scenario.HELD_FOR_LONG);

      scenario.assertNotGranted(conflicting, Duration.ofMillis(1_500));
      assertThat(lease.state()).isEqualTo(LeaseState.HELD);
    }
  },

  OUTLIVES_ITS_LEASE_TIME_WHEN_RENEWED {
    @Override
    Set<Variant> variants() {
      return EnumSet.of(RENEWED, UNFAIR, WITH_LOCAL_HANDOVER, WITH_MAX_HOLD);
    }

    @Override
    void check(Scenario scenario, Combination combination) {
      Lease lease =
          scenario.granted(combination.request(scenario, combination.options(RENEWED_LEASE)));

      LockRequest conflicting =
          combination
              .lockType()
              .conflictingRequest(scenario.third(), scenario.name(), Scenario.HELD_FOR_LONG);

      scenario.assertNotGranted(conflicting, scenario.clock().beyond(RENEWED_LEASE));
      assertThat(lease.isHeld()).isTrue();
    }
  },

  ENDS_WITH_ITS_LEASE_TIME_WHEN_FIXED {
    @Override
    Set<Variant> variants() {
      return EnumSet.of(FIXED);
    }

    @Override
    void check(Scenario scenario, Combination combination) {
      Lease lease = scenario.granted(combination.request(scenario, combination.options(SHORT)));

      LockRequest conflicting =
          combination
              .lockType()
              .conflictingRequest(scenario.third(), scenario.name(), Scenario.HELD_FOR_LONG);

      assertThat(scenario.granted(conflicting).isHeld()).isTrue();
      assertThat(lease.isHeld()).isFalse();
      assertThat(scenario.await(lease.ended())).isEqualTo(new LeaseEnd.Lost(LossReason.EXPIRED));
    }
  },

  ENDS_AT_MAX_HOLD {
    @Override
    Set<Variant> variants() {
      return EnumSet.of(RENEWED, FIXED);
    }

    @Override
    void check(Scenario scenario, Combination combination) {
      LockOptions options = combination.options(LONG).toBuilder().maxHold(SHORT).build();
      Lease lease = scenario.granted(combination.request(scenario, options));

      LockRequest conflicting =
          combination
              .lockType()
              .conflictingRequest(scenario.third(), scenario.name(), Scenario.HELD_FOR_LONG);

      assertThat(scenario.granted(conflicting).isHeld()).isTrue();
      assertThat(scenario.await(lease.ended()))
          .isEqualTo(new LeaseEnd.Lost(LossReason.MAX_HOLD_REACHED));
    }
  },

  REPORTS_A_LOSS_AT_THE_NEXT_RENEWAL {
    @Override
    Set<Variant> variants() {
      return EnumSet.of(RENEWED, WITH_LOCAL_HANDOVER);
    }

    @Override
    void check(Scenario scenario, Combination combination) {
      Lease lease =
          scenario.granted(combination.request(scenario, combination.options(RENEWED_LEASE)));

      scenario.deleteLock(combination.lockType());

      assertThat(scenario.await(lease.ended())).isEqualTo(new LeaseEnd.Lost(LossReason.GONE));
    }
  },

  REPORTS_A_LOSS_LONG_BEFORE_THE_NEXT_RENEWAL {
    @Override
    Set<Variant> variants() {
      return EnumSet.of(RENEWED, FIXED, WITH_LOCAL_HANDOVER);
    }

    @Override
    void check(Scenario scenario, Combination combination) {
      Lease lease = scenario.granted(combination.request(scenario, combination.options(LONG)));
      scenario.clock().elapse(Duration.ofSeconds(1)); // Detection starts later for some grants.

      scenario.deleteLock(combination.lockType());

      assertThat(scenario.await(lease.ended())).isEqualTo(new LeaseEnd.Lost(LossReason.GONE));
    }

    @Override
    boolean appliesTo(TestedLock lockType) {
      return lockType.isLossDetectedEarly();
    }
  },

  HANDS_THE_LOCK_OVER_WHEN_RELEASED {
    @Override
    void check(Scenario scenario, Combination combination) {
      LockRequest request = combination.request(scenario, combination.options(LONG));
      Lease lease = scenario.granted(request);
      LockRequest conflicting =
          scenario.waiting(
              combination
                  .lockType()
                  .conflictingRequest(scenario.third(), scenario.name(), Scenario.HELD_FOR_LONG));

      request.end();

      assertThat(scenario.granted(conflicting).fencingToken())
          .isGreaterThan(lease.fencingToken(scenario.name()));
    }
  },

  /** Two waiters of one client are followed by a waiter of another client. */
  SERVES_WAITERS_IN_ORDER {
    @Override
    Set<Variant> variants() {
      return EnumSet.of(RENEWED, FIXED, UNFAIR);
    }

    @Override
    void check(Scenario scenario, Combination combination) {
      LockOptions options = combination.options(LONG);
      TestedLock lockType = combination.lockType();
      LockRequest holder =
          lockType.conflictingRequest(scenario.other(), scenario.name(), Scenario.HELD_FOR_LONG);
      scenario.granted(holder);
      LockRequest first =
          scenario.waiting(lockType.request(scenario.own(), scenario.name(), options));
      scenario.clock().awaitWaiter(lockType.type(), scenario.name());
      LockRequest second = lockType.request(scenario.own(), scenario.name(), options);
      // Longer than a pause can delay a request, plus the time that unfair requests may overtake
      // by.
      scenario.assertNotGranted(second, Duration.ofSeconds(5));
      LockRequest later =
          scenario.waiting(lockType.conflictingRequest(scenario.third(), scenario.name(), options));

      holder.end();
      scenario.granted(first);
      first.end();
      Lease lease = scenario.granted(second);
      scenario.assertNotGranted(later, GrantPath.QUEUED);
      second.end();

      assertThat(scenario.granted(later).fencingToken())
          .isGreaterThan(lease.fencingToken(scenario.name()));
    }

    @Override
    boolean isPossibleFor(GrantPath grantPath) {
      return grantPath == GrantPath.MESSAGE_FROM_ANOTHER_CLIENT;
    }
  },

  LEAVES_NOTHING_BEHIND_WHEN_CANCELLED {
    @Override
    void check(Scenario scenario, Combination combination) {
      TestedLock lockType = combination.lockType();
      LockRequest holder =
          lockType.conflictingRequest(scenario.other(), scenario.name(), Scenario.HELD_FOR_LONG);
      scenario.granted(holder);
      LockRequest cancelled =
          scenario.waiting(
              lockType.request(scenario.own(), scenario.name(), combination.options(LONG)));
      scenario.clock().awaitWaiter(lockType.type(), scenario.name());
      LockRequest next =
          scenario.waiting(
              lockType.conflictingRequest(
                  scenario.third(), scenario.name(), Scenario.HELD_FOR_LONG));

      cancelled.end();
      holder.end();

      assertThat(scenario.granted(next).isHeld()).isTrue();
    }

    @Override
    boolean isPossibleFor(GrantPath grantPath) {
      return grantPath == GrantPath.MESSAGE_FROM_ANOTHER_CLIENT;
    }
  };

  private static final Duration LONG = Duration.ofHours(1);

  /** Long enough for a renewal on a busy machine. */
  private static final Duration RENEWED_LEASE = Duration.ofSeconds(15);

  private static final Duration SHORT = Duration.ofSeconds(6);

  /** Fails if the lease does not keep the promise. */
  abstract void check(Scenario scenario, Combination combination);

  /** Returns the options that may affect the promise. */
  Set<Variant> variants() {
    return EnumSet.allOf(Variant.class);
  }

  boolean appliesTo(TestedLock lockType) {
    return true;
  }

  boolean isPossibleFor(GrantPath grantPath) {
    return true;
  }
}
