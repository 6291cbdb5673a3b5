package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.redis.internal.script.ServerProfile.KeyRule;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The token of each grant is greater than the counter, and not less than the clock. */
@ParameterizedClass
@EnumSource(ExclusiveKind.class)
class FencingCounterTest extends ScriptFixture {

  FencingCounterTest(ExclusiveKind kind) {
    super(kind.kind());
  }

  @Test
  void token_withoutACounter_isTheClock() {
    assertThat(hold(a)).isEqualTo(redis.clockMicros()).isEqualTo(counter());
  }

  @ParameterizedTest
  @ValueSource(strings = {"1700000000000000", "9", "not a number"})
  void token_withTheCounterBehindTheClock_isTheClock(String counter) {
    redis.command("SET", COUNTER, counter);

    assertThat(hold(a)).isEqualTo(redis.clockMicros()).isEqualTo(counter());
    assertThat(remaining(a)).isEqualTo(LEASE);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 99})
  void token_earlyInASecond_isTheClock(long millis) {
    advance(1_000 - redis.clockMicros() / 1_000 % 1_000 + millis);

    assertThat(hold(a)).isEqualTo(redis.clockMicros()).isEqualTo(counter());
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 3_600_000_000L})
  void token_withTheCounterNotBehindTheClock_isTheNextNumber(long aheadMicros) {
    long last = redis.clockMicros() + aheadMicros;
    setCounter(last);

    assertThat(hold(a)).isEqualTo(last + 1).isEqualTo(counter());
    assertThat(remaining(a)).isEqualTo(LEASE);
  }

  @Test
  void token_canBeTheGreatestExactInteger() {
    setCounter(MAX_TOKEN - 1);

    assertThat(hold(a)).isEqualTo(MAX_TOKEN).isEqualTo(counter());
  }

  @ParameterizedTest
  @ValueSource(longs = {MAX_TOKEN, 10_000_000_000_000_000L})
  void acquire_withAnExhaustedCounter_failsAndChangesNothing(long last) {
    setCounter(last);

    assertThatThrownBy(() -> acquire(a)).hasMessageContaining("beyond 2^53");
    assertThat(storedKeys()).containsExactly(COUNTER);
    assertThat(counter()).isEqualTo(last);
  }

  @Test
  void acquire_withACounterOfAnotherType_failsAndLeavesNoLock() {
    redis.command("RPUSH", COUNTER, "data");

    assertThatThrownBy(() -> acquire(a)).hasMessageContaining("WRONGTYPE");
    assertThat(storedKeys()).containsExactly(COUNTER);
  }

  @Test
  void refusal_leavesTheCounter() {
    hold(a);
    setCounter(HIGH_TOKEN);

    enqueue(b.withWait(0), c, d);

    assertThat(counter()).isEqualTo(HIGH_TOKEN);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, HIGH_TOKEN})
  void token_ofAHandover_followsCounterAndClock(long last) {
    hold(a);
    enqueue(b);
    setCounter(last);

    release(a);

    assertThat(counter()).isEqualTo(tokenAfter(last));
    assertThat(redis.takeMessages()).containsExactly(grantTo(b, counter()));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, HIGH_TOKEN})
  void token_ofAWaiterAfterAnExpiry_followsCounterAndClock(long last) {
    hold(a);
    enqueue(b);
    advance(LEASE);
    setCounter(last);

    assertThat(granted(poll(b)).fencingToken()).isEqualTo(tokenAfter(last)).isEqualTo(counter());
  }

  @ParameterizedTest
  @ValueSource(longs = {0, HIGH_TOKEN})
  void token_ofAReservedLock_followsCounterAndClock(long last) {
    hold(a);
    enqueue(b);
    advance(LEASE);
    setCounter(last);
    refused(acquire(c));

    assertThat(hold(b)).isGreaterThanOrEqualTo(tokenAfter(last)).isEqualTo(counter());
  }

  @Test
  void token_ofARepeatedRequest_doesNotFallWithALostCounter() {
    long first = hold(a);
    advance(1);
    redis.command("DEL", COUNTER);

    assertThat(hold(a)).isGreaterThanOrEqualTo(first);
  }

  @Test
  void raise_bringsTheCounterToTheToken() {
    hold(a);

    assertThat(result(client(a).raiseFencingTokens(a.key(), HIGH_TOKEN))).isTrue();
    assertThat(counter()).isEqualTo(HIGH_TOKEN);
  }

  @Test
  void raise_neverLowersTheCounter() {
    setCounter(HIGH_TOKEN);
    long token = hold(a);

    result(client(a).raiseFencingTokens(a.key(), 7));

    assertThat(counter()).isGreaterThanOrEqualTo(token);
  }

  @Test
  void raise_behindAShardingProxy_changesTheCounterAndNotTheLock() {
    profile = new ServerProfile(KeyRule.FIRST_KEY, true, true);
    hold(a);

    result(client(a).raiseFencingTokens(a.key(), HIGH_TOKEN));

    assertThat(counter()).isEqualTo(HIGH_TOKEN);
    assertThat(remaining(a)).isEqualTo(LEASE);
  }

  private long tokenAfter(long last) {
    return Math.max(last + 1, redis.clockMicros());
  }
}
