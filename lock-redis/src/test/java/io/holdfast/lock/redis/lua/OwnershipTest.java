package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static io.holdfast.lock.redis.lua.Request.NAME;
import static io.holdfast.lock.redis.lua.Request.WAIT;
import static io.holdfast.lock.spi.Renewal.Shortening.ALWAYS;
import static io.holdfast.lock.spi.Renewal.Shortening.NEVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.redis.internal.protocol.ReplicaAcknowledger;
import io.holdfast.lock.redis.internal.script.MasterConnections;
import io.holdfast.lock.redis.testing.ManualClockServer.Message;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.AcquireReply.Taken;
import io.holdfast.lock.spi.ReleaseReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets a lock of any kind, for how long, and who can release it. */
@ParameterizedClass
@EnumSource(ExclusiveKind.class)
class OwnershipTest extends ScriptFixture {

  OwnershipTest(ExclusiveKind kind) {
    super(kind.kind());
  }

  // ---- acquire

  @Test
  void acquire_ofAFreeLock_holdsItForTheLeaseTime() {
    hold(a);

    assertThat(remaining(a)).isEqualTo(LEASE);
    assertThat(ttl(lock)).isEqualTo(LEASE);
    assertThat(holders()).containsExactly("a");
    assertThat(storedKeys()).containsOnly(lock, COUNTER);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, WAIT})
  void acquire_ofAHeldLock_reportsTheHolder_andLeavesItsLease(long wait) {
    hold(a);
    advance(1_000);

    Taken reply = refused(acquire(b.withWait(wait)));

    assertThat(reply.holder()).isEqualTo("a");
    assertThat(reply.retryAfter()).hasMillis(LEASE - 1_000);
    assertThat(reply.isQueued()).isFalse();
    assertThat(remaining(a)).isEqualTo(LEASE - 1_000);
    assertThat(holders()).containsExactly("a");
  }

  @Test
  void acquire_withAnotherTokenOfTheSameClient_isRefused() {
    hold(a);

    refused(acquire(a2));
  }

  @Test
  void acquire_isRefusedUntilTheLeaseHasExpired() {
    hold(a);

    advance(LEASE - 1);
    refused(acquire(b.withWait(0)));
    advance(2);
    granted(acquire(b.withWait(0)));
  }

  @Test
  void acquire_afterAShortenedLeaseHasExpired_isGranted() {
    hold(a);
    renew(renewal(a, 5_000, ALWAYS));
    advance(5_001);

    hold(b);

    assertThat(holders()).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, WAIT})
  void acquire_repeated_startsANewLeaseTime(long wait) {
    hold(a.withWait(wait));
    advance(1_000);

    hold(a.withWait(wait));

    assertThat(remaining(a)).isEqualTo(LEASE);
    assertThat(holders()).containsExactly("a");
  }

  @Test
  void acquire_repeatedAfterALongerRenewal_doesNotShortenTheLease() {
    hold(a);
    renew(renewal(a, 4 * LEASE, NEVER));

    hold(a);

    assertThat(remaining(a)).isEqualTo(4 * LEASE);
  }

  @Test
  void acquire_repeatedWhileOthersWait_keepsTheLock() {
    hold(a);
    enqueue(b);

    hold(a);

    assertThat(holders()).containsExactly("a");
    assertThat(waiters()).containsExactly("b");
    assertThat(redis.takeMessages()).isEmpty();
  }

  @Test
  void acquire_onAReplica_fails() {
    redis.command("REPLICAOF", "other", "6379");

    assertThatThrownBy(() -> acquire(a)).hasMessageContaining("READONLY");
  }

  @Test
  void acquire_withFullMemory_failsAndLeavesNoLock() {
    redis.fillMemory();

    assertThatThrownBy(() -> acquire(a)).hasMessageContaining("OOM");
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void acquire_ofAKeyOfAnotherType_failsAndLeavesTheKey() {
    redis.command("RPUSH", lock, "data");

    assertThatThrownBy(() -> acquire(a)).hasMessageContaining("WRONGTYPE");
    assertThat(redis.command("TYPE", lock)).containsExactly("list");
  }

  // ---- release

  @Test
  void release_byTheHolder_leavesOnlyTheCounter() {
    hold(a);

    assertThat(release(a)).isEqualTo(ReleaseReply.RELEASED);
    assertThat(storedKeys()).containsExactly(COUNTER);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, WAIT})
  void release_withAnotherToken_leavesTheLock(long wait) {
    hold(a);

    assertThat(release(a2.withWait(wait))).isEqualTo(ReleaseReply.NOT_OWNER);
    assertThat(remaining(a)).isEqualTo(LEASE);
    refused(acquire(b));
  }

  @Test
  void release_afterTheLeaseHasExpired_reportsTheLoss() {
    hold(a);
    advance(LEASE + 1);

    assertThat(release(a)).isEqualTo(ReleaseReply.GONE);
  }

  @Test
  void release_repeated_leavesTheNextHolder() {
    hold(a);
    enqueue(b, c);
    release(a);

    assertThat(release(a)).isEqualTo(ReleaseReply.NOT_OWNER);
    assertThat(holders()).containsExactly("b");
    assertThat(waiters()).containsExactly("c");
  }

  // ---- forced release

  @Test
  void forceRelease_freesTheLock_andNotifiesTheHolder() {
    redis.subscribe("holdfast:operator");
    hold(a);
    advance(1);

    assertThat(forceRelease(null))
        .isEqualTo(new ForcedRelease(NAME, "a", redis.clockMicros(), false));
    assertThat(storedKeys()).containsExactly(COUNTER);
    assertThat(redis.takeMessages())
        .containsExactly(new Message("holdfast:operator", "taken away " + a.token() + " " + NAME));
  }

  @Test
  void forceRelease_usesUpAToken_andHandsTheLockOver() {
    hold(a);
    enqueue(b, c);
    setCounter(HIGH_TOKEN);

    assertThat(forceRelease("a")).isEqualTo(new ForcedRelease(NAME, "a", HIGH_TOKEN + 1, true));
    assertThat(holders()).containsExactly("b");
    assertThat(remaining(b)).isEqualTo(LEASE);
    assertThat(redis.takeMessages()).containsExactly(grantTo(b, HIGH_TOKEN + 2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "ab", "."})
  void forceRelease_forAnotherOwner_leavesTheLock(String owner) {
    hold(a);

    assertThat(forceRelease(owner)).isEqualTo(new ForcedRelease(NAME, null, 0, false));
    assertThat(holders()).containsExactly("a");
  }

  @Test
  void forceRelease_ofAFreeLock_changesNothing() {
    assertThat(forceRelease(null).wasHeld()).isFalse();
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void forceRelease_withFullMemory_freesTheLock() {
    hold(a);
    redis.fillMemory();

    forceRelease(null);

    assertThat(holders()).isEmpty();
  }

  // ---- queries

  @Test
  void isLocked_isTrueUntilTheLeaseHasExpired() {
    hold(a);

    advance(LEASE - 1);
    assertThat(result(client(b).isLocked(a.kind(), NAME))).isTrue();
    advance(2);
    assertThat(result(client(b).isLocked(a.kind(), NAME))).isFalse();
  }

  @Test
  void isLocked_forAKeyOfAnotherType_isTrue() {
    redis.command("RPUSH", lock, "data");

    assertThat(result(client(b).isLocked(a.kind(), NAME))).isTrue();
  }

  @Test
  void isLocked_forALockThatCannotBeRead_fails() {
    List.of("get", "zrangebyscore").forEach(redis::forbid);

    assertThatThrownBy(() -> result(client(b).isLocked(a.kind(), NAME)))
        .hasCauseInstanceOf(BackendException.class);
  }

  // ---- the check before WAIT

  @Test
  void awaitReplicas_writesAKeyThatWaitCovers() {
    awaitReplicasAfter(() -> {});

    hold(a);

    assertThat(ttl("holdfast:replicated")).isPositive();
  }

  @Test
  void awaitReplicas_afterTheLockWasLost_fails() {
    awaitReplicasAfter(() -> redis.command("DEL", lock));

    assertThatThrownBy(() -> acquire(a)).hasMessageContaining("no longer has the grant");
  }

  @Test
  void awaitReplicas_afterAnotherClientGotTheLock_fails() {
    awaitReplicasAfter(() -> {
      redis.command("DEL", lock);
      hold(b);
    });

    assertThatThrownBy(() -> acquire(a)).hasMessageContaining("no longer has the grant");
  }

  @Test
  void awaitReplicas_afterTheKeyGotAnotherType_fails() {
    awaitReplicasAfter(() -> {
      redis.command("DEL", lock);
      redis.command("RPUSH", lock, "data");
    });

    assertThatThrownBy(() -> acquire(a)).hasMessageContaining("no longer has the grant");
  }

  @Test
  void awaitReplicas_forSeveralGrants_checksEachGrant() {
    List<CompletionStage<AcquireReply>> replies = new ArrayList<>();
    awaitReplicasAfter(() -> {
      for (String name : List.of("first", "lost", "last")) {
        replies.add(client(a).acquire(Request.of("a-" + name, a.kind()).on(name).key(), listener));
      }
      redis.command("DEL", keyOf(a.on("lost")));
    });

    hold(a);

    granted(result(replies.get(0)));
    assertThatThrownBy(() -> result(replies.get(1)))
        .hasMessageContaining("no longer has the grant");
    granted(result(replies.get(2)));
  }

  /** Makes client "a" wait for a replica. The event happens between its grant and the check. */
  private void awaitReplicasAfter(Runnable event) {
    client(a)
        .awaitReplicas(
            MasterConnections.toOne(new Connection(a.inbox())),
            new ReplicaAcknowledger.Policy(1, Duration.ofSeconds(1)));
    beforeEachScript =
        () -> {
          if (!holders().isEmpty()) {
            beforeEachScript = () -> {};
            event.run();
          }
        };
  }
}
