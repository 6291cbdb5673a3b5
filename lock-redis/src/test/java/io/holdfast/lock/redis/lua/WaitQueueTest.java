package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static io.holdfast.lock.redis.lua.Request.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.spi.ReleaseReply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of the waiters for any kind of lock, and which of them gets the lock. */
@ParameterizedClass
@EnumSource(ExclusiveKind.class)
class WaitQueueTest extends ScriptFixture {

  WaitQueueTest(ExclusiveKind kind) {
    super(kind.kind());
  }

  // ---- order

  @Test
  void waiters_areQueuedInTheOrderOfArrival() {
    hold(a);

    enqueue(d, b, c);

    assertThat(waiters()).containsExactly("d", "b", "c");
    assertThat(redis.takeMessages()).isEmpty();
  }

  @Test
  void request_thatDoesNotWait_isNotQueued() {
    hold(a);

    enqueue(b.withWait(0), c, d.withWait(0));

    assertThat(waiters()).containsExactly("c");
  }

  @Test
  void request_thatHasWaitedInItsClient_isQueuedByThatTime() {
    hold(a);
    enqueue(d);
    advance(100);
    enqueue(b);

    enqueue(c.waitingSince(ago(50)));

    assertThat(waiters()).containsExactly("d", "c", "b");
  }

  @Test
  void poll_keepsThePosition() {
    hold(a);
    enqueue(c, b);
    advance(1_000);

    refused(poll(c));

    assertThat(waiters()).containsExactly("c", "b");
    assertThat(listener.retries).isZero();
  }

  @Test
  void poll_correctsThePosition_onlyByTenMillisecondsOrMore() {
    hold(a);
    enqueue(b);
    refused(acquire(c));

    poll(c.waitingSince(ago(9)));
    assertThat(waiters()).containsExactly("b", "c");
    poll(c.waitingSince(ago(10)));
    assertThat(waiters()).containsExactly("c", "b");
  }

  @Test
  void unfairRequest_thatIsRefused_isQueuedLast() {
    hold(a);

    enqueue(c, b.unfair());

    assertThat(waiters()).containsExactly("c", "b");
  }

  @Test
  void queue_expiresWithTheLongestWait() {
    hold(a);

    acquire(b.withWait(5_000));
    assertThat(ttl(queue)).isEqualTo(5_000);
    acquire(c.withWait(40_000));
    acquire(d.withWait(5_000));
    assertThat(ttl(queue)).isEqualTo(40_000);
  }

  // ---- handover

  @Test
  void release_grantsTheFirstWaiterItsOwnLeaseTime() {
    hold(a);
    enqueue(c.withLease(7_000), b);

    assertThat(release(a)).isEqualTo(ReleaseReply.RELEASED);

    assertThat(holders()).containsExactly("c");
    assertThat(remaining(c)).isEqualTo(7_000);
    assertThat(waiters()).containsExactly("b");
    assertThat(redis.takeMessages()).containsExactly(grantTo(c, counter()));
  }

  @Test
  void handover_isValidFromNoLaterThanTheRelease() {
    hold(a);
    enqueue(b);
    advance(1_000);
    release(a);
    advance(5_000);

    deliverMessages();

    assertThat(listener.grants.get(0).validFromNanos()).isBetween(ago(5_020), ago(5_000));
  }

  @Test
  void release_skipsAWaiterWhoseWaitTimeHasEnded() {
    hold(a);
    enqueue(b.withWait(5_000), c.withWait(5_000), d);
    advance(5_000 - 3);

    release(a);

    assertThat(holders()).containsExactly("c");
    assertThat(waiters()).containsExactly("d");
    assertThat(redis.takeMessages()).containsExactly(grantTo(c, counter()));
  }

  @Test
  void release_skipsADisconnectedWaiter() {
    hold(a);
    enqueue(b, c);
    redis.unsubscribe(b.inbox());

    release(a);

    assertThat(holders()).containsExactly("c");
    assertThat(waiters()).isEmpty();
  }

  @Test
  void forceRelease_skipsADisconnectedWaiter() {
    hold(a);
    enqueue(b, c);
    redis.unsubscribe(b.inbox());

    forceRelease(null);

    assertThat(holders()).containsExactly("c");
  }

  @Test
  void release_withOnlyDisconnectedWaiters_freesTheLock() {
    hold(a);
    enqueue(b);
    redis.unsubscribe(b.inbox());

    release(a);

    assertThat(storedKeys()).containsExactly(COUNTER);
  }

  @Test
  void release_inACluster_servesAWaiterThatMayBeSubscribedOnAnotherNode() {
    profile = ServerProfile.CLUSTER;
    hold(a);
    enqueue(b);
    redis.unsubscribe(b.inbox());

    release(a);

    assertThat(holders()).containsExactly("b");
  }

  @Test
  void release_withoutThePubsubCommand_servesTheWaiter() {
    hold(a);
    enqueue(b);
    redis.forbid("pubsub");

    release(a);

    assertThat(holders()).containsExactly("b");
  }

