package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.testing.ManualClockServer;
import io.holdfast.lock.redis.testing.ManualClockServer.Message;
import io.holdfast.lock.spi.LeaseKey;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rules of the Lua scripts on one node, where no majority can hide a wrong vote. Times without
 * a unit are in milliseconds.
 */
class NodeCommandsTest {

  private static final String LOCK = "holdfast:{job}";
  private static final String WAITERS = LOCK + NodeCommands.WAITERS;
  private static final String COUNTER = "holdfast:fence";
  private static final long LEASE = 27_000; // Not the default, which a script must not assume.
  private static final long WAIT = 100_000;
  private static final int ALL_ATTEMPTS = Integer.MAX_VALUE;

  /** A fencing token that the server's clock has not reached. */
  private static final long HIGH_TOKEN = 8_000_000_000_000_000L;

  /** The greatest integer that Lua can tell from the next one. */
  private static final long MAX_TOKEN = (1L << 53) - 1;

  private static final long REFUSED = 0;
  private static final long DONE = 1;
  private static final long NOT_OWNER = 2;
  private static final long GONE = 3;

  private final ManualClockServer redis = new ManualClockServer();
  private final LeaseKey a = key("job", "a", WAIT);
  private final LeaseKey b = key("job", "b", WAIT);
  private final LeaseKey c = key("job", "c", WAIT);

  // ---- votes

