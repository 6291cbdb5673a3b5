package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static io.holdfast.lock.redis.lua.Request.NAME;
import static io.holdfast.lock.spi.Renewal.Shortening.ALWAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LockKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Readers beside a writer, and the exchange of a write lock for a read lock. */
class ReadersAndWriterTest extends ScriptFixture {

  private final Request writer = Request.of("aw", LockKind.WRITE);
  private final Request otherWriter = Request.of("cw", LockKind.WRITE);

  ReadersAndWriterTest() {
    super(LockKind.READ);
  }

  @Test
  void writer_waitsForTheLastReader() {
    hold(b);
    hold(c);
    enqueue(writer);

    release(b);
    assertThat(holders()).containsExactly("c");
    release(c);
    assertThat(holders()).containsExactly("aw");
  }

  @Test
  void writer_waitsForALongReader_afterAShortOneHasExpired() {
    hold(b);
    hold(c.withLease(5_000));
    advance(6_000);

    refused(acquire(writer));
  }

  @Test
  void isLocked_tellsReadersFromAWriter() {
    hold(a);

    assertThat(result(client(b).isLocked(LockKind.READ, NAME))).isTrue();
    assertThat(result(client(b).isLocked(LockKind.WRITE, NAME))).isFalse();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, HIGH_TOKEN})
  void downgrade_replacesTheWriter_withANewLeaseAndToken(long last) {
    hold(writer.withLease(50_000));
    setCounter(last);

    assertThat(granted(downgrade()).fencingToken())
        .isEqualTo(Math.max(last + 1, redis.clockMicros()))
        .isEqualTo(counter());
    assertThat(holders()).containsExactly("a");
    assertThat(remaining(a)).isEqualTo(LEASE);
  }

  @Test
  void downgrade_servesTheReadersBeforeTheNextWriter() {
    hold(writer);
    enqueue(b, otherWriter, d);

    downgrade();

    assertThat(holders()).containsOnly("a", "b");
    assertThat(redis.takeMessages()).containsExactly(grantTo(b, counter()));
  }

  @Test
  void downgrade_givesTheNextTokenToTheFirstLiveReader() {
    hold(writer);
    enqueue(b, c);
    redis.unsubscribe(b.inbox());
    setCounter(HIGH_TOKEN);

    downgrade();

    assertThat(redis.takeMessages()).containsExactly(grantTo(c, HIGH_TOKEN + 2));
  }

  @Test
  void downgrade_letsNoWriterIn() {
    hold(writer);
    enqueue(otherWriter);

    downgrade();

    assertThat(holders()).containsExactly("a");
  }

  @Test
  void downgrade_whileAnotherWriterHoldsTheLock_isRefused() {
    hold(otherWriter);

    refused(downgrade());
    assertThat(holders()).containsExactly("cw");
  }

  @Test
  void downgrade_ofAnExpiredLease_isRefused() {
    hold(writer);
    renew(renewal(writer, 5_000, ALWAYS));
    advance(5_000);

    refused(downgrade());
    assertThat(holders()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {5_000, 50_000})
  void downgrade_repeated_startsANewLeaseTimeUnlessMoreIsLeft(long left) {
    hold(writer);
    downgrade();
    renew(renewal(a, left, ALWAYS));

    granted(downgrade());

    assertThat(remaining(a)).isEqualTo(Math.max(LEASE, left));
  }

  @Test
  void downgrade_repeated_countsEachReaderOnce() {
    hold(writer);
    downgrade();
    hold(b);

    downgrade();

    assertThat(redis.number("ZSCORE", lock, "#")).isEqualTo(2);
  }

  @Test
  void downgrade_thatFails_keepsTheWriteLock() {
    hold(writer);
    setCounter(MAX_TOKEN);

    assertThatThrownBy(() -> downgrade()).hasMessageContaining("beyond 2^53");
    assertThat(holders()).containsExactly("aw");
  }

  private AcquireReply downgrade() {
    return result(synchronizers(a).exchange(writer.key(), a.key()));
  }
}
