package io.holdfast.lock.redis.lua;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.testing.ManualClockServer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guarded write is rejected after a write with a higher token. */
class GuardedWriteTest {

  private final ManualClockServer redis = new ManualClockServer();

  @ParameterizedTest
  @ValueSource(strings = {"9", "10"})
  void write_withTheSameOrAHigherToken_isStored(String token) {
    write("9", "old", 5_000);

    assertThat(write(token, "new", 0)).containsExactly("1", token);
    assertThat(redis.command("MGET", "data", "fence")).containsExactly("new", token);
    assertThat(redis.number("PTTL", "data")).isEqualTo(-1);
  }

  @Test
  void write_withALowerToken_changesNothing() {
    write("10", "new", 0);

    assertThat(write("9", "stale", 0)).containsExactly("0", "10");
    assertThat(redis.command("MGET", "data", "fence")).containsExactly("new", "10");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "-1"})
  void write_withoutAValidToken_isRejected(String token) {
    assertThat(write(token, "new", 0)).containsExactly("0", "0");
    assertThat(redis.number("DBSIZE")).isZero();
  }

  @Test
  void expiry_appliesToTheValueButNotToTheToken() {
    write("1", "new", 5_000);

    assertThat(redis.command("GET", "data")).containsExactly("new");
    assertThat(redis.number("PTTL", "data")).isEqualTo(5_000);
    assertThat(redis.number("PTTL", "fence")).isEqualTo(-1);
  }

  private List<String> write(String token, String value, long ttlMillis) {
    String[] keys = {"data", "fence"};
    return redis.run(RedisScript.guardedWrite(), keys, token, value, Long.toString(ttlMillis));
  }
}
