package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static io.holdfast.lock.redis.lua.Request.NAME;
import static io.holdfast.lock.spi.Renewal.Shortening.NEVER;
import static io.holdfast.lock.spi.RenewalReply.GONE;
import static io.holdfast.lock.spi.RenewalReply.NOT_OWNER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.ReleaseReply;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches of releases, and mutexes whose keys other programs have written. */
class MutexTest extends ScriptFixture {

  MutexTest() {
    super(LockKind.MUTEX);
  }

  @Test
  void releaseAll_checksTheOwnerOfEachLock() {
    hold(a.on("first"));
    hold(a2);
    hold(a2.on("last"));
    redis.command("RPUSH", keyOf(a.on("list")), "data");

    assertThat(releaseAll(a.on("first"), a, a.on("free"), a.on("list"), a2.on("last")))
        .containsExactly(
            ReleaseReply.RELEASED,
            ReleaseReply.NOT_OWNER,
            ReleaseReply.GONE,
            ReleaseReply.NOT_OWNER,
            ReleaseReply.RELEASED);
    assertThat(storedKeys()).containsOnly(lock, keyOf(a.on("list")), COUNTER);
    assertThat(remaining(a2)).isEqualTo(LEASE);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, HIGH_TOKEN})
  void releaseAll_handsOverToTheFirstLiveWaiter(long last) {
    hold(a);
    enqueue(b, c.reserving(5), d);
    redis.unsubscribe(b.inbox());
    setCounter(last);

    releaseAll(a.on("free"), a);

    assertThat(remaining(c)).isEqualTo(LEASE);
    assertThat(counter()).isEqualTo(Math.max(last + 1, redis.clockMicros()) + 5);
    assertThat(redis.takeMessages()).containsExactly(grantTo(c, counter() - 5));
  }

  @Test
  void releaseAll_removesAWaiter() {
    hold(b);
    enqueue(a, c);

    releaseAll(a.on("free"), a);

    assertThat(holders()).containsExactly("b");
    assertThat(waiters()).containsExactly("c");
  }

  @Test
  void release_ofALockThatCannotBeRead_fails() {
    hold(a);
    redis.forbid("get");

    assertThatThrownBy(() -> release(a)).hasCauseInstanceOf(BackendException.class);
    assertThatThrownBy(() -> releaseAll(a, a.on("free"))).hasMessageContaining("could not be read");
    assertThat(ttl(lock)).isEqualTo(LEASE);
  }

  @Test
  void release_ofAKeyOfAnotherType_leavesTheKey() {
    redis.command("RPUSH", lock, "data");

    assertThat(release(a.withWait(0))).isEqualTo(ReleaseReply.NOT_OWNER);
    assertThat(storedKeys()).containsExactly(lock);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "foreign", "x%s", "%sx"})
  void valueOfAnotherProgram_isNeitherAcquiredNorRenewedNorReleased(String pattern) {
    String value = pattern.replace("%s", a.value());
    redis.command("SET", lock, value);

    refused(acquire(a));
    assertThat(renew(renewal(a, LEASE, NEVER))).containsExactly(NOT_OWNER);
    assertThat(release(a)).isEqualTo(ReleaseReply.NOT_OWNER);
    assertThat(release(a.withWait(0))).isEqualTo(ReleaseReply.NOT_OWNER);
    assertThat(redis.command("GET", lock)).containsExactly(value);
    assertThat(ttl(lock)).isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"secret", "secret@", "secret@host"})
  void forceRelease_doesNotPublishTheValueOfAnotherProgram(String value) {
    redis.subscribe("holdfast:operator");
    redis.command("SET", lock, value);

    assertThat(forceRelease(null).owner()).isNotEmpty().doesNotContain("secret");
    assertThat(storedKeys()).containsExactly(COUNTER);
    assertThat(redis.takeMessages()).isEmpty();
  }

  @Test
  void forceRelease_ofAHolderThatIsStillQueued_doesNotHandTheLockBack() {
    hold(b);
    enqueue(a);
    redis.command("SET", lock, a.value());

    forceRelease(null);

    assertThat(holders()).isEmpty();
  }

  @Test
  void renew_ofALockThatAQuorumHasOnlyReserved_findsNoOtherHolder() {
    redis.command("SET", lock, b.token() + ".0@");

    assertThat(renew(renewal(a, LEASE, NEVER))).containsExactly(GONE);
  }

  @Test
  void lock_thatIsLostBetweenRenewalAndTracking_isReported() {
    hold(a2.on("other"));
    hold(a);
    beforeTracking = () -> redis.command("DEL", lock);

    renew(renewal(a2.on("other"), LEASE, NEVER), renewal(a, LEASE, NEVER));

    assertThat(listener.changedLocks).containsExactly(NAME);
    assertThat(storedKeys()).containsOnly(keyOf(a2.on("other")), COUNTER);
  }

  private List<ReleaseReply> releaseAll(Request... requests) {
    return client(a).releaseAll(Stream.of(requests).map(Request::key).toList()).stream()
        .map(ScriptFixture::result)
        .toList();
  }
}
