package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** A request that runs after a renewal for a longer time leaves no lease without its majority. */
class QuorumLateRequestTest {

  private static final String LOCK = "job";
  private static final Duration MOMENT = Duration.ofMillis(1);
  private static final Duration SHORTER = Duration.ofSeconds(3);
  private static final Duration FIRST = Duration.ofSeconds(4);
  private static final Duration LONGER = Duration.ofSeconds(25);

  private final Masters masters = new Masters(3);
  private final Masters.Client client = masters.client();
  private final LockClient locks = masters.locks(client);

  private Lease acquire() {
    LockOptions fixed = LockOptions.builder().fixedLease(FIRST).build();
    return masters.within(MOMENT, locks.lock(LOCK, fixed).acquireAsync());
  }

  private void renew(Lease lease, Duration leaseTime) {
    masters.within(MOMENT, lease.renewAsync(leaseTime));
  }

  @Test
  void delayedReacquire_afterALongerRenewal_admitsNoSecondHolder() {
    masters.occupy(2, LOCK, "loser.1@other", MOMENT);
    Lease lease = acquire(); // Asks the third master again after 50 ms.
    masters.time.advance(MOMENT.multipliedBy(2));
    renew(lease, FIRST); // Locks it earlier.
    client.link(1).cut();
    renew(lease, LONGER);

    var second = masters.locks(masters.client()).lock(LOCK).tryAcquireAsync(FIRST.plus(FIRST));

    assertThat(masters.within(FIRST.multipliedBy(3), second)).isEmpty();
    assertThat(lease.isHeld()).isTrue();
  }

  /** Only the slow second master can complete the majority of the longer renewal. */
  @Test
  void longerRenewal_confirmedAfterShorterOnes_doesNotOutlastTheLock() {
    LockOptions renewed = LockOptions.builder().leaseTime(FIRST).build();
    Lease lease = masters.within(MOMENT, locks.lock(LOCK, renewed).acquireAsync());
    client.link(1).delays(Duration.ZERO, Duration.ofSeconds(5));
    client.link(2).cut();
    lease.renewAsync(LONGER);
    masters.time.advance(MOMENT);
    client.link(2).heal();

    lease.renewAsync(FIRST);
    masters.time.advance(Duration.ofMillis(4_500));
    client.link(0).cut();
    client.link(2).cut();
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(lease.validity()).isPositive().isLessThan(masters.remaining(0, LOCK));
  }

  @Test
  void lateRenewal_keepsTheLongerTime() {
    Lease lease = acquire();
    renew(lease, FIRST);
    Runnable late = client.link(2).lastScript();
    renew(lease, LONGER);

    late.run();

    assertThat(masters.remaining(2, LOCK)).isGreaterThan(lease.validity());
  }

  @Test
  void renew_ifAMasterLostTheLock_locksItForTheNewTime() {
    Lease lease = acquire();
    masters.servers.get(2).command("DEL", "holdfast:{job}");

    renew(lease, LONGER);

    assertThat(masters.remaining(2, LOCK)).isGreaterThan(lease.validity());
  }

  @Test
  void renew_forAShorterTime_shortensTheLock() {
    renew(acquire(), SHORTER);

    assertThat(masters.remaining(0, LOCK)).isLessThanOrEqualTo(SHORTER);
  }

  /** Leaves a bare majority, of which the third master may not have run the shorter renewal. */
  private Lease shortenedWith(Runnable before, Runnable after) {
    Lease lease = acquire();
    before.run();
    renew(lease, SHORTER);
    after.run();
    masters.time.advance(MOMENT);
    client.link(1).cut();
    return lease;
  }

  private void replaceConnection() {
    client.link(2).heal();
    client.link(2).resume();
  }

  @Test
  void master_thatAShorterRenewalMayStillReach_confirmsNoLongerTime() {
    Lease lease = shortenedWith(client.link(2)::pause, this::replaceConnection);

    CompletionStage<Void> renewal = lease.renewAsync(LONGER);
    masters.time.advance(Duration.ofSeconds(2));

    assertThat(renewal).isNotDone();
    assertThat(lease.validity()).isLessThan(SHORTER);
  }

  @Test
  void master_thatAShorterRenewalMayStillReach_confirmsThatTime() {
    renew(shortenedWith(client.link(2)::pause, this::replaceConnection), SHORTER);
  }

  @Test
  void master_thatHasAnsweredTheShorterRenewal_confirmsALongerTime() {
    renew(shortenedWith(() -> {}, this::replaceConnection), LONGER);
  }

  @Test
  void master_toWhichTheShorterRenewalWasNotSent_confirmsALongerTime() {
    renew(shortenedWith(client.link(2)::cut, this::replaceConnection), LONGER);
  }

  @Test
  void master_onWhichTheShorterRenewalHasOnlyTimedOut_confirmsALongerTime() {
    Lease lease = shortenedWith(client.link(2)::pause, client.link(2)::timeOut);
    client.link(2).resume();

    renew(lease, LONGER);
  }
}
