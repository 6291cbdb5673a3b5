package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.runtime.RenewalReplies;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.RenewalReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Renewal and release, which both count the nodes that still have the lease. */
class QuorumRenewalTest {

  private static final String LOCK = "job";
  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final Duration LONGER_THAN_NODE_TIMEOUT = Duration.ofMillis(60);

  private final Masters masters = new Masters(5);
  private final Masters.Client client = masters.client();
  private final LeaseKey key = new LeaseKey(LOCK, "mine", LEASE, Duration.ZERO);

  @BeforeEach
  void acquire() {
    grant(key);
  }

  private void grant(LeaseKey lease) {
    var reply = client.backend().acquire(lease, new NoListener()).toCompletableFuture();
    masters.time.advance(LONGER_THAN_NODE_TIMEOUT);
    assertThat(reply.join()).isInstanceOf(AcquireReply.Granted.class);
  }

  private static final class NoListener implements GrantListener {
    @Override
    public void granted(AcquireReply.Granted grant) {}

    @Override
    public void askAgain() {}
  }

  private List<RenewalReply> renew(LeaseKey... leases) {
    var replies =
        client
            .backend()
            .renew(List.of(leases).stream().map(lease -> new Renewal(lease, LEASE)).toList())
            .toCompletableFuture();
    masters.time.advance(LONGER_THAN_NODE_TIMEOUT);
    assertThat(replies).isDone();
    return replies.join();
  }

  private CompletableFuture<ReleaseReply> release() {
    CompletableFuture<ReleaseReply> reply = client.backend().release(key).toCompletableFuture();
    masters.time.advance(LONGER_THAN_NODE_TIMEOUT);
    return reply;
  }

  private void delete(int node) {
    masters.servers.get(node).command("DEL", "holdfast:{" + LOCK + "}");
  }

  private long ttlMillis(int node) {
    String reply = masters.servers.get(node).command("PTTL", "holdfast:{" + LOCK + "}");
    return Long.parseLong(reply.substring(1).strip());
  }

  // ---- renewal

  @Test
  void renew_onAMajority_startsANewLeaseTime() {
    masters.time.advance(LEASE.dividedBy(2));

    assertThat(renew(key)).containsExactly(RenewalReply.RENEWED);

    for (int node = 0; node < 5; node++) {
      assertThat(ttlMillis(node)).isGreaterThan(9_900);
    }
  }

  @Test
  void renew_withAnUnresponsiveMinority_isNotDelayed() {
    client.link(0).pause();
    client.link(1).pause();

    var replies = client.backend().renew(List.of(new Renewal(key, LEASE))).toCompletableFuture();
    masters.time.advance(Duration.ofMillis(1));

    assertThat(replies.join()).containsExactly(RenewalReply.RENEWED);
  }

  private Lease renewedLease() {
    LockOptions options = LockOptions.builder().leaseTime(LEASE).build();
    var lease = masters.locks(client).lock("renewed", options).acquireAsync().toCompletableFuture();
    masters.time.advance(Duration.ofMillis(1));
    return masters.time.granted(lease);
  }

  @Test
  void lease_withAnUnresponsiveMinority_staysHeld() {
    Lease lease = renewedLease();
    client.link(0).pause();
    client.link(1).pause();

    for (int i = 0; i < 30; i++) {
      masters.time.advance(LEASE.dividedBy(10));
      assertThat(lease.state()).isEqualTo(LeaseState.HELD);
    }

    for (int node = 2; node < 5; node++) {
      assertThat(masters.holder(node, "renewed")).isNotNull();
    }
  }

  @Test
  void lease_withAnUnresponsiveMajority_isAtRiskUntilItsOwnDeadline() {
    Lease lease = renewedLease();
    for (int node = 0; node < 3; node++) {
      client.link(node).pause();
    }

    masters.time.advance(lease.validity().minusMillis(1));
    assertThat(lease.state()).isEqualTo(LeaseState.AT_RISK);

    masters.time.advance(Duration.ofMillis(1));
    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
  }

  @Test
  void renew_withAnUnresponsiveMajority_failsWhenTheLeaseHasEnded() {
    for (int node = 0; node < 3; node++) {
      client.link(node).pause();
    }

    var replies = client.backend().renew(List.of(new Renewal(key, LEASE))).toCompletableFuture();

    masters.time.advance(LEASE.minusMillis(1));
    assertThat(replies).isNotDone();
    masters.time.advance(Duration.ofMillis(1));
    assertThat(replies).isCompletedWithValue(List.of(RenewalReply.FAILED));
    assertThat(RenewalReplies.causeOf(replies.join())).hasMessageContaining(": did not reply");
  }

