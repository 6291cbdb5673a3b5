package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static io.holdfast.lock.redis.lua.Request.NAME;
import static io.holdfast.lock.spi.Renewal.Shortening.ALWAYS;
import static io.holdfast.lock.spi.Renewal.Shortening.NEVER;
import static io.holdfast.lock.spi.RenewalReply.GONE;
import static io.holdfast.lock.spi.RenewalReply.NOT_OWNER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.redis.testing.ManualClockServer.Message;
import io.holdfast.lock.spi.AcquireReply.Taken;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.PermitCount;
import io.holdfast.lock.spi.ReleaseReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Several holders of one semaphore: its capacity, and leases that end at different times. */
class PermitsTest extends ScriptFixture {

  private static final int CAPACITY = 3;

  PermitsTest() {
    super(LockKind.permits(1, CAPACITY));
  }

  // ---- capacity

  @Test
  void acquire_isGrantedUpToTheCapacity() {
    hold(a);

    refused(acquire(permits("b", 3).withWait(0)));
    granted(acquire(permits("c", 2)));
    refused(acquire(d));
    assertThat(held()).isEqualTo(3);
  }

  @Test
  void acquire_repeated_countsItsPermitsOnce_andGetsANewToken() {
    hold(permits("a", 2));
    long last = hold(b);

    assertThat(hold(permits("a", 2))).isEqualTo(last + 1);
    assertThat(held()).isEqualTo(3);
  }

  @Test
  void acquire_repeatedWhileMorePermitsAreFree_takesNoMore() {
    hold(a);

    hold(a);

    assertThat(held()).isOne();
  }

  @Test
  void release_freesOnlyItsOwnPermits_andOnlyOnce() {
    hold(permits("a", 2));
    hold(b);

    assertThat(release(permits("a", 2))).isEqualTo(ReleaseReply.RELEASED);
    assertThat(release(permits("a", 2))).isEqualTo(ReleaseReply.GONE);
    assertThat(held()).isOne();
    assertThat(remaining(b)).isEqualTo(LEASE);
  }

  @Test
  void changedCapacity_appliesToAllRequests_andDoesNotExpire() {
    hold(a);

    assertThat(changeCapacity(1)).isEqualTo(new PermitCount(1, 1));

    assertThat(result(synchronizers(b).permits(NAME, CAPACITY))).isEqualTo(new PermitCount(1, 1));
    enqueue(b, c);
    assertThat(waiters()).containsExactly("b", "c");
    assertThat(redis.takeMessages()).isEmpty();
    assertThat(ttl(lock + ":capacity")).isEqualTo(-1);
  }

  @Test
  void raisedCapacity_servesTheWaitersThatFit() {
    changeCapacity(CAPACITY);
    hold(permits("a", 3));
    enqueue(b, c, d);

    assertThat(changeCapacity(5)).isEqualTo(new PermitCount(5, 5));
    assertThat(redis.takeMessages())
        .containsExactly(grantTo(b, redis.clockMicros()), grantTo(c, redis.clockMicros() + 1));
  }

  @Test
  void raisedCapacity_givesTheNextTokenToTheFirstLiveWaiter() {
    hold(permits("a", 3));
    enqueue(b, c);
    redis.unsubscribe(b.inbox());
    setCounter(HIGH_TOKEN);

    changeCapacity(4);

    assertThat(redis.takeMessages()).containsExactly(grantTo(c, HIGH_TOKEN + 1));
  }

  @Test
  void loweredCapacity_removesAWaiterThatCanNeverFit() {
    hold(a);
    enqueue(permits("b", 3), c);

    changeCapacity(2);

    assertThat(holders()).containsOnly("a", "c");
    assertThat(waiters()).isEmpty();
  }

  @Test
  void request_aboveTheCapacity_isNeitherGrantedNorQueuedNorRetried() {
    changeCapacity(1);

    refused(acquire(permits("a", 2)));
    refused(poll(permits("a", 2)));
    assertThat(waiters()).isEmpty();
    assertThat(listener.retries).isZero();
  }

  @Test
  void request_aboveTheCapacity_isNotQueuedBehindOthers() {
    changeCapacity(1);
    hold(a);

    enqueue(b, permits("c", 2));

    assertThat(waiters()).containsExactly("b");
  }

  @Test
  void permits_storesNothing() {
    assertThat(result(synchronizers(a).permits(NAME, CAPACITY)))
        .isEqualTo(new PermitCount(CAPACITY, 0));
    assertThat(storedKeys()).isEmpty();
  }

  // ---- order

  @Test
  void release_servesAsManyWaitersAsFit() {
    hold(permits("a", 3));
    enqueue(permits("b", 2).withLease(50_000), c, d);

    release(permits("a", 3));

    assertThat(redis.takeMessages())
        .containsExactly(grantTo(b, counter() - 1), grantTo(c, counter()));
    assertThat(remaining(permits("b", 2))).isEqualTo(50_000);
    assertThat(held()).isEqualTo(3);
    assertThat(waiters()).containsExactly("d");
  }

  @Test
  void largeRequest_isNotOvertakenBySmallOnes() {
    hold(a);
    hold(a2);
    enqueue(permits("b", 3), c, d.withWait(0));

    release(a);

    assertThat(holders()).containsExactly("a2");
    assertThat(waiters()).containsExactly("b", "c");
  }

