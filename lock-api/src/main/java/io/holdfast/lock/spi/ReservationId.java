package io.holdfast.lock.spi;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Identifies the reservations of one owner for one set of mutexes. A call with another owner or
 * other mutexes has another ID, so it cannot use or change such a reservation.
 *
 * @param name takes the place of a client's owner name in the backend and in messages. It has a
 *     digest instead of the owner, which may be a secret
 */
public record ReservationId(String name) {

  private static final String PREFIX = "reservation:";
  private static final int DIGEST_BYTES = 16;
  private static final int MARK_DIGITS = 12;
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{32}");

  /**
   * Returns the ID for an owner. All versions must agree on it.
   *
   * @param lockNames the names of all mutexes, sorted
   * @throws IllegalArgumentException if the owner is blank
   */
  public static ReservationId of(String owner, List<String> lockNames) {
    Objects.requireNonNull(owner, "owner must not be null");
    if (owner.isBlank()) {
      throw new IllegalArgumentException("owner must not be blank");
    }
    MessageDigest digest = sha256();
    add(owner, digest);
    lockNames.forEach(lockName -> add(lockName, digest));
    return new ReservationId(PREFIX + HexFormat.of().formatHex(digest.digest(), 0, DIGEST_BYTES));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("Every Java platform has SHA-256", e);
    }
  }

  /** Adds UTF-16, because UTF-8 would give all unpaired surrogates the same bytes. */
  private static void add(String text, MessageDigest digest) {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + 2 * text.length());
    bytes.putInt(text.length()).asCharBuffer().put(text);
    digest.update(bytes.array());
  }

  /** Returns whether the name of a lock's holder is that of a reservation. */
  public static boolean isName(String holder) {
    return NAME.matcher(holder).matches();
  }

  /**
   * Returns the key for an acquisition that only frees a mutex for this reservation, so that other
   * calls for this reservation do not take it for a rival. Its token is {@code <token>.<mark>}. The
   * mark is a zero and the last 48 bits of the digest as a decimal number, because lists take a
   * token with other characters after the dot for that of another program.
   */
  public LeaseKey marked(LeaseKey key) {
    long mark = HexFormat.fromHexDigitsToLong(name, name.length() - MARK_DIGITS, name.length());
    return new LeaseKey(
        key.lockName(),
        key.kind(),
        key.token() + ".0" + mark,
        key.leaseTime(),
        key.waitTime(),
        key.turn());
  }

  /**
   * Returns the key of the reservation that a request with the given key creates. {@link
   * LockBackend#release} frees that reservation, unless another call has extended it. The token of
   * the result is {@code <random token>@<name>}.
   */
  public LeaseKey keyOf(LeaseKey request) {
    String token = request.token();
    int endOfRandom = token.indexOf('.'); // See ReservationBackend.Resumed.
    return new LeaseKey(
        request.lockName(),
        (endOfRandom < 0 ? token : token.substring(0, endOfRandom)) + '@' + name,
        request.leaseTime(),
        request.waitTime());
  }
}