  @Test
  void renew_ofALeaseThatOnlyASilentNodeCanDecide_doesNotDelayTheOthers() {
    LeaseKey other = new LeaseKey("other", "other", LEASE, Duration.ZERO);
    grant(other);
    masters.occupy(0, LOCK, "another", LEASE);
    masters.occupy(1, LOCK, "another", LEASE);
    client.link(2).pause();

    assertThat(renew(key, other)).containsExactly(RenewalReply.FAILED, RenewalReply.RENEWED);
  }

  @Test
  void renew_forAnotherLeaseTime_failsAtTheRequestTimeout() {
    for (int node = 0; node < 3; node++) {
      client.link(node).pause();
    }

    var replies = client.backend().renew(List.of(new Renewal(key, Duration.ofHours(1))));
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(replies).isCompletedWithValue(List.of(RenewalReply.FAILED));
  }

  @Test
  void renew_ifAMinorityLostTheLock_locksItThereAgain() {
    delete(0);
    masters.servers.get(1).restart();
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(renew(key)).containsExactly(RenewalReply.RENEWED);

    assertThat(masters.heldBy("mine", LOCK)).isEqualTo(5);
  }

  @Test
  void renew_ifAMinorityIsReservedForAWaiter_locksItThereAgain() {
    masters.occupy(0, LOCK, "waiter.0@", LEASE);
    masters.occupy(1, LOCK, "waiter.0@", LEASE);

    assertThat(renew(key)).containsExactly(RenewalReply.RENEWED);

    assertThat(masters.heldBy("mine", LOCK)).isEqualTo(5);
  }

  @Test
  void failedRenewal_locksFreeNodesAgain_soThatTheNextOneSucceeds() {
    // The lease has a bare majority, and one of these nodes hangs: two nodes are free, two have the
    // lease.
    delete(0);
    delete(1);
    client.link(2).pause();

    assertThat(renew(key)).containsExactly(RenewalReply.FAILED);
    assertThat(renew(key)).containsExactly(RenewalReply.RENEWED);
  }

  @Test
  void failedRenewal_locksNodesThatWaitersHaveLockedForAMoment() {
    masters.occupy(0, LOCK, "waiter.1@x", Duration.ofMillis(60));
    masters.occupy(1, LOCK, "waiter.1@x", Duration.ofMillis(60));
    client.link(2).pause();

    assertThat(renew(key)).containsExactly(RenewalReply.FAILED);
    masters.time.advance(Duration.ofMillis(100));

    assertThat(renew(key)).containsExactly(RenewalReply.RENEWED);
  }

  @Test
  void renew_ifAMinorityStaysWithAnotherClient_stopsAskingForIt() {
    masters.occupy(0, LOCK, "another", LEASE);
    int before = client.link(0).requests();

    renew(key);
    masters.time.advance(Duration.ofSeconds(2));

    assertThat(client.link(0).requests() - before).isEqualTo(3);
  }

  @Test
  void slowRenewal_overtakenByAConfirmedOne_reportsNoLoss() {
    delete(0);
    delete(1);
    client.link(2).pause();
    var slow = client.backend().renew(List.of(new Renewal(key, LEASE)));
    masters.time.advance(Duration.ofMillis(1));
    masters.occupy(0, LOCK, "mine.1@client1", LEASE);
    masters.occupy(1, LOCK, "mine.1@client1", LEASE);
    var later = client.backend().renew(List.of(new Renewal(key, LEASE)));
    masters.time.advance(Duration.ofMillis(1));

    delete(2);
    client.link(2).resume();
    masters.time.advance(Duration.ofMillis(1));

    assertThat(later).isCompletedWithValue(List.of(RenewalReply.RENEWED));
    assertThat(slow).isCompletedWithValue(List.of(RenewalReply.FAILED));
  }

  @Test
  void renew_ifAMajorityLostTheLock_releasesTheRest() {
    delete(0);
    delete(1);
    delete(2);

    assertThat(renew(key)).containsExactly(RenewalReply.GONE);

    assertThat(masters.heldBy("mine", LOCK)).isZero();
    assertThat(client.backend().trackedAcquisitions()).isZero();
  }

