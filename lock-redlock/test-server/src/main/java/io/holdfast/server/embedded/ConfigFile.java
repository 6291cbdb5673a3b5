package io.holdfast.server.embedded;

import io.holdfast.server.acl.AclCommandGroup;
import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.config.Directive;
import io.holdfast.server.engine.config.SentinelConfigLine;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.protocol.ArgumentSplitter;
import io.holdfast.server.tcp.FilePaths;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Reads redis.conf and the options of the command line, which are treated as lines of it. */
final class ConfigFile {

  /**
   * Thrown if the server cannot start with this configuration. The message is what redis-server
   * prints.
   */
  static final class Fatal extends Exception {
    private static final long serialVersionUID = 1;
    private final boolean logged;

    Fatal(String message) {
      this(message, false);
    }

    private Fatal(String message, boolean logged) {
      super(message, null, false, false);
      this.logged = logged;
    }

    /** Returns whether the message goes to the log instead of standard error. */
    boolean isLogged() {
      return logged;
    }
  }

  /** A line, with its number in its file. */
  private record Line(int number, String text) {}

  private static final String SENTINEL = "sentinel";
  // Obsolete directives that are accepted and have no effect.
  private static final Set<String> FORGOTTEN =
      Set.of("list-max-ziplist-entries", "list-max-ziplist-value", "lua-replicate-commands");
  // The save points of a server process that configures none.
  private static final String SAVE_POINTS = "3600 1 300 100 60 10000";

  private ConfigFile() {}

  /**
   * Applies the command line: a configuration file, if the first argument names one, and then the
   * options.
   *
   * @param arguments the command line
   * @param standardInput the text that was read from standard input
   */
  static void read(ServerConfig config, List<String> arguments, String standardInput) throws Fatal {
    StringBuilder text = new StringBuilder();
    int next = 0;
    if (!arguments.isEmpty() && !arguments.get(0).startsWith("-")) {
      Path file = Path.of(arguments.get(0)).toAbsolutePath();
      text.append(textOf(file));
      config.file(FilePaths.configured(file));
      next = 1;
    }
    if (readsStandardInput(arguments)) {
      text.append(standardInput);
    }
    // The empty line makes line numbers in errors match those of redis-server.
    text.append('\n').append(String.join("\n", optionLines(arguments, next)));
    List<Line> lines = new ArrayList<>();
    addWithIncluded(text.toString(), Path.of(""), lines);
    // The version determines which directives exist, so it is applied first, wherever its line is.
    String version = config.serverVersion.name();
    for (Line line : about(version, lines, true)) {
      apply(config, line);
    }
    for (Line line : about(version, lines, false)) {
      apply(config, line);
    }
    if (about(config.save.name(), lines, true).isEmpty()) {
      config.load(config.save.name(), SAVE_POINTS);
    }
    if (config.cluster.enabled.get() && config.replication.isReplica()) {
      throw rejected(config, "replicaof directive not allowed in cluster mode");
    }
  }

  private static boolean isAbout(String directive, String line) {
    String text = line.strip();
    int end = directive.length();
    return text.regionMatches(true, 0, directive, 0, end)
        && (text.length() == end || Character.isWhitespace(text.charAt(end)));
  }

  /**
   * Reads standard input if the first or last argument is a single dash; returns an empty text
   * otherwise.
   */
  static String standardInput(List<String> arguments, InputStream in) throws Fatal {
    try {
      return readsStandardInput(arguments)
          ? new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
          : "";
    } catch (IOException e) {
      throw new Fatal("Fatal error, can't read config from standard input: " + e);
    }
  }

  static boolean readsStandardInput(List<String> arguments) {
    return isStandardInput(arguments, 0) || isStandardInput(arguments, arguments.size() - 1);
  }

  private static boolean isStandardInput(List<String> arguments, int at) {
    return (at == 0 || at == arguments.size() - 1)
        && !arguments.isEmpty()
        && arguments.get(at).equals("-");
  }

  /** Returns the lines with the directive, or all other lines. */
  private static List<Line> about(String directive, List<Line> lines, boolean are) {
    List<Line> chosen = new ArrayList<>();
    for (Line line : lines) {
      if (isAbout(directive, line.text()) == are) {
        chosen.add(line);
      }
    }
    return chosen;
  }

