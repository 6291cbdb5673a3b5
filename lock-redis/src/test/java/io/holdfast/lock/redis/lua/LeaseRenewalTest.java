package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.LEASE;
import static io.holdfast.lock.spi.Renewal.Shortening.ALWAYS;
import static io.holdfast.lock.spi.Renewal.Shortening.NEVER;
import static io.holdfast.lock.spi.Renewal.Shortening.UNLESS_LATE;
import static io.holdfast.lock.spi.RenewalReply.GONE;
import static io.holdfast.lock.spi.RenewalReply.NOT_OWNER;
import static io.holdfast.lock.spi.RenewalReply.RENEWED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.Renewal.Shortening;
import io.holdfast.lock.spi.RenewalReply;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renewals of any kind of lock, alone and in each form of a batch. */
@ParameterizedClass
@EnumSource(ExclusiveKind.class)
class LeaseRenewalTest extends ScriptFixture {

  LeaseRenewalTest(ExclusiveKind kind) {
    super(kind.kind());
  }

  @ParameterizedTest
  @EnumSource
  void renew_byTheHolder_startsTheNewLeaseTime(Shortening shortening) {
    hold(a);
    advance(LEASE - 1);

    assertThat(renew(renewal(a, 50_000, shortening))).containsExactly(RENEWED);
    assertThat(remaining(a)).isEqualTo(50_000);
    assertThat(ttl(lock)).isEqualTo(50_000);
  }

  @ParameterizedTest
  @EnumSource
  void renew_withAnotherToken_leavesTheLease(Shortening shortening) {
    hold(a2);

    assertThat(renew(renewal(a, 50_000, shortening))).containsExactly(NOT_OWNER);
    assertThat(remaining(a2)).isEqualTo(LEASE);
    assertThat(ttl(lock)).isEqualTo(LEASE);
    assertThat(holders()).containsExactly("a2");
  }

  @ParameterizedTest
  @EnumSource
  void renew_afterTheLeaseHasExpired_doesNotReviveIt(Shortening shortening) {
    hold(a);
    advance(LEASE + 1);

    assertThat(renew(renewal(a, LEASE, shortening))).containsExactly(GONE);
    assertThat(storedKeys()).containsExactly(COUNTER);
  }

  @ParameterizedTest
  @EnumSource
  void renew_forLessThanIsLeft_shortensOnlyIfItMay(Shortening shortening) {
    hold(a);

    assertThat(renew(renewal(a, 5_000, shortening))).containsExactly(RENEWED);
    assertThat(remaining(a)).isEqualTo(shortening == NEVER ? LEASE : 5_000);
  }

  @Test
  void shortening_thatArrivesAtItsDeadline_isApplied() {
    hold(a);
    beforeEachScript = () -> redis.moveClock(1_000);

    assertThat(renew(renewal(a, 5_000, UNLESS_LATE))).containsExactly(RENEWED);
    assertThat(remaining(a)).isEqualTo(5_000);
  }

  @Test
  void shortening_thatArrivesAfterItsDeadline_isRefused() {
    hold(a);
    beforeEachScript = () -> redis.moveClock(1_001);

    assertThat(renew(renewal(a, 5_000, UNLESS_LATE))).containsExactly(RenewalReply.NOT_SHORTENED);
    assertThat(remaining(a)).isGreaterThan(20_000);
  }

  @Test
  void renew_forNoTime_onlyChecksTheOwner() {
    hold(a);

    assertThat(renew(renewal(a, 0, ALWAYS))).containsExactly(RENEWED);
    assertThat(renew(renewal(a2, 0, ALWAYS))).containsExactly(NOT_OWNER);
    assertThat(remaining(a)).isEqualTo(LEASE);
  }

  @ParameterizedTest
  @ValueSource(longs = {5_000, 50_000})
  void renew_onAReplica_confirmsNothing(long millis) {
    hold(a);
    redis.command("REPLICAOF", "other", "6379");

    assertThatThrownBy(() -> renew(renewal(a, millis, NEVER))).hasMessageContaining("READONLY");
  }

  @Test
  void renew_withFullMemory_renews() {
    hold(a);
    redis.fillMemory();

    assertThat(renew(renewal(a, 50_000, NEVER))).containsExactly(RENEWED);
    assertThat(remaining(a)).isEqualTo(50_000);
  }

  @Test
  void renew_ofALockThatCannotBeRead_reportsNeitherSuccessNorLoss() {
    hold(a);
    List.of("get", "mget", "zscore").forEach(redis::forbid);

    assertThat(renew(renewal(a, LEASE, NEVER))).containsExactly(RenewalReply.FAILED);
  }

