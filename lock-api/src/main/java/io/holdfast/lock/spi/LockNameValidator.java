package io.holdfast.lock.spi;

import java.util.Objects;

/** Checks lock names. */
public final class LockNameValidator {

  private static final int MAX_BYTES = 512;

  private LockNameValidator() {}

  /** Returns the name if it is valid; throws otherwise. */
  public static String requireValid(String name) {
    Objects.requireNonNull(name, "lock name must not be null");
    if (name.isBlank()) {
      throw new IllegalArgumentException("lock name must not be blank");
    }
    int bytes = 0;
    int control = 0;
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      bytes += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
      control += Character.isISOControl(c) ? 1 : 0;
      if (Character.isHighSurrogate(c)
          ? !isLowSurrogateAt(name, i + 1)
          : isUnpairedLowSurrogate(name, i)) {
        throw new IllegalArgumentException("lock name must be text, had half of a character");
      }
    }
    if (control > 0) {
      throw new IllegalArgumentException(
          "lock name must be text without control characters, had " + control + " of them");
    }
    if (bytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          "lock name must be 1..%s bytes of UTF-8, was %s".formatted(MAX_BYTES, bytes));
    }
    if (name.charAt(0) == '}') {
      // An empty hash tag would send the keys of one lock to different cluster slots.
      throw new IllegalArgumentException("lock name must not begin with '}', was '" + name + "'");
    }
    return name;
  }

  private static boolean isLowSurrogateAt(String name, int index) {
    return index < name.length() && Character.isLowSurrogate(name.charAt(index));
  }

  private static boolean isUnpairedLowSurrogate(String name, int index) {
    return isLowSurrogateAt(name, index)
        && (index == 0 || !Character.isHighSurrogate(name.charAt(index - 1)));
  }
}
