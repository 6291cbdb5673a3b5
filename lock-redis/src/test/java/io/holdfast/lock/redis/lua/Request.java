package io.holdfast.lock.redis.lua;

import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.Turn;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * An acquisition with a short name, whose first letter is its client: "a" and "a2" belong to the
 * same client. By default it is fair, waits for {@link #WAIT} and requests {@link #LEASE}.
 */
record Request(
    String name, String lockName, LockKind kind, long leaseMillis, long waitMillis, Turn turn) {

  static final String NAME = "job";
  static final long LEASE = 27_000; // Not the default, which a script must not assume.
  static final long WAIT = 100_000;

  private static final int TOKEN_LENGTH = 22;

  static Request of(String name, LockKind kind) {
    return new Request(name, NAME, kind, LEASE, WAIT, Turn.DEFAULT);
  }

  /** Returns the name of the request in a stored value or member. */
  static String nameIn(String stored) {
    return stored.substring(stored.lastIndexOf(' ') + 1, stored.indexOf('@')).replace("_", "");
  }

  Request on(String otherLock) {
    return new Request(name, otherLock, kind, leaseMillis, waitMillis, turn);
  }

  Request withLease(long millis) {
    return new Request(name, lockName, kind, millis, waitMillis, turn);
  }

  Request withWait(long millis) {
    return new Request(name, lockName, kind, leaseMillis, millis, turn);
  }

  Request waitingSince(long nanoTime) {
    return with(new Turn(OptionalLong.of(nanoTime), turn.fair(), turn.reservedTokens()));
  }

  Request unfair() {
    return with(new Turn(turn.since(), false, turn.reservedTokens()));
  }

  Request reserving(int tokens) {
    return with(new Turn(turn.since(), turn.fair(), tokens));
  }

  Request retaining() {
    return retainedUpTo(0);
  }

  /** Returns a retained grant whose client has given out fencing tokens up to this one. */
  Request retainedUpTo(long lastToken) {
    return with(new Turn(turn.since(), turn.fair(), turn.reservedTokens(), true, lastToken));
  }

  private Request with(Turn other) {
    return new Request(name, lockName, kind, leaseMillis, waitMillis, other);
  }

  String owner() {
    return name.substring(0, 1);
  }

  String inbox() {
    return "inbox:" + owner();
  }

  /** Returns a token that differs from the others only at its end. */
  String token() {
    return "_".repeat(TOKEN_LENGTH - name.length()) + name;
  }

  String value() {
    return token() + '@' + owner();
  }

  LeaseKey key() {
    return new LeaseKey(
        lockName,
        kind,
        token(),
        Duration.ofMillis(leaseMillis),
        Duration.ofMillis(waitMillis),
        turn);
  }
}
