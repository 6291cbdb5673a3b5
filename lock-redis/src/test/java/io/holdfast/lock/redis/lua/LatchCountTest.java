package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.testing.ManualClockServer.Message;
import io.holdfast.lock.spi.LatchKey;
import io.holdfast.lock.spi.LatchReply;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A latch opens when enough different parties have counted it down. */
class LatchCountTest extends ScriptFixture {

  private static final LatchKey LATCH = new LatchKey(NAME, 2, Duration.ofMinutes(1));
  private static final String KEY = "holdfast:{job}:latch";

  LatchCountTest() {
    super(LockKind.MUTEX);
  }

  @Test
  void countDown_countsEachPartyOnce_andStopsAtZero() {
    assertThat(Stream.of("x", "x", "count", "z").map(party -> countDown(party).missing()))
        .containsExactly(1, 1, 0, 0);
  }

  @Test
  void countDown_withAnotherCount_isNotCounted() {
    countDown("x");
    LatchKey other = new LatchKey(NAME, 1, LATCH.keptFor());

    assertThat(result(synchronizers(b).countDown(other, "y"))).isEqualTo(new LatchReply(1, 2));
  }

  @Test
  void read_storesNothing() {
    assertThat(watch(0)).isEqualTo(new LatchReply(2, 2));
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void latch_expiresAfterTheLastCountDown() {
    countDown("x");
    advance(1_000);
    countDown("y");
    advance(1_000);

    watch(0);

    assertThat(ttl(KEY)).isEqualTo(59_000);
  }

  @Test
  void watcher_isNotifiedOnlyWhenTheLatchOpens() {
    watch(5_000);
    advance(4_999);

    countDown("x");
    assertThat(redis.takeMessages()).isEmpty();
    countDown("y");
    assertThat(redis.takeMessages())
        .containsExactly(new Message(b.inbox(), "news " + KEY + ":watchers"));
  }

  @Test
  void openLatch_keepsNoWatchers() {
    watch(5_000);
    countDown("x");
    countDown("y");

    assertThat(watch(5_000).missing()).isZero();
    assertThat(storedKeys()).containsExactly(KEY);
  }

  private LatchReply countDown(String party) {
    return result(synchronizers(a).countDown(LATCH, party));
  }

  private LatchReply watch(long millis) {
    return result(synchronizers(b).latch(LATCH, Duration.ofMillis(millis)));
  }
}