  @Test
  void largeRequest_thatGivesUp_letsTheNextWaiterIn() {
    hold(a);
    enqueue(permits("b", 3), c);

    release(permits("b", 3));

    assertThat(redis.takeMessages()).containsExactly(grantTo(c, counter()));
  }

  @Test
  void largeRequests_thatAreGone_blockNobody() {
    hold(a);
    enqueue(permits("b", 3), permits("c", 3).withWait(1_000));
    redis.unsubscribe(b.inbox());
    advance(1_000);

    granted(acquire(d));
    assertThat(holders()).containsOnly("a", "d");
  }

  @Test
  void largeRequest_thatPollsWithoutASubscription_staysFirst() {
    hold(a);
    enqueue(permits("b", 3), c);
    redis.unsubscribe(b.inbox());

    refused(poll(permits("b", 3)));

    assertThat(waiters()).containsExactly("b", "c");
  }

  // ---- expiry

  @Test
  void key_expiresWithTheLongestLease() {
    hold(a.withLease(9_000));
    hold(b);
    hold(c.withLease(5_000));

    assertThat(ttl(lock)).isEqualTo(LEASE);
  }

  @Test
  void key_isExtendedForALeaseThatEndsSlightlyLater() {
    hold(a.withLease(50_000));
    advance(1);

    hold(b.withLease(50_000));

    assertThat(ttl(lock)).isEqualTo(50_000);
  }

  @Test
  void shortLease_thatIsHandedOverRepeatedOrRenewed_keepsTheLongerOnes() {
    hold(b);
    hold(permits("c", 2));
    acquire(a.withLease(5_000));

    release(permits("c", 2));
    hold(a.withLease(5_000));
    renew(renewal(a, 6_000, NEVER));
    renew(renewal(a, 4_000, ALWAYS));

    assertThat(remaining(a)).isEqualTo(4_000);
    assertThat(remaining(b)).isEqualTo(LEASE);
  }

  @Test
  void refusal_reportsTheLeaseThatEndsFirst() {
    hold(a);
    hold(permits("b", 2).withLease(5_000));

    Taken reply = refused(acquire(c));

    assertThat(reply.holder()).isEqualTo("b");
    assertThat(reply.retryAfter()).hasMillis(5_000);
  }

  @Test
  void expiredPermits_areNotCounted() {
    expireTwoOfThree();

    assertThat(held()).isOne();
  }

  @Test
  void expiredPermits_areGrantedToOthers() {
    expireTwoOfThree();

    hold(permits("c", 2));

    assertThat(holders()).containsOnly("b", "c");
    assertThat(held()).isEqualTo(3);
  }

  @Test
  void expiredPermit_isNotRenewed() {
    expireTwoOfThree();

    assertThat(renew(renewal(a, LEASE, NEVER))).containsAnyOf(NOT_OWNER, GONE);
    assertThat(held()).isOne();
  }

  @Test
  void permit_isNotVerifiedByAReplica() {
    hold(a);
    redis.command("REPLICAOF", "other", "6379");

    assertThatThrownBy(() -> renew(renewal(a, 0, ALWAYS))).hasMessageContaining("READONLY");
  }

  @Test
  void expiredPermit_isReportedByItsRelease() {
    expireTwoOfThree();

    assertThat(release(a)).isEqualTo(ReleaseReply.GONE);
  }

  @Test
  void expiredPermit_isNotForceReleased() {
    expireTwoOfThree();

    assertThat(forceRelease("a").wasHeld()).isFalse();
  }

  @Test
  void expiredPermit_isNotLocked() {
    hold(a);
    renew(renewal(a, 5_000, ALWAYS));
    advance(5_000);

    assertThat(result(client(a).isLocked(a.kind(), NAME))).isFalse();
  }

  // ---- forced release

  @Test
  void forceRelease_forAnOwner_freesAllItsPermitsAndNoOthers() {
    redis.subscribe("holdfast:operator");
    List.of(a, b, a2).forEach(this::hold);

    forceRelease("a");

    assertThat(holders()).containsExactly("b");
    assertThat(held()).isOne();
    assertThat(redis.takeMessages())
        .map(Message::text)
        .containsOnly("taken away " + a.token() + " job", "taken away " + a2.token() + " job");
  }

  @Test
  void forceRelease_servesOnlyTheWaitersThatFit() {
    hold(a);
    hold(permits("b", 2));
    enqueue(c, d);

    forceRelease("a");

    assertThat(holders()).containsOnly("b", "c");
  }

  @Test
  void forceRelease_withoutAnOwner_freesAllPermits() {
    List.of(a, b, c).forEach(this::hold);

    forceRelease(null);

    assertThat(storedKeys()).containsExactly(COUNTER);
  }

  /** Lets "a" and "a2" expire, while the lease of "b" keeps the key alive. */
  private void expireTwoOfThree() {
    List.of(a.withLease(5_000), a2.withLease(5_000), b).forEach(this::hold);
    advance(5_000);
  }

  private static Request permits(String name, int permits) {
    return Request.of(name, LockKind.permits(permits, CAPACITY));
  }

  private long held() {
    return result(synchronizers(d).permits(NAME, CAPACITY)).held();
  }

  private PermitCount changeCapacity(int capacity) {
    return result(synchronizers(d).changeCapacity(NAME, capacity));
  }
}
