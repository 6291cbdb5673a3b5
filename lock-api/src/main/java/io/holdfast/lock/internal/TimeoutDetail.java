package io.holdfast.lock.internal;

/**
 * Marks the {@code answer} of a {@code LockTimeoutException} as a sentence that its message always
 * includes. The exception's own way to add a sentence creates a second exception as the cause,
 * which would double the cost of each timeout, and its stack trace in the log.
 */
public final class TimeoutDetail {

  private static final String SEPARATOR = " ";

  private TimeoutDetail() {}

  public static String sentence(String text) {
    return SEPARATOR + text + ".";
  }

  public static boolean isSentence(String answer) {
    return answer.startsWith(SEPARATOR) && answer.endsWith(".");
  }
}
