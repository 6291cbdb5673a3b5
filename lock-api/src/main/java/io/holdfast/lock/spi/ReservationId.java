package io.holdfast.lock.spi;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Identifies the reservations of one owner, in a call for some mutexes. Immutable. Only digests
 * leave this object, because the owner may be a secret.
 *
 * <p>The token of a reservation is {@code <random><tag>@<name>}. The <i>tag</i> is a digest of the
 * owner alone, so a call with any mutexes finds that owner's reservations. The <i>name</i> is a
 * digest of the owner and of all mutexes of the call that wrote the token. Clients of commit
 * 1bd4b96a1 write no tag, and compare only the name.
 */
public final class ReservationId {

  private static final String PREFIX = "reservation:";
  private static final int DIGEST_BYTES = 16;
  private static final int MARK_DIGITS = 12;
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{32}");

  // Together 22 characters, because lists take any other token for that of another program.
  private static final int RANDOM_CHARACTERS = 10;
  private static final int TAG_BYTES = 9;

  private final String owner;
  private final String name;
  private final String tag;

  private ReservationId(String owner, List<String> lockNames) {
    this.owner = owner;
    this.name = nameOf(lockNames);
    this.tag = Base64.getUrlEncoder().encodeToString(Arrays.copyOf(digest(List.of()), TAG_BYTES));
  }

  /**
   * Returns the ID for an owner. All versions must agree on its digests.
   *
   * @param lockNames the names of all mutexes of the call, sorted
   * @throws IllegalArgumentException if the owner is blank
   */
  public static ReservationId of(String owner, List<String> lockNames) {
    Objects.requireNonNull(owner, "owner must not be null");
    if (owner.isBlank()) {
      throw new IllegalArgumentException("owner must not be blank");
    }
    return new ReservationId(owner, lockNames);
  }

  /** Returns what takes the place of a client's owner name in the backend and in messages. */
  public String name() {
    return name;
  }

  /** Returns the {@link #name} of this owner's call for only one mutex. */
  public String nameFor(String lockName) {
    return nameOf(List.of(lockName));
  }

  private String nameOf(List<String> lockNames) {
    return PREFIX + HexFormat.of().formatHex(digest(lockNames), 0, DIGEST_BYTES);
  }

  private byte[] digest(List<String> lockNames) {
    MessageDigest digest = sha256();
    add(owner, digest);
    lockNames.forEach(lockName -> add(lockName, digest));
    return digest.digest();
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
   * Returns the key for an acquisition that only frees a mutex for this owner, so that the owner's
   * other calls do not take it for a rival. Its token is {@code <token>.<mark>}. The mark is a zero
   * and the last 48 bits of {@link #nameFor} as a decimal number, because lists take a token with
   * other characters after the dot for that of another program.
   */
  public LeaseKey marked(LeaseKey key) {
    String single = nameFor(key.lockName());
    long mark =
        HexFormat.fromHexDigitsToLong(single, single.length() - MARK_DIGITS, single.length());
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
   * LockBackend#release} frees that reservation, unless another call has extended it.
   */
  public LeaseKey keyOf(LeaseKey request) {
    String token = request.token().substring(0, RANDOM_CHARACTERS) + tag + '@' + name;
    return new LeaseKey(request.lockName(), token, request.leaseTime(), request.waitTime());
  }
}
