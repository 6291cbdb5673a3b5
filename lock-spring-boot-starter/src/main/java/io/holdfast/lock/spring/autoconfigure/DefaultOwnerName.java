package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.redis.RedisIdentity;
import org.jspecify.annotations.Nullable;

/** Creates the default owner name, which tells operators which process holds a lock. */
final class DefaultOwnerName {

  private static final int MAX_LENGTH = 128;

  private DefaultOwnerName() {}

  /**
   * Returns the application's name, if it has one, the host and the process id, in printable ASCII.
   */
  static String of(@Nullable String application) {
    String place = RedisIdentity.ofThisProcess().owner();
    String owner = application == null || application.isBlank() ? place : application + "@" + place;
    String printable = owner.replaceAll("[^ -~]", "?");
    return printable.length() > MAX_LENGTH ? printable.substring(0, MAX_LENGTH) : printable;
  }
}