  @Test
  void renew_ifAnotherClientHasAMajority_isNotOwner() {
    for (int node = 0; node < 3; node++) {
      masters.occupy(node, LOCK, "another", LEASE);
    }

    assertThat(renew(key)).containsExactly(RenewalReply.NOT_OWNER);
    assertThat(masters.holder(0, LOCK)).isEqualTo("another");
  }

  @Test
  void renew_doesNotCountRestartedNodes() {
    masters.servers.subList(0, 3).forEach(SimulatedServer::restart);
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(renew(key)).containsExactly(RenewalReply.FAILED);
    assertThat(masters.heldBy("mine", LOCK)).isEqualTo(2);
  }

  @Test
  void renew_ofSeveralLeases_reportsEachSeparately() {
    LeaseKey other = new LeaseKey("other", "other", LEASE, Duration.ZERO);
    LeaseKey unknown = new LeaseKey("unknown", "unknown", LEASE, Duration.ZERO);
    grant(other);
    for (int node = 0; node < 5; node++) {
      delete(node);
    }

    assertThat(renew(key, unknown, other))
        .containsExactly(RenewalReply.GONE, RenewalReply.GONE, RenewalReply.RENEWED);
  }

  @Test
  void reacquire_arrivingAfterTheRelease_isUndone() {
    delete(0);
    client.link(0).delays(Duration.ofMillis(10), Duration.ofMillis(30));
    client.backend().renew(List.of(new Renewal(key, LEASE)));
    masters.time.advance(Duration.ofMillis(45));

    client.backend().release(key);
    masters.time.advance(Duration.ofMillis(200));

    assertThat(masters.heldBy("mine", LOCK)).isZero();
  }

  // ---- release

  @Test
  void release_freesAllNodes() {
    assertThat(release().join()).isEqualTo(ReleaseReply.RELEASED);

    assertThat(masters.heldBy("mine", LOCK)).isZero();
  }

  @Test
  void release_withAnUnresponsiveMinority_isConfirmedAndReachesItLater() {
    client.link(0).pause();
    client.link(1).pause();

    assertThat(release().join()).isEqualTo(ReleaseReply.RELEASED);
    client.each(SimulatedNode::resume);
    masters.time.advance(LONGER_THAN_NODE_TIMEOUT);

    assertThat(masters.heldBy("mine", LOCK)).isZero();
  }

  @Test
  void release_withAnUnresponsiveMajority_failsWithTheNumberOfConfirmations() {
    for (int node = 0; node < 3; node++) {
      client.link(node).pause();
    }

    CompletableFuture<ReleaseReply> reply = release();
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(reply).isCompletedExceptionally();
    try {
      reply.join();
    } catch (CompletionException e) {
      assertThat(e.getCause())
          .isInstanceOf(BackendException.class)
          .hasMessageStartingWith(
              "only 2 of 5 nodes confirmed the release of lock 'job', 3 are required")
          .hasMessageContaining("redis://A: did not reply within 1 s");
    }
  }

  @Test
  void release_ifAMajorityLostTheLock_isGone() {
    delete(0);
    delete(1);
    delete(2);

    assertThat(release().join()).isEqualTo(ReleaseReply.GONE);
  }

  @Test
  void release_ifAnotherClientHasTheLock_keepsItsLock() {
    for (int node = 0; node < 3; node++) {
      masters.occupy(node, LOCK, "another", LEASE);
    }

    assertThat(release().join()).isEqualTo(ReleaseReply.NOT_OWNER);
    assertThat(masters.holder(0, LOCK)).isEqualTo("another");
  }

  @Test
  void release_ignoresAKeyOfAnotherType() {
    masters.servers.get(0).command("DEL", "holdfast:{" + LOCK + "}");
    masters.servers.get(0).command("ZADD", "holdfast:{" + LOCK + "}", "1", "x");

    assertThat(release().join()).isEqualTo(ReleaseReply.RELEASED);
  }

  @Test
  void renew_afterAnotherClientHasTakenAMajority_freesTheOtherNodes() {
    for (int node = 0; node < 3; node++) {
      masters.occupy(node, LOCK, "other.1@x", LEASE);
    }

    assertThat(renew(key)).containsExactly(RenewalReply.NOT_OWNER);
    assertThat(masters.heldBy("mine", LOCK)).isZero();
  }
}
