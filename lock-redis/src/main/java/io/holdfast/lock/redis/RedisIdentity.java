package io.holdfast.lock.redis;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Base64;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The identity of a client in Redis: the prefix of the client's keys and channels, and the owner
 * name that is stored with each lock.
 *
 * @param keyPrefix 1 to 64 letters, digits, and any of {@code . _ : / -}
 * @param owner 1 to 128 printable ASCII characters, for people who look at locks in Redis
 */
public record RedisIdentity(String keyPrefix, String owner) {

  private static final int INBOX_BYTES = 12;
  private static final Pattern KEY_PREFIX = Pattern.compile("[A-Za-z0-9._:/-]{1,64}");
  private static final Pattern OWNER = Pattern.compile("[ -~]{1,128}");

  /** Checks the limits. */
  public RedisIdentity {
    if (!KEY_PREFIX.matcher(keyPrefix).matches()) {
      throw new IllegalArgumentException(
          "keyPrefix must be 1..64 letters, digits or . _ : / -, was '%s'".formatted(keyPrefix));
    }
    if (!OWNER.matcher(owner).matches()) {
      throw new IllegalArgumentException("owner must be 1..128 printable ASCII characters");
    }
  }

  /** Returns an identity with the default prefix, and the host name and process id as the owner. */
  public static RedisIdentity ofThisProcess() {
    return new RedisIdentity(RedisLocks.DEFAULT_KEY_PREFIX, hostAndProcess());
  }

  /** Returns a copy with another prefix. */
  public RedisIdentity withKeyPrefix(String other) {
    return new RedisIdentity(other, owner);
  }

  /** Returns a copy with another owner. */
  public RedisIdentity withOwner(String other) {
    return new RedisIdentity(keyPrefix, other);
  }

  /** Returns a new random channel name, unique to one client. */
  public String newInbox(RandomGenerator entropy) {
    byte[] id = new byte[INBOX_BYTES];
    entropy.nextBytes(id);
    return keyPrefix + ":inbox:" + Base64.getUrlEncoder().withoutPadding().encodeToString(id);
  }

  private static String hostAndProcess() {
    String host;
    try {
      host = InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      host = "unknown";
    }
    return host.replaceAll("[^ -~]", "?") + ":" + ProcessHandle.current().pid();
  }
}
