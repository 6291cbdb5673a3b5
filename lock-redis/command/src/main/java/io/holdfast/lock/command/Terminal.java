package io.holdfast.lock.command;

import java.io.Console;
import org.jspecify.annotations.Nullable;

/** The terminal at which a person uses this command, if there is one. */
@SuppressWarnings("SystemConsoleNull") // Since Java 25, it is null again without a terminal.
final class Terminal {

  private static final @Nullable Console CONSOLE = System.console();

  private Terminal() {}

  /** Returns whether a person sees the output. */
  static boolean isPresent() {
    return CONSOLE != null;
  }

  /** Asks for a password without showing it. Returns null without a terminal, or at its end. */
  static char @Nullable [] askPassword() {
    return CONSOLE == null ? null : CONSOLE.readPassword("Password: ");
  }
}
