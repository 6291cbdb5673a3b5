package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static io.holdfast.lock.spi.Renewal.Shortening.NEVER;
import static io.holdfast.lock.spi.RenewalReply.NOT_OWNER;
import static io.holdfast.lock.spi.RenewalReply.RENEWED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.redis.internal.script.ServerProfile.KeyRule;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks of any kind on a server whose scripts can run neither TIME nor PUBLISH. */
@ParameterizedClass
@EnumSource(ExclusiveKind.class)
class RestrictedServerTest extends ScriptFixture {

  RestrictedServerTest(ExclusiveKind kind) {
    super(kind.kind());
  }

  @BeforeEach
  void restrict() {
    profile = new ServerProfile(KeyRule.DECLARED, false, false);
    redis.forbid("time");
    redis.forbid("publish");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 500, 900})
  void acquire_readsTheClockFromAnExpiry_andLeavesNoKeyForThat(long millis) {
    advance(millis);

    assertThat(hold(a)).isEqualTo(redis.clockMicros());
    assertThat(remaining(a)).isEqualTo(LEASE);
    assertThat(storedKeys()).containsOnly(lock, COUNTER);
  }

  @Test
  void acquire_thatCannotReadTheClock_leavesNoKey() {
    redis.forbid("pttl");

    assertThatThrownBy(() -> acquire(a)).hasCauseInstanceOf(BackendException.class);
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void acquire_whoseWriteFails_isNotGranted() {
    hold(a);
    enqueue(b);
    redis.command("DEL", lock);
    redis.forbid("zrem");

    assertThatThrownBy(() -> poll(b)).hasCauseInstanceOf(BackendException.class);
  }

  @Test
  void renew_withFullMemory_checksEachOwner() {
    hold(a);
    hold(b.on("other"));
    redis.fillMemory();

    assertThat(renew(renewal(a, 50_000, NEVER), renewal(a2.on("other"), 50_000, NEVER)))
        .containsExactly(RENEWED, NOT_OWNER);
    assertThat(remaining(a)).isEqualTo(50_000);
  }

  @Test
  void handover_isFoundByPollingTheQueue() {
    hold(a);
    enqueue(Request.of("b2", b.kind()), c, b.waitingSince(ago(100)));
    advance(1_000);
    assertThat(listener.retries).isZero();

    release(a);
    advance(1_000);

    assertThat(holders()).containsExactly("b");
    assertThat(listener.retries).isOne();
  }

  @Test
  void lossOfLockAndQueue_isFoundByPolling() {
    hold(a);
    enqueue(b);

    redis.command("DEL", lock, queue);
    advance(1_000);

    assertThat(listener.retries).isOne();
  }

  @Test
  void handover_isPublishedIfOnlyTimeIsMissing() {
    profile = new ServerProfile(KeyRule.DECLARED, false, true);
    redis.command("ACL", "SETUSER", "default", "+publish");
    hold(a);
    enqueue(b);

    release(a);

    assertThat(redis.takeMessages()).containsExactly(grantTo(b, counter()));
  }
}
