package io.holdfast.lock.command;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads what launcher.sh has left for this JVM. With {@code java -jar} there is nothing. */
final class Launcher {

  private static final String ENVIRONMENT_PART = "HOLDFAST_ENVIRONMENT_";

  /** The variables with options for every JVM, which the launcher hides; the last one wins. */
  private static final List<String> JAVA_OPTIONS =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final Pattern WORD = Pattern.compile("(?:[^\\s\"']++|\"[^\"]*\"|'[^']*')++");
  private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");

  private Launcher() {}

  static boolean isUsed() {
    return System.getenv(ENVIRONMENT_PART + 1) != null;
  }

  /** Returns the environment with which the user started the command. */
  static Map<String, String> originalEnvironment() {
    if (!isUsed()) {
      return System.getenv();
    }
    StringBuilder saved = new StringBuilder();
    for (int part = 1; System.getenv(ENVIRONMENT_PART + part) != null; part++) {
      saved.append(System.getenv(ENVIRONMENT_PART + part));
    }
    String variables =
        new String(Base64.getDecoder().decode(saved.toString()), StandardCharsets.UTF_8);
    Map<String, String> environment = new HashMap<>();
    for (String variable : variables.split("\0", -1)) {
      int equals = variable.indexOf('=');
      if (equals > 0) {
        environment.putIfAbsent(variable.substring(0, equals), variable.substring(equals + 1));
      }
    }
    return environment;
  }

  /**
   * Returns the system properties among the hidden options. Unlike a collector or an agent they
   * cannot stop the JVM, and a trust store among them may be needed to reach Redis.
   */
  static Map<String, String> hiddenProperties(Map<String, String> environment) {
    Map<String, String> properties = new HashMap<>();
    for (String variable : JAVA_OPTIONS) {
      Matcher words = WORD.matcher(environment.getOrDefault(variable, ""));
      while (words.find()) {
        String option = QUOTED.matcher(words.group()).replaceAll("$1$2");
        if (option.startsWith("-D")) {
          String[] property = option.substring(2).split("=", 2);
          properties.put(property[0], property.length == 1 ? "" : property[1]);
        }
      }
    }
    return properties;
  }

  /** Returns the limit for file locks with which it tried to mark this process, or null. */
  static @Nullable String mark() {
    return System.getenv("HOLDFAST_MARK");
  }
}