  @Test
  void release_withFullMemory_servesTheWaiter() {
    hold(a);
    enqueue(b);
    redis.fillMemory();

    release(a);

    assertThat(holders()).containsExactly("b");
  }

  @Test
  void release_byAWaiter_removesOnlyThatWaiter() {
    hold(a);
    enqueue(b, c, d);

    assertThat(release(c)).isEqualTo(ReleaseReply.NOT_OWNER);
    assertThat(holders()).containsExactly("a");
    assertThat(waiters()).containsExactly("b", "d");
  }

  // ---- polls

  @Test
  void poll_thatCrossesItsHandover_isGranted() {
    hold(a);
    enqueue(b);
    release(a);
    advance(1_000);

    granted(poll(b));

    assertThat(remaining(b)).isEqualTo(LEASE);
  }

  @Test
  void holder_thatIsStillQueued_leavesTheQueueWithItsNextRequest() {
    hold(a);
    enqueue(b);
    redis.command("COPY", queue, "copy");
    release(a);
    redis.command("RENAME", "copy", queue);

    granted(poll(b));

    assertThat(waiters()).isEmpty();
  }

  @Test
  void poll_afterItsGrantWasLost_doesNotAcquireAgain() {
    hold(a);
    enqueue(b);
    release(a);
    redis.command("DEL", lock);

    refused(poll(b));

    assertThat(storedKeys()).containsExactly(COUNTER);
    assertThat(listener.retries).isOne();
  }

  @Test
  void poll_afterItsGrantWentToAnother_isNotQueuedAgain() {
    hold(a);
    enqueue(b, c, d);
    release(a);
    forceRelease(null);

    refused(poll(b));

    assertThat(waiters()).containsExactly("d");
    assertThat(listener.retries).isOne();
  }

  // ---- after a lease has expired

  @Test
  void firstWaiter_getsTheLock_andTheOthersMustRetry() {
    expireWith(b, c, d, a2);

    granted(poll(b));

    assertThat(remaining(b)).isEqualTo(LEASE);
    assertThat(waiters()).isEmpty();
    assertThat(redis.takeMessages()).containsExactly(retryTo(c), retryTo(d), retryTo(a2));
  }

  @Test
  void firstWaiter_getsTheLockWithoutASubscription() {
    expireWith(b, c);
    redis.unsubscribe(b.inbox());

    granted(poll(b));
  }

  @Test
  void firstWaiter_getsTheLockWithItsLastRequest() {
    expireWith(b.withWait(LEASE), c);

    granted(poll(b.withWait(LEASE)));
  }

  @Test
  void laterWaiter_reservesTheLockForTheFirst() {
    expireWith(b, c, d);

    assertThat(refused(poll(c)).retryAfter()).hasMillis(500);

    assertThat(holders()).containsExactly("b");
    assertThat(remaining(b)).isEqualTo(500);
    assertThat(waiters()).containsExactly("c");
    assertThat(redis.takeMessages()).containsExactly(retryTo(b), retryTo(d));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, WAIT})
  void newRequest_doesNotOvertakeTheWaiters(long wait) {
    expireWith(c, b);

    refused(acquire(d.withWait(wait)));

    assertThat(holders()).containsExactly("c");
  }

  @Test
  void newRequest_thatHasWaitedLongerInItsClient_comesFirst() {
    expireWith(b);

    granted(acquire(c.waitingSince(ago(2 * LEASE))));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, WAIT})
  void newRequest_overtakesWaitersThatAreGone(long wait) {
    expireWith(b, c.withWait(LEASE + 1));
    redis.unsubscribe(b.inbox());

    granted(acquire(d.withWait(wait)));

    assertThat(waiters()).isEmpty();
  }

  @Test
  void newRequest_inACluster_doesNotOvertakeAWaiterOfAnotherNode() {
    profile = ServerProfile.CLUSTER;
    expireWith(b);
    redis.unsubscribe(b.inbox());

    refused(acquire(c));
  }

  @ParameterizedTest
  @ValueSource(longs = {999, 1_001})
  void unfairRequest_overtakesOnlyWaitersOfTheLastSecond(long waited) {
    hold(a.withLease(100));
    refused(acquire(b));
    advance(waited);

    acquire(c.unfair());

    assertThat(holders()).containsExactly(waited < 1_000 ? "c" : "b");
  }

  @Test
  void reservation_isNotLongerThanTheLease() {
    expireWith(b.withLease(90));

    acquire(c);

    assertThat(remaining(b)).isEqualTo(90);
  }

  @Test
  void reservation_becomesAWholeLeaseWithTheNextRequest() {
    expireWith(b);
    acquire(c);

    hold(b);

    assertThat(remaining(b)).isEqualTo(LEASE);
  }

  /** Lets a lease expire while these requests wait. */
  private void expireWith(Request... waiters) {
    hold(a);
    enqueue(waiters);
    advance(LEASE);
  }
}
