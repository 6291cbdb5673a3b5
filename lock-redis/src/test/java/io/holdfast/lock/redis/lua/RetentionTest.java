package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static io.holdfast.lock.redis.lua.Request.NAME;
import static io.holdfast.lock.spi.Renewal.Shortening.ALWAYS;
import static io.holdfast.lock.spi.Renewal.Shortening.NEVER;
import static io.holdfast.lock.spi.RenewalReply.GONE;
import static io.holdfast.lock.spi.RenewalReply.NOT_OWNER;
import static io.holdfast.lock.spi.RenewalReply.RENEWED;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.testing.ManualClockServer.Message;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.Retention;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mutex that its client may retain after the lease, until another client requests it. */
class RetentionTest extends ScriptFixture {

  /** The requests that release a retained lock. */
  enum Release {
    ALONE,
    IN_A_BATCH,
    WITH_THE_NEXT_REQUEST
  }

  private final Request retained = a.retaining();
  private final Request recall = b.withWait(0);

  RetentionTest() {
    super(LockKind.MUTEX);
  }

  // ---- grants

  @ParameterizedTest
  @ValueSource(longs = {0, HIGH_TOKEN})
  void freeLock_mayBeRetained(long last) {
    setCounter(last);

    Retention retention = granted(acquire(retained)).retention();

    assertThat(holders()).containsExactly("~a");
    assertThat(retention.hasToken(0, time.nanoTime()))
        .as("clock has reached the token")
        .isEqualTo(last == 0);
  }

  @Test
  void nextRequest_mayRetainTheLock() {
    hold(a2);

    assertThat(granted(result(releaseAndAcquire(a2, retained).next())).retention()).isNotNull();
    assertThat(holders()).containsExactly("~a");
  }

  @Test
  void lastWaiter_mayRetainTheLock() {
    hold(a2);
    enqueue(retained);

    assertThat(granted(result(releaseAndAcquire(a2, retained).next())).retention()).isNotNull();
    assertThat(holders()).containsExactly("~a");
  }

  @Test
  void lockWithOtherWaiters_mayNotBeRetained() {
    hold(a2);
    enqueue(retained, b);

    assertThat(granted(result(releaseAndAcquire(a2, retained).next())).retention()).isNull();
    assertThat(holders()).containsExactly("a");
  }

  @Test
  void repeatedRequest_keepsTheRetention() {
    hold(retained);

    assertThat(granted(acquire(retained)).retention()).isNotNull();
    assertThat(holders()).containsExactly("~a");
  }

  @Test
  void repeatedRequest_ofAClientThatCanNoLongerRetain_endsTheRetention() {
    hold(retained);

    hold(a);

    assertThat(holders()).containsExactly("a");
  }

  @Test
  void repeatedRequest_whileOthersWait_endsTheRetention() {
    hold(retained);
    enqueue(b);

    assertThat(granted(acquire(retained)).retention()).isNull();
    assertThat(holders()).containsExactly("a");
  }

  @Test
  void repeatedRequest_doesNotRestoreARetention() {
    hold(retained);
    endRetention(retained);

    assertThat(granted(acquire(retained)).retention()).isNull();
    assertThat(holders()).containsExactly("a");
  }

  @Test
  void isLocked_waitsForTheClientThatMayOnlyRetainTheLock() {
    hold(retained);

    assertThat(client(b).isLocked(LockKind.MUTEX, NAME)).isNotDone();
  }

  // ---- requests that do not wait

  @Test
  void recall_isQueuedForTheRequestTimeout() {
    hold(retained);

    assertThat(refused(acquire(recall)).isQueued()).isTrue();
    assertThat(refused(poll(recall)).isQueued()).isTrue();
    assertThat(waiters()).containsExactly("b");
    assertThat(ttl(queue)).isEqualTo(REQUEST_TIMEOUT);
    assertThat(holders()).containsExactly("~a");
    assertThat(listener.retries).isZero();
  }

  @Test
  void recall_behindAWaiter_isRefused() {
    hold(retained);
    enqueue(c);

    assertThat(refused(acquire(recall)).isQueued()).isFalse();
    assertThat(waiters()).containsExactly("c");
  }

  @Test
  void recall_getsTheReleasedLock() {
    hold(retained);
    enqueue(recall);

    release(retained);

    assertThat(remaining(b)).isEqualTo(LEASE);
    assertThat(redis.takeMessages()).containsExactly(grantTo(b, counter()));
  }

