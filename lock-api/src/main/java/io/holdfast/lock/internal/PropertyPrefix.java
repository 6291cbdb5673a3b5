package io.holdfast.lock.internal;

import java.util.function.Supplier;

/**
 * The prefix of the Spring Boot properties that a client names in its advice.
 *
 * <p>The builders are public API, so they have no method for this prefix. Instead, a builder reads
 * it once when it is created, and passes it to the code that makes the messages.
 */
public final class PropertyPrefix {

  public static final String DEFAULT = "holdfast.lock";

  private static final ThreadLocal<String> OF_NEW_BUILDERS = new ThreadLocal<>();

  private PropertyPrefix() {}

  /** Returns the prefix for a builder that the current thread creates. */
  public static String ofNewBuilder() {
    String prefix = OF_NEW_BUILDERS.get();
    return prefix == null ? DEFAULT : prefix;
  }

  /** Calls a function, and gives the prefix to the builders that it creates. Calls do not nest. */
  public static <T> T callWith(String prefix, Supplier<T> function) {
    OF_NEW_BUILDERS.set(prefix);
    try {
      return function.get();
    } finally {
      OF_NEW_BUILDERS.remove();
    }
  }
}