  private static String textOf(Path file) throws Fatal {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new Fatal(
          "Fatal error, can't open config file '%s': %s".formatted(file, reason(e)), true);
    }
  }

  /**
   * Returns why a file cannot be opened, in the words of the operating system for common reasons.
   */
  static String reason(IOException e) {
    return e instanceof NoSuchFileException ? "No such file or directory" : e.toString();
  }

  /**
   * Turns {@code --name value value} into lines of the configuration, and quotes values with
   * spaces. The argument after a name is its value, even if it begins with dashes; only a few
   * directives can be given without a value.
   */
  private static List<String> optionLines(List<String> arguments, int from) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = null;
    boolean needsValue = false;
    for (int i = from; i < arguments.size(); i++) {
      String option = arguments.get(i);
      if (isStandardInput(arguments, i)) {
        continue;
      }
      if (option.startsWith("--") && (!needsValue || isWithoutValue(line))) {
        finish(line, lines);
        line = new StringBuilder(Bytes.of(option).toLatin1().substring(2));
        needsValue = !option.strip().contains(" ");
      } else {
        line = line == null ? new StringBuilder() : line.append(' ');
        line.append(Bytes.of(option).quoted());
        needsValue = false;
      }
    }
    finish(line, lines);
    return lines;
  }

  private static boolean isWithoutValue(@Nullable StringBuilder line) {
    String name = String.valueOf(line);
    return name.equalsIgnoreCase("save") || name.equalsIgnoreCase(SENTINEL);
  }

  private static void finish(@Nullable StringBuilder line, List<String> lines) {
    if (line != null) {
      lines.add(line.toString().equalsIgnoreCase("save") ? "save \"\"" : line.toString());
    }
  }

  /**
   * Adds the lines, and replaces each {@code include} by the lines of that file.
   *
   * @param from the directory for relative paths
   * @return the directory for relative paths after these lines, because {@code dir} can change it
   */
  private static Path addWithIncluded(String text, Path from, List<Line> lines) throws Fatal {
    Path dir = from;
    int number = 0;
    for (String line : text.split("\n", -1)) {
      number++;
      boolean includes = isAbout("include", line);
      List<Bytes> words = includes || isAbout("dir", line) ? wordsOf(line) : null;
      if (words == null || words.size() != 2) {
        lines.add(new Line(number, line));
      } else if (includes) {
        for (Path file : filesNamed(dir.resolve(FilePaths.of(words.get(1).toLatin1())))) {
          dir = addWithIncluded(textOf(file), dir, lines);
        }
      } else {
        lines.add(new Line(number, line));
        dir = dir.resolve(FilePaths.of(words.get(1).toLatin1()));
      }
    }
    return dir;
  }

  /** Returns one file, or all matching files in order if the last part of the path is a pattern. */
  private static List<Path> filesNamed(Path named) throws Fatal {
    Path path = named.toAbsolutePath();
    String name = path.getFileName().toString();
    if (name.chars().noneMatch(c -> c == '*' || c == '?' || c == '[')) {
      return List.of(path);
    }
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> fitting = Files.newDirectoryStream(path.getParent(), name)) {
      fitting.forEach(found::add);
    } catch (NoSuchFileException | NotDirectoryException e) {
      return List.of(); // A missing directory has no matching files.
    } catch (IOException e) {
      throw new Fatal("Fatal error, can't open config file '%s': %s".formatted(path, e));
    }
    Collections.sort(found);
    return Collections.unmodifiableList(found);
  }

  private static @Nullable List<Bytes> wordsOf(String line) {
    return ArgumentSplitter.split(Bytes.fromLatin1(line.strip()).array());
  }

  private static void apply(ServerConfig config, Line line) throws Fatal {
    String trimmed = line.text().strip();
    if (trimmed.isEmpty() || trimmed.startsWith("#")) {
      return;
    }
    List<Bytes> words = wordsOf(trimmed);
    String place =
        "Reading the configuration file, at line " + line.number() + "\n>>> '" + trimmed + "'\n";
    String problem =
        words == null ? "Unbalanced quotes in configuration line" : apply(config, words, place);
    if (problem != null) {
      throw rejected(config, place + problem);
    }
  }

  /** Creates the error that redis-server prints if it cannot use its configuration. */
  static Fatal rejected(ServerConfig config, String why) {
    String version = config.serverVersion.get().text();
    return new Fatal("\n*** FATAL CONFIG FILE ERROR (Redis " + version + ") ***\n" + why);
  }

  private static @Nullable String apply(ServerConfig config, List<Bytes> words, String place) {
    String name = words.get(0).toLatin1().toLowerCase(Locale.ROOT);
    if (name.equals(SENTINEL) && words.size() == 1) {
      return null; // This directive selects the server mode instead.
    }
    if (words.size() == 2 && FORGOTTEN.contains(name)) {
      return null;
    }
    if (words.size() == 1) {
      return config.find(name) == null ? ServerConfig.unknown(name) : "wrong number of arguments";
    }
    if (words.get(0).equalsIgnoreCase("user")) {
      List<String> line = words.subList(1, words.size()).stream().map(Bytes::toLatin1).toList();
      String problem = AclCommandGroup.problemOf(config, line);
      return problem == null ? config.user(line) : problem;
    }
    if (words.get(0).equalsIgnoreCase("rename-command") && words.size() == 3) {
      config.rename(words.get(1), words.get(2));
      return null;
    }
    if (name.equals(SENTINEL)) {
      if (!config.isSentinel()) {
        return "sentinel directive while not in sentinel mode";
      }
      List<String> rest = words.subList(1, words.size()).stream().map(Bytes::toLatin1).toList();
      config.sentinel(new SentinelConfigLine(rest, place));
      return null;
    }
    Directive<?> directive = config.find(name);
    if (directive == null) {
      return ServerConfig.unknown(name);
    }
    if (words.size() > 2 && !directive.isMultiArg()) {
      return "wrong number of arguments";
    }
    List<Bytes> values = words.subList(1, words.size());
    if (values.size() == 1 && directive.isMultiArg()) {
      // Several values can be given as one argument, even with quotes that the shell has not
      // removed.
      values = ArgumentSplitter.split(values.get(0).array());
    }
    StringJoiner joined = new StringJoiner(" ");
    if (values != null) {
      for (Bytes word : values) {
        joined.add(word.toLatin1());
      }
    }
    String value = joined.toString();
    if (directive == config.dir && !Files.isDirectory(FilePaths.of(config.resolveInDir(value)))) {
      return "No such file or directory";
    }
    boolean adds = directive == config.save && !directive.isInitial() && !value.isEmpty();
    return config.load(directive.name(), adds ? config.save.get() + " " + value : value);
  }
}
