package io.holdfast.lock.testkit;

import java.util.Locale;

/** Changes the default locale of the JVM for the time of an action. */
public final class DefaultLocale {

  private DefaultLocale() {}

  /** Runs the action in Marathi, where {@code %d} writes digits that are not ASCII. */
  public static void withOtherDigits(Runnable action) {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("mr-IN"));
    try {
      action.run();
    } finally {
      Locale.setDefault(before);
    }
  }
}
