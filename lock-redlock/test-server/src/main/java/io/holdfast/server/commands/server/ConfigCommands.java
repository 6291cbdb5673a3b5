package io.holdfast.server.commands.server;

import static io.holdfast.server.engine.command.CommandFlag.ADMIN;
import static io.holdfast.server.engine.command.CommandFlag.LOADING;
import static io.holdfast.server.engine.command.CommandFlag.NOSCRIPT;
import static io.holdfast.server.engine.command.CommandFlag.STALE;
import static io.holdfast.server.engine.command.CommandSpec.command;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Glob;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.HelpSubcommand;
import io.holdfast.server.engine.config.Directive;
import io.holdfast.server.engine.stats.Stats;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** CONFIG. */
final class ConfigCommands {

  private static final String HELP =
      """
      GET <pattern>
          Return parameters matching the glob-like <pattern> and their values.
      SET <directive> <value>
          Set the configuration <directive> to <value>.
      RESETSTAT
          Reset statistics reported by the INFO command.
      REWRITE
          Rewrite the configuration file.
      """;

  // Directives whose values appear neither in logs nor in MONITOR.
  private static final Set<String> SECRET =
      Set.of(
          "requirepass",
          "masterauth",
          "masteruser",
          "tls-key-file-pass",
          "tls-client-key-file-pass");

  /** Writes the configuration to the file that it came from. */
  @FunctionalInterface
  interface ConfigWriter {

    /**
     * Writes the file.
     *
     * @param everything whether default values are written, too
     * @return null, or what went wrong
     */
    @Nullable String write(boolean everything);
  }

  private final ConfigWriter file;
  private final Stats stats;

  ConfigCommands(ConfigWriter file, Stats stats) {
    this.file = file;
    this.stats = stats;
  }

  CommandSpec spec() {
    return command("config", -2)
        .subcommands(
            sub("get", -3)
                .handler(ConfigCommands::get)
                .docs(
                    """
                    Get the values of configuration parameters
                    arguments: parameter:{parameter} ...
                    group: server since 2.0.0
                    complexity: O(N) when N is the number of configuration parameters provided
                    history: 7.0.0 Added the ability to pass multiple pattern parameters in one
                      call
                    """),
            HelpSubcommand.of("config", HELP)
                .docs(
                    """
                    Show helpful text about the different subcommands
                    group: server since 5.0.0
                    complexity: O(1)
                    """),
            sub("resetstat", 2)
                .handler(this::resetstat)
                .docs(
                    """
                    Reset the stats returned by INFO
                    group: server since 2.0.0
                    complexity: O(1)
                    """),
            sub("rewrite", 2)
                .handler(call -> rewrite(call, false))
                .docs(
                    """
                    Rewrite the configuration file with the in memory configuration
                    group: server since 2.8.0
                    complexity: O(1)
                    """),
            sub("set", -4)
                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                .secrets(ConfigCommands::secrets)
                .handler(ConfigCommands::set)
                .docs(
                    """
                    Set configuration parameters to the given values
                    arguments: parameter_value:{parameter value} ...
                    group: server since 2.0.0
                    complexity: O(N) when N is the number of configuration parameters provided
                    history: 7.0.0 Added the ability to set multiple parameters in one call.
                    """))
        .docs(
            """
            A container for server configuration commands
            group: server since 2.0.0
            complexity: Depends on subcommand.
            """);
  }

  private static CommandSpec.Builder sub(String name, int arity) {
    return command("config|" + name, arity).flags(ADMIN, NOSCRIPT, LOADING, STALE);
  }

  private static void get(Call call) {
    Map<String, String> found = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (int i = 2; i < call.size(); i++) {
      Directive<?> named = call.config().find(call.arg(i).toLatin1());
      if (named != null) {
        found.put(call.arg(i).toLatin1(), named.text());
        continue;
      }
      Bytes pattern = call.arg(i).toLowerCase();
      for (Directive<?> directive : call.config().all()) {
        if (directive.isHidden()) {
          continue;
        }
        addIf(found, pattern, directive.name(), directive);
        String alias = directive.alias();
        if (alias != null) {
          addIf(found, pattern, alias, directive);
        }
      }
    }
    call.reply().map(found.size());
    found.forEach((name, value) -> {
      call.reply().bulk(Bytes.fromLatin1(name));
      call.reply().bulk(Bytes.fromLatin1(value));
    });
  }

  private static void addIf(
      Map<String, String> found, Bytes pattern, String name, Directive<?> directive) {
    if (Glob.matches(pattern, Bytes.of(name))) {
      found.put(name, directive.text());
    }
  }

  private static void secrets(Bytes[] args, IntConsumer place) {
    for (int i = 2; i + 1 < args.length; i += 2) {
      if (SECRET.contains(args[i].toLowerCase().toLatin1())) {
        place.accept(i + 1);
      }
    }
  }

  private static void set(Call call) {
    if (call.size() % 2 == 1) {
      throw CommandError.syntax();
    }
    Map<String, String> values = new LinkedHashMap<>();
    Set<String> named = new HashSet<>();
    for (int i = 2; i < call.size(); i += 2) {
      String name = call.arg(i).toLatin1();
      values.put(name, call.arg(i + 1).toLatin1());
      // A directive can be set by its old and its new name in one command.
      boolean known = call.config().find(name) != null;
      if (known && !named.add(name.toLowerCase(Locale.ROOT))) {
        throw new CommandError(
            "ERR CONFIG SET failed (possibly related to argument '"
                + name
                + "') - duplicate parameter");
      }
    }
    String problem = call.config().set(values);
    if (problem != null) {
      throw new CommandError(problem);
    }
    call.reply().ok();
  }

  private void resetstat(Call call) {
    stats.reset();
    call.reply().ok();
  }

  void rewrite(Call call, boolean everything) {
    String problem = file.write(everything);
    if (problem != null) {
      throw new CommandError("ERR " + problem);
    }
    call.reply().ok();
  }

  /** Implements DEBUG CONFIG-REWRITE-FORCE-ALL: also writes the directives with default values. */
  void rewriteAll(Call call) {
    DebugCommand.requireSize(call, 2);
    if (call.config().file() == null) {
      throw new CommandError("ERR CONFIG-REWRITE-FORCE-ALL failed: Bad address");
    }
    rewrite(call, true);
  }
}
