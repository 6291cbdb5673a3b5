package io.holdfast.examples.launch;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Passes the options that picocli has parsed to their handlers. Error messages do not contain URIs,
 * because they may include a password. Not thread-safe.
 */
public final class Options {

  private final CommandSpec command =
      CommandSpec.create().addOption(OptionSpec.builder("-h", "--help").usageHelp(true).build());
  private final Map<OptionSpec, Consumer<String>> handlers = new LinkedHashMap<>();

  /**
   * Defines an option with a value, which can be repeated.
   *
   * @param name the name, with its dashes
   * @param handler receives the value; throws an {@link IllegalArgumentException} if it is invalid
   */
  public Options value(String name, Consumer<String> handler) {
    return add(OptionSpec.builder(name).type(String.class), handler);
  }

  /**
   * Defines an option without a value.
   *
   * @param name the name, with its dashes
   * @param handler runs if the option is present
   */
  public Options flag(String name, Runnable handler) {
    return add(OptionSpec.builder(name).arity("0").type(boolean.class), value -> handler.run());
  }

  private Options add(OptionSpec.Builder builder, Consumer<String> handler) {
    OptionSpec option = builder.build();
    command.addOption(option);
    handlers.put(option, handler);
    return this;
  }

  /**
   * Parses a command line. Calls no handler if help was requested.
   *
   * @return whether help was requested
   * @throws IllegalArgumentException if an argument is invalid, with a message for the user
   */
  public boolean read(String... args) {
    CommandLine parser =
        new CommandLine(command).setOverwrittenOptionsAllowed(true).setExpandAtFiles(false);
    ParseResult parsed;
    try {
      parsed = parser.parseArgs(args);
    } catch (UnmatchedArgumentException e) {
      throw new IllegalArgumentException(unknown(e.getUnmatched().get(0)));
    } catch (MissingParameterException e) { // Its message may quote the next argument.
      OptionSpec option = (OptionSpec) e.getMissing().get(0);
      throw new IllegalArgumentException(option.longestName() + " needs a value");
    } catch (ParameterException e) {
      throw new IllegalArgumentException("an option has a value, but takes none");
    }
    if (parsed.isUsageHelpRequested()) {
      return true;
    }
    for (OptionSpec option : parsed.matchedOptionsSet()) {
      Consumer<String> handler = Objects.requireNonNull(handlers.get(option));
      option.typedValues().forEach(value -> handler.accept(value.toString()));
    }
    return false;
  }

  private String unknown(String argument) {
    boolean address = argument.contains("://") || argument.contains("@");
    return address && command.findOption("--redis") != null
        ? "write the address after --redis"
        : "unknown argument '%s'".formatted(address ? "***" : argument);
  }

  /**
   * Parses an integer within limits.
   *
   * @param name the name of the option, with its dashes
   * @param value the text to parse
   * @param min the smallest valid number
   * @param max the largest valid number
   * @throws IllegalArgumentException if the text is not a number within the limits
   */
  public static int number(String name, String value, int min, int max) {
    if (value.matches("\\d{1,9}")) {
      int number = Integer.parseInt(value);
      if (number >= min && number <= max) {
        return number;
      }
    }
    throw new IllegalArgumentException(
        "%s must be a number from %d to %d, was '%s'".formatted(name, min, max, value));
  }
}