  @ParameterizedTest
  @ValueSource(longs = {0, 1_700_000_000_000_000L, HIGH_TOKEN})
  void vote_forAFreeLock_storesTheLeaseAndTheToken(long least) {
    long token = Math.max(least, redis.clockMicros());

    assertThat(vote(a, 1, least)).containsExactly(DONE, token, redis.clockMicros());
    assertLock("a.1@me", LEASE);
    assertThat(counter()).isEqualTo(token);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, HIGH_TOKEN})
  void vote_forAHeldLock_reportsTheHolder_andLeavesItsLease(long least) {
    long token = vote(a, 1, 0).get(1);
    redis.moveClock(1_000);

    assertThat(vote(b, 2, least))
        .containsExactly(
            REFUSED, LEASE - 1_000, redis.clockMicros(), digest(), (long) 'm', (long) 'e');
    assertLock("a.1@me", LEASE - 1_000);
    assertThat(counter()).isEqualTo(token);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "ab.1@me", "ba.1@me", "b.10@me", "b.1@c.0@", "b.0@me"})
  void similarValue_isNeitherReplacedNorWithdrawn(String value) {
    redis.command("SET", LOCK, value);

    assertThat(vote(key("job", "a", 0), 1)).isEqualTo(REFUSED);
    assertThat(release(a)).isEqualTo(NOT_OWNER);
    assertLock(value, -1);
  }

  @ParameterizedTest
  @ValueSource(longs = {LEASE - 1, LEASE + 1})
  void vote_repeated_startsANewLeaseTimeUnlessMoreIsLeft(long left) {
    vote(a, 1);
    redis.command("PEXPIRE", LOCK, Long.toString(left));

    assertThat(vote(a, 1)).isEqualTo(DONE);
    assertLock("a.1@me", Math.max(LEASE, left));
  }

  @Test
  void vote_ofALaterAttempt_replacesTheEarlierOne() {
    vote(a, 9);

    assertThat(vote(a, 10, 0)).startsWith(DONE, HIGH_TOKEN + 1);
    assertLock("a.10@me", LEASE);
  }

  @Test
  void vote_ofAnEarlierAttempt_isRefused() {
    vote(a, 10);

    assertThat(vote(a, 9)).isEqualTo(REFUSED);
    assertLock("a.10@me", LEASE);
  }

  @Test
  void vote_withoutFencing_storesNoCounter() {
    NodeCommands unfenced = new NodeCommands("holdfast", "me", "inbox", false);

    assertThat(send(unfenced.vote(new Attempt(a, 1), 0))).startsWith(DONE, 0L);
    assertThat(storedKeys()).containsExactly(LOCK);
    assertLock("a.1@me", LEASE);
  }

  @Test
  void voteAndHealthCheck_withFullMemory_fail() {
    NodeCommands unfenced = new NodeCommands("holdfast", "me", "inbox", false);
    redis.fillMemory();

    assertThatThrownBy(() -> vote(a, 1)).hasMessageContaining("OOM");
    assertThatThrownBy(() -> send(unfenced.vote(new Attempt(a, 1), 0))).hasMessageContaining("OOM");
    assertThatThrownBy(() -> send(unfenced.health(Duration.ZERO))).hasMessageContaining("OOM");
  }

  // ---- fencing tokens

  @ParameterizedTest
  @ValueSource(longs = {9, HIGH_TOKEN - 1, HIGH_TOKEN, HIGH_TOKEN + 1})
  void token_isGreaterThanTheCounter(long last) {
    setCounter(last);

    assertThat(vote(a, 1, HIGH_TOKEN).get(1))
        .isEqualTo(Math.max(last + 1, HIGH_TOKEN))
        .isEqualTo(counter());
    assertLock("a.1@me", LEASE);
  }

  @ParameterizedTest
  @ValueSource(longs = {MAX_TOKEN, 10_000_000_000_000_000L})
  void vote_withAnExhaustedCounter_failsAndChangesNothing(long last) {
    setCounter(last);

    assertThatThrownBy(() -> vote(a, 1)).hasMessageContaining("beyond 2^53");
    assertThat(storedKeys()).containsExactly(COUNTER);
    assertThat(counter()).isEqualTo(last);
  }

  @Test
  void vote_forATokenThatIsTooHigh_failsAndChangesNothing() {
    assertThatThrownBy(() -> vote(a, 1, MAX_TOKEN + 1)).hasMessageContaining("beyond 2^53");
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void vote_withACounterOfAnotherType_failsAndLeavesNoLock() {
    redis.command("RPUSH", COUNTER, "data");

    assertThatThrownBy(() -> vote(a, 1)).hasMessageContaining("WRONGTYPE");
    assertThat(storedKeys()).containsExactly(COUNTER);
  }

  @ParameterizedTest
  @ValueSource(longs = {9, HIGH_TOKEN - 1, HIGH_TOKEN + 1})
  void raise_bringsTheCounterToAtLeastTheToken(long last) {
    vote(a, 1);
    setCounter(last);

    assertThat(raise()).isEqualTo(DONE);
    assertThat(counter()).isEqualTo(Math.max(last, HIGH_TOKEN));
  }

  @Test
  void raise_restoresALostCounter() {
    vote(a, 1);
    redis.command("DEL", COUNTER);

    assertThat(raise()).isEqualTo(DONE);
    assertThat(counter()).isEqualTo(HIGH_TOKEN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"b.1@me", "a.2@me"})
  void raise_underAnotherVote_isRefused(String value) {
    redis.command("SET", LOCK, value);

    assertThat(raise()).isEqualTo(REFUSED);
    assertThat(storedKeys()).containsExactly(LOCK);
  }

  @Test
  void raise_afterTheVoteHasExpired_isRefused() {
    vote(a, 1);
    redis.moveClock(LEASE + 1);

    assertThat(raise()).isEqualTo(REFUSED);
  }

  @Test
  void raise_thatCannotBeStored_fails() {
    vote(a, 1, 0);
    redis.fillMemory();

    assertThatThrownBy(() -> raise()).hasMessageContaining("OOM");
  }

  // ---- withdrawals

  @ParameterizedTest
  @ValueSource(ints = {9, 10, ALL_ATTEMPTS})
  void withdrawal_ofThisOrALaterAttempt_freesTheLock(int attempt) {
    vote(a, 9);

    assertThat(withdraw(a, attempt, false)).isEqualTo(DONE);
    assertThat(storedKeys()).containsExactly(COUNTER);
  }

  @Test
  void withdrawal_ofAnEarlierAttempt_leavesTheLock() {
    vote(a, 10);

    assertThat(withdraw(a, 9, false)).isEqualTo(NOT_OWNER);
    assertLock("a.10@me", LEASE);
  }

  @Test
  void withdrawal_ofSeveralLocks_checksEachOwner() {
    List<LeaseKey> keys =
        List.of(
            key("first", "c", 0), a, key("free", "d", 0), key("list", "e", 0), key("last", "f", 0));
    vote(keys.get(0), 1);
    vote(b, 1);
    redis.command("RPUSH", "holdfast:{list}", "data");
    vote(keys.get(4), 1);

    assertThat(send(commands(a).withdrawal(keys, ALL_ATTEMPTS, Duration.ZERO)))
        .containsExactly(DONE, NOT_OWNER, GONE, NOT_OWNER, DONE);
    assertThat(storedKeys()).containsOnly(LOCK, "holdfast:{list}", COUNTER);
  }

  @Test
  void withdrawal_ofSeveralLocks_servesTheWaitersOfEach() {
    holdWithWaiters(b);

    send(commands(a).withdrawal(List.of(key("other", "c", 0), a), ALL_ATTEMPTS, Duration.ZERO));

    assertLock("b.0@", 100);
  }

  @Test
  void withdrawal_ofALockThatCannotBeRead_fails() {
    vote(a, 1);
    redis.forbid("get");

    assertThatThrownBy(() -> release(a)).isInstanceOf(BackendException.class);
  }

  @Test
  void withdrawal_beforeAnotherAttempt_keepsThePosition_andNotifiesNobody() {
    holdWithWaiters(b, c);
    redis.command("DEL", LOCK);
    vote(b, 2);

    assertThat(withdraw(b, 2, true)).isEqualTo(DONE);
    assertThat(storedKeys()).doesNotContain(LOCK);
    assertThat(waiters()).containsExactly("b", "c");
    assertThat(redis.takeMessages()).isEmpty();
  }

  // ---- waiters

  @Test
  void waiters_keepTheOrderOfTheirFirstRequests() {
    holdWithWaiters(c, b, key("job", "d", 0), c);

    assertThat(waiters()).containsExactly("c", "b");
  }

  @Test
  void waiters_expireWithTheLongestWait() {
    holdWithWaiters(key("job", "b", 50_000), c, key("job", "d", 5_000));

    assertThat(redis.number("PTTL", WAITERS)).isEqualTo(WAIT - 2);
  }

  @Test
  void release_reservesTheLockForTheFirstWaiter() {
    holdWithWaiters(c, b);

    assertThat(release(a)).isEqualTo(DONE);
    assertLock("c.0@", 100);
    assertThat(waiters()).containsExactly("b");
    assertThat(redis.takeMessages()).containsExactly(new Message("inbox:c", "c"));
  }

  @Test
  void release_afterTheLeaseHasExpired_stillServesTheFirstWaiter() {
    holdWithWaiters(b);
    redis.moveClock(LEASE);

    assertThat(release(a)).isEqualTo(GONE);
    assertLock("b.0@", 100);
  }

  @Test
  void release_skipsAWaiterWhoseWaitTimeHasEnded() {
    holdWithWaiters(key("job", "b", 5_000), key("job", "c", 5_000));
    redis.moveClock(5_000 - 2);

    release(a);

    assertThat(redis.takeMessages()).containsExactly(new Message("inbox:c", "c"));
  }

  @Test
  void release_withOnlyDisconnectedWaiters_freesTheLock() {
    holdWithWaiters(b, c);
    redis.unsubscribe("inbox:b");
    redis.unsubscribe("inbox:c");

    assertThat(release(a)).isEqualTo(DONE);
    assertThat(storedKeys()).containsExactly(COUNTER);
  }

  @Test
  void release_byAWaiter_removesOnlyThatWaiter() {
    holdWithWaiters(b, c);

    assertThat(release(b)).isEqualTo(NOT_OWNER);
    assertLock("a.1@me", LEASE - 2);
    assertThat(waiters()).containsExactly("c");
  }

  @Test
  void release_byAFormerWaiter_doesNotReserveTheLockForItself() {
    holdWithWaiters(b);
    redis.moveClock(LEASE);
    vote(b, 2);

    release(b);

    assertThat(storedKeys()).containsExactly(COUNTER);
  }

  @Test
  void reservation_excludesOtherWaiters() {
    holdWithWaiters(b);
    release(a);

    assertThat(vote(c, 1)).isEqualTo(REFUSED);
    assertThat(vote(b, 2)).isEqualTo(DONE);
    assertLock("b.2@me", LEASE);
  }

  @Test
  void reservation_yieldsToARequestThatDoesNotWait() {
    holdWithWaiters(b);
    release(a);

    assertThat(vote(key("job", "c", 0), 1)).isEqualTo(DONE);
    assertLock("c.1@me", LEASE);
  }

  @Test
  void reservation_ofAWaiterThatGivesUp_goesToTheNext() {
    holdWithWaiters(b, c);
    release(a);

    release(b);

    assertLock("c.0@", 100);
  }

  // ---- operators

  @Test
  void inspect_reportsTheCounterAndTheHolder() {
    vote(a, 1);

    assertThat(inspect())
        .containsExactly(HIGH_TOKEN, LEASE, digest(), redis.clockMicros(), (long) 'm', (long) 'e');
  }

  @Test
  void inspect_ofAFreeOrReservedLock_reportsOnlyTheCounter() {
    assertThat(inspect()).containsExactly(0L);

    holdWithWaiters(b);
    release(a);

    assertThat(inspect()).containsExactly(HIGH_TOKEN);
  }

  @Test
  void inspect_ofAKeyOfAnotherType_reportsAHolder() {
    redis.command("RPUSH", LOCK, "data");

    assertThat(inspect()).startsWith(0L, -1L);
  }

  @Test
  void forceRelease_notifiesTheHolderAndTheFirstWaiter() {
    holdWithWaiters(c, b);

    assertThat(forceRelease(digest(), HIGH_TOKEN)).containsExactly(DONE, 1L);
    assertThat(redis.takeMessages())
        .containsExactly(new Message("all", "taken away a job"), new Message("inbox:c", "c"));
  }

  @ParameterizedTest
  @ValueSource(longs = {7, HIGH_TOKEN + 7})
  void forceRelease_withFullMemory_freesTheLock_andUsesUpAToken(long token) {
    vote(a, 1);
    redis.fillMemory();

    assertThat(forceRelease(digest(), token)).containsExactly(DONE, 0L);
    assertThat(storedKeys()).containsExactly(COUNTER);
    assertThat(counter()).isEqualTo(Math.max(HIGH_TOKEN + 1, token));
  }

  @Test
  void forceRelease_afterTheHolderHasChanged_onlyUsesUpTheToken() {
    vote(a, 1);
    long digest = digest();
    release(a);
    vote(b, 1);

    assertThat(forceRelease(digest, HIGH_TOKEN + 7)).containsExactly(REFUSED);
    assertLock("b.1@me", LEASE);
    assertThat(counter()).isEqualTo(HIGH_TOKEN + 7);
  }

  @Test
  void forceRelease_ofAFreeLock_onlyUsesUpTheToken() {
    assertThat(forceRelease(0, HIGH_TOKEN)).containsExactly(REFUSED);
    assertThat(counter()).isEqualTo(HIGH_TOKEN);
  }

  @Test
  void forceRelease_doesNotPublishTheValueOfAnotherProgram() {
    redis.command("SET", LOCK, "secret");

    assertThat(forceRelease(digest(), HIGH_TOKEN)).startsWith(DONE);
    assertThat(redis.takeMessages()).isEmpty();
  }

  // ---- requests

  private static LeaseKey key(String lockName, String token, long waitMillis) {
    return new LeaseKey(lockName, token, Duration.ofMillis(LEASE), Duration.ofMillis(waitMillis));
  }

  private static NodeCommands commands(LeaseKey key) {
    return new NodeCommands("holdfast", "me", "inbox:" + key.token(), true);
  }

  /** Gives the lock to "a", and lets a millisecond pass after the request of each waiter. */
  private void holdWithWaiters(LeaseKey... waiters) {
    vote(a, 1);
    for (LeaseKey waiter : waiters) {
      redis.subscribe(commands(waiter).inbox());
      assertThat(vote(waiter, 1)).isEqualTo(REFUSED);
      redis.moveClock(1);
    }
  }

  private long vote(LeaseKey key, int attempt) {
    return vote(key, attempt, HIGH_TOKEN).get(0);
  }

  private List<Long> vote(LeaseKey key, int attempt, long leastToken) {
    return send(commands(key).vote(new Attempt(key, attempt), leastToken));
  }

  private long raise() {
    return send(commands(a).raise(new Attempt(a, 1), HIGH_TOKEN)).get(0);
  }

  private long release(LeaseKey key) {
    return withdraw(key, ALL_ATTEMPTS, false);
  }

  private long withdraw(LeaseKey key, int attempt, boolean goesOn) {
    return send(commands(key).withdrawal(key, attempt, goesOn)).get(0);
  }

  private List<Long> inspect() {
    return send(commands(a).inspect("job"));
  }

  private long digest() {
    return inspect().get(2);
  }

  private List<Long> forceRelease(long digest, long token) {
    redis.subscribe("all");
    return send(commands(a).forceRelease("job", "all", digest, token));
  }

  /** Sends the call to a node that supports nothing but scripts. */
  private List<Long> send(ScriptCall call) {
    InvocationHandler run =
        (node, method, args) -> {
          List<String> reply =
              redis.run((RedisScript) args[0], (String[]) args[2], (String[]) args[3]);
          return CompletableFuture.completedStage(reply.stream().map(Long::valueOf).toList());
        };
    Object node =
        Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {RedisNode.class}, run);
    return call.sendTo((RedisNode) node).toCompletableFuture().join();
  }

  // ---- what is stored

  private void assertLock(String value, long ttlMillis) {
    assertThat(redis.command("GET", LOCK)).containsExactly(value);
    assertThat(redis.number("PTTL", LOCK)).isEqualTo(ttlMillis);
  }

  private List<String> waiters() {
    return redis.command("ZRANGE", WAITERS, "0", "-1").stream()
        .map(member -> member.substring(member.lastIndexOf(' ') + 1))
        .toList();
  }

  private List<String> storedKeys() {
    return redis.command("KEYS", "*");
  }

  private long counter() {
    assertThat(redis.number("PTTL", COUNTER)).as("expiry of the fencing counter").isEqualTo(-1);
    return redis.number("GET", COUNTER);
  }

  private void setCounter(long token) {
    redis.command("SET", COUNTER, Long.toString(token));
  }
}
