package io.holdfast.lock.spring;

/**
 * What happens if the application uses a lock in a way that does not protect the work, for example
 * by requesting the lock inside a transaction. See docs/mistakes.md.
 */
public enum MistakePolicy {
  /** Logs one warning for each call site, and lets the code run. */
  WARN,
  /**
   * Refuses the startup, the call or the commit with an {@link IllegalStateException}. Findings
   * that are only guesses are logged. This is the default.
   */
  FAIL,
  /** Does not look for mistakes. */
  OFF
}
