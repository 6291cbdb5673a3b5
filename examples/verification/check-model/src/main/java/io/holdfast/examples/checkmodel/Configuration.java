package io.holdfast.examples.checkmodel;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
  private final Set<String> ofFile;

  /**
   * Parses a configuration. Of several values for one constant, the last one counts.
   *
   * @throws IllegalArgumentException if an argument or a constant is invalid, or if there is no
   *     invariant
   */
  Configuration(List<String> file, List<String> arguments) {
    file.forEach(this::add);
    ofFile = Set.copyOf(constants.keySet());
    for (String argument : arguments) {
      if (!CONSTANT.matcher(argument).matches() && !INVARIANTS.matcher(argument).matches()) {
        throw new IllegalArgumentException("expected CONSTANT=VALUE, was '" + argument + "'");
      }
      add(argument);
    }
    if (otherLines.stream().noneMatch(INVARIANTS.asMatchPredicate())) {
      throw new IllegalArgumentException("the configuration has no INVARIANTS");
    }
    constants.forEach(Configuration::requireValid);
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

  private static void requireValid(String name, String value) {
    switch (name) {
      case "Clients", "Nodes" ->
          require(name, value, "\\{\\s*\\w+(\\s*,\\s*\\w+)*\\s*}", "a set of names, as {a, b, c}");
      case "RejectsGaps", "AwaitsMajority", "Fenced", "Forced" ->
          require(name, value, "TRUE|FALSE", "TRUE or FALSE");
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
      default -> {} // The model may have been changed, so TLC decides.
    }
  }

  private static void require(String name, String value, String pattern, String description) {
    if (!value.matches(pattern)) {
      throw new IllegalArgumentException(
          "%s must be %s, was '%s'".formatted(name, description, value));
    }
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

  /** Returns the constants that only the arguments have. TLC ignores one that is misspelled. */
  List<String> addedConstants() {
    return constants.keySet().stream().filter(name -> !ofFile.contains(name)).toList();
  }

  /** Returns the file that TLC reads. */
  String text() {
    List<String> lines = new ArrayList<>(otherLines);
    constants.forEach((name, value) -> lines.add("CONSTANT " + name + " = " + value));
    return String.join("\n", lines);
  }
}
