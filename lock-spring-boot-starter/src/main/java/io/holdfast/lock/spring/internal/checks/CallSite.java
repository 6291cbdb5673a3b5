package io.holdfast.lock.spring.internal.checks;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A line of the application.
 *
 * @param type the name of its class
 * @param method the name of its method in the class file
 * @param file null if the class was compiled without it
 * @param line zero or less if the class was compiled without lines
 */
public record CallSite(String type, String method, @Nullable String file, int line) {

  private static final Pattern LAMBDA = Pattern.compile("^lambda\\$|\\$.*");

  public static CallSite of(StackWalker.StackFrame frame) {
    return new CallSite(
        frame.getClassName(), frame.getMethodName(), frame.getFileName(), frame.getLineNumber());
  }

  /** Returns the class and the method. A lambda counts as the method in which it is written. */
  public String place() {
    return type + "." + LAMBDA.matcher(method).replaceAll("");
  }

  /** Has the form of a stack trace, which IDEs show as a link. */
  @Override
  public String toString() {
    return file == null || line <= 0 ? place() : place() + "(" + file + ":" + line + ")";
  }
}
