package io.holdfast.lock.redis.internal.startup;

import io.lettuce.core.StreamDeletionPolicy;

/** Refuses a Lettuce that is too old, which would otherwise fail some later call. */
public final class LettuceCheck {

  private LettuceCheck() {}

  /** Throws an {@link IllegalStateException} if Lettuce is older than 6.8. */
  public static void run() {
    try {
      // This type came with 6.8. A repackaged application has no manifest with the version.
      var _ = StreamDeletionPolicy.values();
    } catch (NoClassDefFoundError e) {
      // Without its cause, which Spring Boot would report instead of this message.
      throw new IllegalStateException(
          "Holdfast needs Lettuce 6.8 or later, and this application has an older one. Upgrade"
              + " io.lettuce:lettuce-core; Spring Boot has such a version from 4.0 on");
    }
  }
}
