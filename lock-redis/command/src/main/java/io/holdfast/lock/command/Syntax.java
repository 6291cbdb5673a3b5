package io.holdfast.lock.command;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.holdfast.lock.LockType;
import java.io.File;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Describes {@link Subcommand} and {@link Option} to picocli, which parses the arguments and writes
 * help and completion. It uses no annotations, because reading them slows every start.
 */
final class Syntax {

  private static final String NAME = "holdfast";
  private static final int HELP_WIDTH = 100;
  private static final int LONGEST_OPTION = 26;

  private Syntax() {}

  /** Returns a new parser with all commands. */
  static CommandLine parser() {
    return parser(List.of(Subcommand.values()), word -> false);
  }

  /**
   * Returns a new parser with the commands that the arguments can name, which starts faster.
   *
   * @param isProgram tests whether a program of this name exists
   */
  static CommandLine parserFor(Predicate<String> isProgram, String... args) {
    return parser(
        Stream.of(args).map(Subcommand::named).filter(Objects::nonNull).distinct().toList(),
        isProgram);
  }

  /** Returns the values of an option, or the operands, that a parser has read. */
  static List<String> wordsOf(ArgSpec spec) {
    Object value = spec.getValue();
    return value instanceof List<?> words
        ? words.stream().map(String.class::cast).toList()
        : List.of();
  }

  /** Its root has all options, because each may stand before the command. */
  private static CommandLine parser(List<Subcommand> commands, Predicate<String> isProgram) {
    CommandSpec root = CommandSpec.create().name(NAME).addPositional(operands("0..*").build());
    root.usageMessage()
        .customSynopsis(NAME + " [OPTION...] COMMAND")
        .description("Shows, releases and uses the locks of Holdfast on Redis.");
    for (Option option : Option.values()) {
      root.addOption(spec(option));
    }
    for (Subcommand command : commands) {
      root.addSubcommand(command.toString(), spec(command, isProgram));
    }
    return new CommandLine(root).setExpandAtFiles(false).setOverwrittenOptionsAllowed(true);
  }

  private static CommandSpec spec(Subcommand command, Predicate<String> isProgram) {
    CommandSpec spec = CommandSpec.create().aliases(command.aliases().toArray(String[]::new));
    spec.usageMessage()
        .customSynopsis(
            String.join(" ", NAME, command.toString(), "[OPTION...]", command.operands()))
        .description(command.description());
    for (Option option : Option.values()) {
      if (option.appliesTo(command)) {
        spec.addOption(spec(option));
      }
    }
    return command == Subcommand.RUN
        ? spec.addPositional(lockName(isProgram)).addPositional(program())
        : spec.addPositional(operands("0..*").build());
  }

  private static PositionalParamSpec.Builder operands(String index) {
    return PositionalParamSpec.builder()
        .index(index)
        .arity("0..*")
        .required(false)
        .type(List.class)
        .auxiliaryTypes(String.class)
        .hidden(true);
  }

  /** The name of the lock. A program directly behind it may begin with a dash, if it exists. */
  private static PositionalParamSpec lockName(Predicate<String> isProgram) {
    return operands("0")
        .parameterConsumer((rest, name, command) -> {
          take(1, rest, name);
          if (!rest.isEmpty() && rest.peek().startsWith("-") && isProgram.test(rest.peek())) {
            take(rest.size(), rest, name);
          }
        })
        .build();
  }

  /** The name of the program, and all that follows it: also what looks like an option. */
  private static PositionalParamSpec program() {
    return operands("1..*")
        .parameterConsumer((rest, program, command) -> take(rest.size(), rest, program))
        .build();
  }

  /**
   * Adds the next words to an option or operand as they are. picocli itself would refuse some.
   *
   * @param rest the words that are not parsed yet, the next one last
   */
  private static void take(int count, List<String> rest, ArgSpec spec) {
    List<String> words = new ArrayList<>(wordsOf(spec));
    for (int i = 0; i < count; i++) {
      words.add(rest.remove(rest.size() - 1));
    }
    spec.setValue(words);
  }

  private static OptionSpec spec(Option option) {
    String label = option.valueLabel();
    OptionSpec.Builder spec =
        OptionSpec.builder(option.names().toArray(String[]::new))
            .description(option.description())
            .hidden(option.description().isEmpty());
    if (label.isEmpty()) {
      return spec.type(boolean.class).arity("0").build();
    }
    if (option == Option.TYPE) {
      spec.completionCandidates(
          () -> Stream.of(LockType.values()).map(Inspection::name).iterator());
    }
    spec.parameterConsumer((rest, self, command) -> {
      if (rest.isEmpty()) {
        throw new MissingParameterException(command.commandLine(), self, option + " needs a value");
      }
      take(1, rest, self);
    });
    return spec.type(label.equals("FILE") ? File.class : String.class).paramLabel(label).build();
  }

  /** Returns the script that completes commands and options in bash and zsh. */
  static String completion() {
    return AutoComplete.bash(NAME, parser());
  }

  /** Returns the help of one command, or for null that of all. */
  static String help(@Nullable Subcommand command) {
    CommandLine root = parser();
    CommandLine shown =
        command == null ? root : requireNonNull(root.getSubcommands().get(command.toString()));
    UsageMessageSpec usage = shown.getCommandSpec().usageMessage();
    usage.width(HELP_WIDTH).longOptionsMaxWidth(LONGEST_OPTION).sortOptions(false);
    usage.exitCodeListHeading("%nExit status:%n").exitCodeList(CommandException.statuses());
    usage.commandListHeading("%nCommands:%n");
    usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, Syntax::optionsByCommand);
    usage.sectionKeys(
        List.of(
            UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
            UsageMessageSpec.SECTION_KEY_SYNOPSIS,
            UsageMessageSpec.SECTION_KEY_DESCRIPTION,
            UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING,
            UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
            UsageMessageSpec.SECTION_KEY_OPTION_LIST,
            UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST_HEADING,
            UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST));
    usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Syntax::commands);
    return shown.setSeparator(" ").getUsageMessage(Help.Ansi.OFF);
  }

  private static String commands(Help help) {
    if (help.subcommands().isEmpty()) {
      return "";
    }
    Map<String, String> rows = new LinkedHashMap<>();
    for (Subcommand command : Subcommand.values()) {
      rows.put(command + " " + command.operands(), command.description());
    }
    return help.createTextTable(rows).toString();
  }

  private static String optionsByCommand(Help help) {
    boolean isRoot = help.commandSpec().parent() == null;
    Map<String, List<OptionSpec>> sections = new LinkedHashMap<>();
    for (Option option : Option.values()) {
      OptionSpec spec = help.commandSpec().findOption(option.toString());
      if (spec != null && !spec.hidden()) {
        String heading =
            option.commands().isEmpty()
                ? "Options of all commands (the connection as in redis-cli)"
                : isRoot ? "Options of " + names(option.commands()) : "Options";
        sections.computeIfAbsent(heading, any -> new ArrayList<>()).add(spec);
      }
    }
    StringBuilder text = new StringBuilder();
    sections.forEach((heading, options) ->
        text.append('\n' + heading + ":\n").append(help.optionListExcludingGroups(options)));
    return text.toString();
  }

  private static String names(List<Subcommand> commands) {
    return commands.stream().map(Subcommand::toString).collect(joining(", "));
  }
}
