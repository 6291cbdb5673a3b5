package io.holdfast.lock.command;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The program that {@code run} starts.
 *
 * @param words its name and arguments
 * @param environment the variables that the user has set
 */
record Program(List<String> words, Map<String, String> environment) {

  /** ENOENT, which Java reports only in the message. */
  private static final Pattern NO_SUCH_FILE = Pattern.compile("error(=2,|: 2 )");

  private static final Pattern SHEBANG = Pattern.compile("#![ \\t]*([!-~]+\\r?)[ \\t\\n]");
  private static final int LONGEST_SHEBANG = 256;

  String name() {
    return words.get(0);
  }

  /**
   * Starts the program with the input and outputs of this command.
   *
   * @param variables are added to its environment
   * @throws CommandException if it cannot be started
   */
  Process start(Map<String, String> variables) {
    file().ifPresent(this::requireInterpreter);
    ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
    restore(builder.environment());
    builder.environment().putAll(variables);
    try {
      return builder.start();
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      if (!NO_SUCH_FILE.matcher(message).find()) {
        throw new CommandException(CommandException.CANNOT_START, Text.printable(message));
      }
      boolean needsShell = name().contains(" ") || name().contains("=");
      throw new CommandException(
          CommandException.NOT_FOUND,
          "There is no program '%s'%s"
              .formatted(
                  Text.printable(name()),
                  needsShell ? ". No shell is used: write sh -c 'COMMAND'" : ""));
    }
  }

  /** Changes only what differs, because an untouched variable keeps its bytes in any encoding. */
  private void restore(Map<String, String> ofThisJvm) {
    Map<String, String> inherited = new HashMap<>(ofThisJvm);
    ofThisJvm.keySet().removeIf(name -> !environment.containsKey(name));
    environment.forEach((name, value) -> {
      if (!value.equals(inherited.get(name))) {
        ofThisJvm.put(name, value);
      }
    });
  }

  /** Returns whether an executable file has its name. */
  boolean exists() {
    return file().isPresent();
  }

  private Optional<File> file() {
    Stream<File> candidates =
        name().contains("/")
            ? Stream.of(new File(name()))
            : Stream.of(environment.getOrDefault("PATH", "/bin:/usr/bin").split(":", -1))
                .map(folder -> new File(folder.isEmpty() ? "." : folder, name()));
    return candidates.filter(file -> file.isFile() && file.canExecute()).findFirst();
  }

  /** Without its interpreter, the system reports the script itself as missing. */
  private void requireInterpreter(File file) {
    Matcher shebang;
    try (InputStream in = new FileInputStream(file)) {
      shebang = SHEBANG.matcher(new String(in.readNBytes(LONGEST_SHEBANG), StandardCharsets.UTF_8));
    } catch (IOException unreadable) {
      return; // A binary can run all the same.
    }
    if (shebang.lookingAt() && !new File(shebang.group(1)).exists()) {
      throw new CommandException(
          CommandException.NOT_FOUND,
          Text.printable(
              shebang.group(1).endsWith("\r")
                  ? name() + " has Windows line ends (CRLF), so its interpreter is not found"
                  : "%s needs the interpreter %s, which is not found"
                      .formatted(name(), shebang.group(1))));
    }
  }
}
