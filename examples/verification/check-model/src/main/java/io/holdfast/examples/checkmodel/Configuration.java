package io.holdfast.examples.checkmodel;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A configuration file of TLC, with the changes of the command line. It checks the constants,
 * because TLC accepts empty sets, and a value of the wrong type until a step uses it.
 */
final class Configuration {

  private static final Pattern CONSTANT =
      Pattern.compile("\\s*(?:CONSTANTS?\\s+)?(\\w+)\\s*=\\s*(\\S.*?)\\s*(?:\\\\\\*.*)?");
  private static final Pattern INVARIANTS = Pattern.compile("\\s*INVARIANTS?(\\s.*)?");

  /** The lines that a file may omit. */
  private static final List<String> DEFAULTS =
      List.of("SPECIFICATION Spec", "SYMMETRY Symmetry", "CHECK_DEADLOCK FALSE");

  private final Map<String, String> constants = new LinkedHashMap<>(Map.of("None", "None"));
  private final List<String> otherLines = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /**
   * Parses a configuration. Of several values for one constant, the last one counts.
   *
   * @throws IllegalArgumentException if an argument or a constant is invalid, or if there is no
   *     invariant
   */
  Configuration(List<String> file, List<String> arguments) {
    file.forEach(this::add);
    arguments.forEach(this::addArgument);
    if (otherLines.stream().noneMatch(INVARIANTS.asMatchPredicate())) {
      throw new IllegalArgumentException("the configuration has no INVARIANTS");
    }
    constants.replaceAll(this::validated);
    renameToModelValues("Nodes", "n", List.of());
    renameToModelValues("Clients", "c", names("Nodes"));
    for (String line : DEFAULTS) {
      String keyword = line.substring(0, line.indexOf(' '));
      if (otherLines.stream().noneMatch(other -> other.strip().startsWith(keyword))) {
        otherLines.add(line);
      }
    }
  }

  private void add(String line) {
    Matcher constant = CONSTANT.matcher(line);
    if (constant.matches()) {
      constants.put(constant.group(1), constant.group(2));
    } else {
      otherLines.add(line);
    }
  }

  private void addArgument(String argument) {
    Matcher constant = CONSTANT.matcher(argument);
    if (constant.matches()) {
      if (!constants.containsKey(constant.group(1))) {
        // TLC ignores a constant that is misspelled.
        warnings.add("the file has no constant " + constant.group(1));
      }
    } else if (argument.isBlank()) {
      warnings.add("an empty argument is ignored");
    } else if (!INVARIANTS.matcher(argument).matches()) {
      throw new IllegalArgumentException("expected CONSTANT=VALUE, was '" + argument + "'");
    }
    add(argument);
  }

  private String validated(String name, String value) {
    return switch (name) {
      case "Clients", "Nodes" ->
          require(name, value, "\\{\\s*\\w+(\\s*,\\s*\\w+)*\\s*}", "a set of names, as {a, b, c}");
      case "RejectsGaps", "AwaitsMajority", "Fenced", "Forced" -> flag(name, value);
      case "Majority",
          "Lease",
          "Drift",
          "DriftUsed",
          "Quarantine",
          "Settle",
          "MaxTime",
          "MaxToken",
          "MaxRestarts" ->
          require(name, value, "\\d+", "a whole number, 0 or more");
      default -> value; // The model may have been changed, so TLC decides.
    };
  }

  private String flag(String name, String value) {
    if (!value.equals("FALSE") && value.matches("(?i)false|no|off|0")) {
      warnings.add("%s=%s is read as FALSE, which is how TLC spells it".formatted(name, value));
      return "FALSE";
    }
    return require(name, value, "TRUE|FALSE", "TRUE or FALSE");
  }

  private static String require(String name, String value, String pattern, String description) {
    if (!value.matches(pattern)) {
      throw new IllegalArgumentException(
          "%s must be %s, was '%s'".formatted(name, description, value));
    }
    return value;
  }

  /** TLC's symmetry needs names that are not numbers, and that belong to only one set. */
  private void renameToModelValues(String set, String prefix, List<String> taken) {
    constants.put(
        set,
        names(set).stream()
            .map(name -> name.matches("\\d+") || taken.contains(name) ? prefix + name : name)
            .collect(joining(", ", "{", "}")));
  }

  private List<String> names(String set) {
    String value = constants.get(set);
    if (value == null) {
      throw new IllegalArgumentException("the configuration has no value for " + set);
    }
    return List.of(value.replaceAll("[{}\\s]", "").split(",", -1));
  }

  /** Returns what is accepted although it may be a mistake. */
  List<String> warnings() {
    return warnings;
  }

  /** Returns the file that TLC reads. */
  String text() {
    List<String> lines = new ArrayList<>(otherLines);
    constants.forEach((name, value) -> lines.add("CONSTANT " + name + " = " + value));
    return String.join("\n", lines);
  }
}