  @Test
  void recall_thatTimesOut_endsTheRetentionButNotTheLease() {
    hold(retained);
    acquire(recall);

    assertThat(release(recall)).isEqualTo(ReleaseReply.NOT_OWNER);
    assertThat(holders()).containsExactly("a");
    assertThat(remaining(a)).isEqualTo(LEASE);
    assertThat(waiters()).isEmpty();
  }

  @Test
  void waiter_thatGivesUp_leavesTheRetention() {
    hold(retained);
    enqueue(b);

    release(b);

    assertThat(holders()).containsExactly("~a");
  }

  // ---- the end of a retention

  @Test
  void endRetention_keepsTheLease_andRefusesOnlyTheRecall() {
    hold(retained);
    enqueue(recall, c);

    endRetention(retained);

    assertThat(holders()).containsExactly("a");
    assertThat(remaining(a)).isEqualTo(LEASE - 2);
    assertThat(waiters()).containsExactly("c");
    assertThat(redis.takeMessages()).containsExactly(refusalTo(b));
  }

  @Test
  void endRetention_tracksTheLockAgain() {
    hold(retained);
    beforeTracking = () -> redis.command("DEL", lock);

    endRetention(retained);

    assertThat(listener.changedLocks).containsExactly(NAME);
  }

  @Test
  void endRetention_afterTheClockWasSetBack_keepsTheWaiters() {
    hold(retained);
    enqueue(c);
    redis.moveClock(-100);

    endRetention(retained);

    assertThat(waiters()).containsExactly("c");
  }

  @Test
  void endRetention_withAnotherToken_changesNothing() {
    long token = hold(a2.retaining());

    endRetention(a.retainedUpTo(HIGH_TOKEN));

    assertThat(holders()).containsExactly("~a2");
    assertThat(counter()).isEqualTo(token);
  }

