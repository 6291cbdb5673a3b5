package io.holdfast.lock;

import io.holdfast.lock.internal.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Selects the locks for {@link LockAdmin#list(LockQuery)}. The limit applies to the selected locks.
 *
 * @param prefix the beginning of the lock names; empty for all locks
 * @param text words, separated by spaces, each of which must occur in the name of the lock or in
 *     the owner name of a holder or waiter, ignoring case; empty for all locks
 * @param onlyContended whether to omit the locks for which no client waits
 * @param limit the maximum number of locks, 1 to 10 000
 * @param scanTimeout the longest time to search the keys of the server, up to an hour. With zero,
 *     the list has only the locks that clients report
 */
public record LockQuery(
    String prefix, String text, boolean onlyContended, int limit, Duration scanTimeout) {

  private static final int MAX_LIMIT = 10_000;

  /** No lock has a longer name. */
  private static final int MAX_LENGTH = 512;

  /** Enough for five million keys on a server that is a few milliseconds away. */
  private static final Duration DEFAULT_SCAN_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration MAX_SCAN_TIMEOUT = Duration.ofHours(1);

  /** Checks the limits. The prefix is sent to every client. */
  public LockQuery {
    requireShort("prefix", prefix);
    requireShort("text", text);
    if (prefix.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "prefix must be text without control characters, as lock names are");
    }
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException("limit must be 1..%s, was %s".formatted(MAX_LIMIT, limit));
    }
    Durations.requireWithin("scanTimeout", scanTimeout, Duration.ZERO, MAX_SCAN_TIMEOUT);
  }

  private static void requireShort(String parameter, String value) {
    if (Objects.requireNonNull(value, parameter + " must not be null").length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "%s must be 0..%s characters, was %s".formatted(parameter, MAX_LENGTH, value.length()));
    }
  }

  /**
   * Returns a query for the first locks whose names have a prefix, with a scan timeout of 30 s.
   *
   * @param prefix the beginning of the lock names; empty for all locks
   * @param limit the maximum number of locks, 1 to 10 000
   */
  public static LockQuery of(String prefix, int limit) {
    return new LockQuery(prefix, "", false, limit, DEFAULT_SCAN_TIMEOUT);
  }

  /** Returns a copy with another {@link #text}. */
  public LockQuery withText(String other) {
    return new LockQuery(prefix, other, onlyContended, limit, scanTimeout);
  }

  /** Returns a copy with another value of {@link #onlyContended}. */
  public LockQuery withOnlyContended(boolean other) {
    return new LockQuery(prefix, text, other, limit, scanTimeout);
  }

  /** Returns a copy with another {@link #scanTimeout}. */
  public LockQuery withScanTimeout(Duration other) {
    return new LockQuery(prefix, text, onlyContended, limit, other);
  }

  /**
   * Returns whether this query selects a lock.
   *
   * @param lockName the name of the lock
   * @param owners the owner names of its holders and waiters
   * @param hasWaiters whether any client waits for the lock
   */
  public boolean matches(String lockName, Collection<String> owners, boolean hasWaiters) {
    if (!lockName.startsWith(prefix) || (onlyContended && !hasWaiters)) {
      return false;
    }
    if (text.isEmpty()) {
      return true;
    }
    String names = (lockName + ' ' + String.join(" ", owners)).toLowerCase(Locale.ROOT);
    return Stream.of(text.toLowerCase(Locale.ROOT).split(" ", -1)).allMatch(names::contains);
  }

  /** Returns a copy of the list with only the locks that this query selects. */
  public LockList filter(LockList list) {
    return new LockList(
        list.locks().stream().filter(this::matches).toList(),
        list.clientsAsked(),
        list.clientsAnswered(),
        list.hasMore(),
        list.scanFailure(),
        list.source());
  }

  private boolean matches(LockList.Entry lock) {
    List<String> owners = new ArrayList<>();
    lock.holders().forEach(holder -> owners.add(holder.owner()));
    lock.waiters().forEach(waiter -> owners.add(waiter.owner()));
    return matches(lock.lockName(), owners, !lock.waiters().isEmpty());
  }
}
