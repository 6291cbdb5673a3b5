package io.holdfast.server.commands.server;

import io.holdfast.server.commands.server.CommandDoc.Change;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.CommandTable;
import io.holdfast.server.engine.config.ServerVersion;
import io.holdfast.server.protocol.ReplyWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** COMMAND DOCS, with the fields in the order of Redis 7.0. */
final class CommandDocsReply {

  private final ReplyWriter reply;
  private final ServerVersion version;

  private CommandDocsReply(Call call) {
    this.reply = call.reply();
    this.version = call.config().serverVersion.get();
  }

  /**
   * Replies with the documentation of the requested commands, or of all. Unknown ones are omitted.
   */
  static void docs(Call call, CommandTable commands) {
    List<CommandSpec> asked = new ArrayList<>();
    if (call.has(2)) {
      for (int i = 2; i < call.size(); i++) {
        CommandSpec spec = CommandCommands.named(commands, call.arg(i));
        if (spec != null) {
          asked.add(spec);
        }
      }
    } else {
      asked.addAll(commands.all());
    }
    new CommandDocsReply(call).map(asked);
  }

  /**
   * Replies with the commands that have documentation; those that only this server has are omitted.
   */
  private void map(Collection<CommandSpec> specs) {
    List<CommandSpec> known = specs.stream().filter(spec -> !spec.docs().isEmpty()).toList();
    reply.map(known.size());
    for (CommandSpec spec : known) {
      reply.bulk(spec.name());
      command(spec);
    }
  }

  private void command(CommandSpec spec) {
    CommandDoc doc = CommandDoc.of(spec);
    Map<String, Runnable> fields = new LinkedHashMap<>();
    addBulk(fields, "summary", doc.summary());
    addBulk(fields, "since", doc.since());
    addBulk(fields, "group", doc.group());
    addBulk(fields, "complexity", doc.notes().get("complexity"));
    String flags = doc.notes().get("flags");
    if (flags != null) {
      fields.put("doc_flags", () -> flags(List.of(flags.split(" "))));
    }
    addBulk(fields, "deprecated_since", doc.notes().get("deprecated"));
    addBulk(fields, "replaced_by", doc.notes().get("replaced"));
    List<Change> history =
        doc.history().stream().filter(change -> version.isAtLeast(change.version())).toList();
    if (!history.isEmpty()) {
      fields.put("history", () -> history(history));
    }
    addArguments(fields, doc.arguments());
    if (spec.isContainer()) {
      fields.put("subcommands", () -> map(sorted(spec.subcommands())));
    }
    write(fields);
  }

  private static List<CommandSpec> sorted(Collection<CommandSpec> specs) {
    return specs.stream().sorted(Comparator.comparing(CommandSpec::name)).toList();
  }

  /** Returns whether the described feature exists in the server's version. */
  private boolean has(Map<String, String> notes) {
    return version.isAtLeast(notes.getOrDefault("since", "1.0.0"));
  }

  private void argument(Argument argument) {
    Map<String, Runnable> fields = new LinkedHashMap<>();
    addBulk(fields, "name", argument.name());
    addBulk(fields, "type", argument.type());
    String keySpec = argument.notes().get("key");
    if (keySpec != null) {
      fields.put("key_spec_index", () -> reply.integer(Long.parseLong(keySpec)));
    }
    addBulk(fields, "token", argument.notes().get("token"));
    addBulk(fields, "since", argument.notes().get("since"));
    addBulk(fields, "deprecated_since", argument.notes().get("deprecated"));
    if (!argument.flags().isEmpty()) {
      fields.put("flags", () -> flags(argument.flags()));
    }
    addArguments(fields, argument.parts());
    write(fields);
  }

  private void addBulk(Map<String, Runnable> fields, String name, @Nullable String text) {
    if (text != null) {
      fields.put(name, () -> reply.bulk(text));
    }
  }

  private void addArguments(Map<String, Runnable> fields, List<Argument> all) {
    List<Argument> arguments = all.stream().filter(argument -> has(argument.notes())).toList();
    if (!arguments.isEmpty()) {
      fields.put(
          "arguments",
          () -> {
            reply.array(arguments.size());
            arguments.forEach(this::argument);
          });
    }
  }

  private void write(Map<String, Runnable> fields) {
    reply.map(fields.size());
    fields.forEach((name, value) -> {
      reply.bulk(name);
      value.run();
    });
  }

  private void flags(List<String> flags) {
    reply.set(flags.size());
    flags.forEach(reply::status);
  }

  private void history(List<Change> history) {
    reply.set(history.size());
    for (Change change : history) {
      reply.array(2);
      reply.bulk(change.version());
      reply.bulk(change.text());
    }
  }
}