  @Test
  void endRetention_ofAFreeLock_doesNotAcquireIt() {
    endRetention(retained);

    assertThat(storedKeys()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void endRetention_recordsTheLastToken(boolean isStillRetained) {
    hold(isStillRetained ? retained : a);

    endRetention(a.retainedUpTo(HIGH_TOKEN));

    assertThat(counter()).isEqualTo(HIGH_TOKEN);
  }

  @Test
  void endRetention_withFullMemory_endsTheTrackingOfTheQueue() {
    hold(retained);
    redis.track(queue);
    redis.fillMemory();

    endRetention(retained);

    assertThatNothingIsTracked();
  }

  // ---- releases

  @ParameterizedTest
  @EnumSource
  void release_withFullMemory_recordsTheLastToken(Release way) {
    hold(retained);
    redis.fillMemory();

    assertThat(release(way, a.retainedUpTo(HIGH_TOKEN))).isEqualTo(ReleaseReply.RELEASED);
    assertThat(counter()).isGreaterThanOrEqualTo(HIGH_TOKEN);
    assertThat(holders()).isSubsetOf("a2");
  }

  @ParameterizedTest
  @EnumSource
  void release_afterTheRetentionHasEnded_recordsTheLastToken(Release way) {
    hold(retained);
    release(recall);

    release(way, a.retainedUpTo(HIGH_TOKEN));

    assertThat(counter()).isGreaterThanOrEqualTo(HIGH_TOKEN);
  }

  @ParameterizedTest
  @EnumSource
  void release_neverLowersTheCounter(Release way) {
    long token = hold(retained);
    setCounter(HIGH_TOKEN);

    release(way, a.retainedUpTo(token + 1));

    assertThat(counter()).isGreaterThanOrEqualTo(HIGH_TOKEN);
  }

  @ParameterizedTest
  @EnumSource
  void release_givesAWaiterALaterToken_andRefusesTheRecall(Release way) {
    hold(retained);
    enqueue(recall, c);

    release(way, a.retainedUpTo(HIGH_TOKEN));

    assertThat(redis.takeMessages()).containsExactly(grantTo(c, HIGH_TOKEN + 1), refusalTo(b));
  }

  @ParameterizedTest
  @EnumSource
  void release_leavesTheRetainedLockOfAnotherClient(Release way) {
    hold(c.retaining());
    enqueue(recall);

    assertThat(release(way, retained)).isEqualTo(ReleaseReply.NOT_OWNER);
    assertThat(holders()).containsExactly("~c");
    assertThat(waiters()).contains("b");
  }

  @ParameterizedTest
  @EnumSource
  void release_byAHolderThatIsStillQueued_doesNotHandTheLockBack(Release way) {
    hold(b);
    enqueue(retained, a2);
    redis.command("ZPOPMAX", queue); // The next request becomes a late poll.
    redis.command("SET", lock, a.value());

    release(way, retained);

    assertThat(holders()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void release_endsTheTrackingOfTheQueue(Release way) {
    hold(retained);
    redis.track(queue);

    release(way, retained);

    assertThatNothingIsTracked();
  }

  @Test
  void forceRelease_notifiesTheHolder_andRefusesTheRecall() {
    redis.subscribe("holdfast:operator");
    hold(retained);
    enqueue(recall, c);

    forceRelease("a");

    assertThat(redis.takeMessages())
        .containsExactly(
            grantTo(c, counter()),
            refusalTo(b),
            new Message("holdfast:operator", "taken away ~" + a.token() + " " + NAME));
  }

  @Test
  void forceRelease_endsTheTrackingOfTheQueue() {
    hold(retained);
    redis.track(queue);

    forceRelease(null);

    assertThatNothingIsTracked();
  }

  // ---- renewals

  @Test
  void renew_keepsTheRetention() {
    Retention retention = granted(acquire(retained)).retention();
    hold(a2.on("other"));

    assertThat(renew(renewal(a2.on("other"), 50_000, NEVER), renewal(retained, 50_000, NEVER)))
        .containsExactly(RENEWED, RENEWED);
    assertThat(remaining(a)).isEqualTo(50_000);
    assertThat(retention.isEnded()).isFalse();
  }

  @Test
  void renew_afterAnotherClientEndedTheRetention_renewsAndReportsThat() {
    Retention retention = granted(acquire(retained)).retention();
    release(recall);

    assertThat(renew(renewal(retained, 50_000, NEVER))).containsExactly(RENEWED);
    assertThat(remaining(a)).isEqualTo(50_000);
    assertThat(retention.isEnded()).isTrue();
  }

  @Test
  void verification_afterAnotherClientEndedTheRetention_leavesTheLease() {
    hold(retained);
    release(recall);
    advance(1_000);

    assertThat(renew(renewal(retained, 0, ALWAYS))).containsExactly(RENEWED);
    assertThat(remaining(a)).isEqualTo(LEASE - 1_000);
  }

  @Test
  void renew_byAClientThatNoLongerRetainsTheLock_renews() {
    hold(retained);

    assertThat(renew(renewal(a, 50_000, NEVER))).containsExactly(RENEWED);
    assertThat(remaining(a)).isEqualTo(50_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void renew_afterAnotherClientGotTheLock_leavesItsLeaseAndItsWaiters(boolean retains) {
    hold(retained);
    redis.command("DEL", lock);
    hold(retains ? b.retaining() : b);
    acquire(c);

    assertThat(renew(renewal(retained, 50_000, NEVER))).containsExactly(NOT_OWNER);
    assertThat(remaining(b)).isEqualTo(LEASE);
    assertThat(waiters()).containsExactly("c");
  }

  @Test
  void renew_ofALostLock_endsTheTrackingOfTheQueue() {
    hold(retained);
    redis.track(queue);
    redis.command("DEL", lock);
    redis.fillMemory();

    assertThat(renew(renewal(retained, LEASE, NEVER))).containsExactly(GONE);
    assertThatNothingIsTracked();
  }

  private void endRetention(Request request) {
    assertThat(client(request).endRetention(request.key())).isCompleted();
  }

  private ReleaseReply release(Release way, Request request) {
    return switch (way) {
      case ALONE -> release(request);
      case IN_A_BATCH ->
          result(client(a).releaseAll(List.of(a.on("other").key(), request.key())).get(1));
      case WITH_THE_NEXT_REQUEST -> result(releaseAndAcquire(request, a2).released());
    };
  }

  private void assertThatNothingIsTracked() {
    assertThat(redis.command("INFO", "stats").get(0)).contains("tracking_total_keys:0");
    assertThat(storedKeys()).doesNotContain(queue);
  }
}
