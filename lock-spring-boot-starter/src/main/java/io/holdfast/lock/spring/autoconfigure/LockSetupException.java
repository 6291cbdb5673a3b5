package io.holdfast.lock.spring.autoconfigure;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** Thrown at startup if the configuration of the application's locks is missing or invalid. */
public final class LockSetupException extends RuntimeException {

  @Serial private static final long serialVersionUID = 1;

  private final String problem;
  private final String action;

  /**
   * Creates the exception for a problem with a cause.
   *
   * @param problem what is wrong, as a sentence
   * @param action how to fix the problem, as one or more sentences
   * @param cause the failure that revealed the problem, or null
   */
  public LockSetupException(String problem, String action, @Nullable Throwable cause) {
    super(problem + " " + action, cause);
    this.problem = problem;
    this.action = action;
  }

  /**
   * Creates the exception.
   *
   * @param problem what is wrong, as a sentence
   * @param action how to fix the problem, as one or more sentences
   */
  public LockSetupException(String problem, String action) {
    this(problem, action, null);
  }

  /**
   * Creates the exception for a value that a builder has rejected.
   *
   * @param group the properties that the value is from
   * @param rejection its message names the option, its limits and the value
   */
  static LockSetupException invalidProperty(PropertyGroup group, RuntimeException rejection) {
    return new LockSetupException(
        "A property of %s is invalid: %s.".formatted(group.prefix(), rejection.getMessage()),
        "Correct its value.",
        rejection);
  }

  /** Returns the advice for a property that a profile inherits, and therefore cannot remove. */
  static String howToUnset(String property) {
    return "To override a value from another file or profile, set an empty value, as in '%s='."
        .formatted(property);
  }

  /** Returns what is wrong, as a sentence. */
  public String problem() {
    return problem;
  }

  /** Returns how to fix the problem, as one or more sentences. */
  public String action() {
    return action;
  }
}
