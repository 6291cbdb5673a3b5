package io.holdfast.lock.engine.admin;

import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockType;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A held lock that an operator has probably meant, after a forced release has found nothing: it has
 * the same name, but another type.
 *
 * @param description a sentence without its period that names the type and the holder
 */
public record OtherLockType(LockType type, String description) {

  /** The mutex comes first, because a quorum also reports it as the election of its name. */
  private static final List<Map.Entry<LockType, String>> TYPES =
      List.of(
          Map.entry(LockType.MUTEX, "A mutex"),
          Map.entry(LockType.ELECTION, "An election"),
          Map.entry(LockType.READ_WRITE, "A read-write lock"),
          Map.entry(LockType.SEMAPHORE, "A semaphore"));

  /**
   * Sends one request for each type. Returns empty after a failure, because this is only a hint.
   */
  public static Optional<OtherLockType> find(LockAdmin admin, LockType tried, String lockName) {
    try {
      // If the release has only named another owner, the type was right.
      if (admin.inspect(tried, lockName).owner() != null) {
        return Optional.empty();
      }
      for (Map.Entry<LockType, String> other : TYPES) {
        LockType type = other.getKey();
        String owner = type == tried ? null : admin.inspect(type, lockName).owner();
        if (owner != null) {
          return Optional.of(
              new OtherLockType(
                  type, "%s of that name is held by %s".formatted(other.getValue(), owner)));
        }
      }
      return Optional.empty();
    } catch (LockException | UnsupportedOperationException e) {
      return Optional.empty();
    }
  }
}