  // ---- batches

  @ParameterizedTest
  @ValueSource(longs = {0, 5_000, 50_000})
  void batch_extendsEachLease_andShortensNone(long millis) {
    List<Request> leases = holdLocks(3);

    assertThat(renewAll(leases, millis, NEVER)).containsExactly(RENEWED, RENEWED, RENEWED);
    assertThat(leases).map(this::remaining).containsOnly(Math.max(LEASE, millis));
  }

  @Test
  void batch_thatMayShorten_shortensEachLease() {
    List<Request> leases = holdLocks(2);

    assertThat(renewAll(leases, 5_000, ALWAYS)).containsExactly(RENEWED, RENEWED);
    assertThat(leases).map(this::remaining).containsOnly(5_000L);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void batch_checksTheOwnerOfEachLock(int lost) {
    List<Request> leases = holdLocks(3);
    Request other = b.on(leases.get(lost).lockName());
    redis.command("DEL", keyOf(other));
    hold(other);

    List<RenewalReply> replies = renewAll(leases, 50_000, NEVER);

    for (int i = 0; i < leases.size(); i++) {
      assertThat(replies.get(i)).isEqualTo(i == lost ? NOT_OWNER : RENEWED);
      assertThat(remaining(i == lost ? other : leases.get(i)))
          .isEqualTo(i == lost ? LEASE : 50_000);
    }
  }

  @Test
  void batch_ofOnlyLostLocks_renewsNone() {
    hold(b);

    assertThat(renewAll(List.of(a, a2.on("free")), 50_000, NEVER)).containsExactly(NOT_OWNER, GONE);
  }

  @Test
  void batch_forNoTime_withALostLock_leavesTheOtherLeases() {
    List<Request> leases = holdLocks(3);
    redis.command("DEL", keyOf(leases.get(0)));

    assertThat(renewAll(leases, 0, ALWAYS)).containsExactly(GONE, RENEWED, RENEWED);
    assertThat(leases.subList(1, 3)).map(this::remaining).containsOnly(LEASE);
  }

  @Test
  void batch_withAKeyOfAnotherTypeAndAMissingKey_renewsTheRest() {
    List<Request> leases = holdLocks(3);
    redis.command("DEL", keyOf(leases.get(0)), keyOf(leases.get(2)));
    redis.command("RPUSH", keyOf(leases.get(0)), "data");

    assertThat(renewAll(leases, 50_000, NEVER)).containsExactly(NOT_OWNER, RENEWED, GONE);
    assertThat(leases).map(lease -> ttl(keyOf(lease))).containsExactly(-1L, 50_000L, -2L);
  }

  @Test
  void batch_withDifferentTimes_givesEachLeaseItsOwn() {
    List<Request> leases = holdLocks(5);

    List<RenewalReply> replies =
        renew(
            renewal(leases.get(0), 50_000, NEVER),
            renewal(leases.get(1), 5_000, NEVER),
            renewal(leases.get(2), 5_000, ALWAYS),
            renewal(leases.get(3), 0, ALWAYS),
            renewal(a.on(leases.get(4).lockName()), 70_000, NEVER));

    assertThat(replies).containsExactly(RENEWED, RENEWED, RENEWED, RENEWED, NOT_OWNER);
    assertThat(leases).map(this::remaining).containsExactly(50_000L, LEASE, 5_000L, LEASE, LEASE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mget", "pexpireat"})
  void batch_withoutAnOptionalCommand_renews(String command) {
    List<Request> leases = holdLocks(2);
    redis.forbid(command);

    assertThat(renewAll(leases, 50_000, NEVER)).containsExactly(RENEWED, RENEWED);
    assertThat(renewAll(leases, 5_000, NEVER)).containsExactly(RENEWED, RENEWED);
    assertThat(leases).map(this::remaining).containsOnly(50_000L);
  }

  private List<Request> holdLocks(int count) {
    List<Request> leases =
        IntStream.range(0, count)
            .mapToObj(i -> Request.of("a" + i, a.kind()).on("lock" + i))
            .toList();
    leases.forEach(this::hold);
    return leases;
  }

  private List<RenewalReply> renewAll(List<Request> leases, long millis, Shortening shortening) {
    return renew(
        leases.stream().map(lease -> renewal(lease, millis, shortening)).toArray(Renewal[]::new));
  }
}
