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

  private static final ScopedValue<String> OF_NEW_BUILDERS = ScopedValue.newInstance();

  private PropertyPrefix() {}

  /** Returns the prefix for a builder that the current thread creates. */
  public static String ofNewBuilder() {
    return OF_NEW_BUILDERS.orElse(DEFAULT);
  }

  /** Calls a function, and gives the prefix to the builders that it creates. */
  public static <T> T callWith(String prefix, Supplier<T> function) {
    return ScopedValue.where(OF_NEW_BUILDERS, prefix).call(function::get);
  }
}
