package io.holdfast.server.scripting;

import static io.holdfast.server.engine.command.AclCategory.SCRIPTING;
import static io.holdfast.server.engine.command.CommandFlag.ALLOW_BUSY;
import static io.holdfast.server.engine.command.CommandFlag.DENYOOM;
import static io.holdfast.server.engine.command.CommandFlag.MAY_REPLICATE;
import static io.holdfast.server.engine.command.CommandFlag.MOVABLEKEYS;
import static io.holdfast.server.engine.command.CommandFlag.NOSCRIPT;
import static io.holdfast.server.engine.command.CommandFlag.NO_MANDATORY_KEYS;
import static io.holdfast.server.engine.command.CommandFlag.READONLY;
import static io.holdfast.server.engine.command.CommandFlag.SKIP_MONITOR;
import static io.holdfast.server.engine.command.CommandFlag.STALE;
import static io.holdfast.server.engine.command.CommandFlag.WRITE;
import static io.holdfast.server.engine.command.CommandSpec.command;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Glob;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.HelpSubcommand;
import io.holdfast.server.engine.command.KeySpec;
import io.holdfast.server.protocol.ReplyWriter;
import io.holdfast.server.scripting.lua.LuaTable;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** FUNCTION and FCALL. */
final class FunctionCommands {

  private static final String HELP =
      """
      LOAD [REPLACE] <FUNCTION CODE>
          Create a new library with the given library name and code.
      DELETE <LIBRARY NAME>
          Delete the given library.
      LIST [LIBRARYNAME PATTERN] [WITHCODE]
          Return general information on all the libraries:
          * Library name
          * The engine used to run the Library
          * Library description
          * Functions list
          * Library code (if WITHCODE is given)
          It also possible to get only function that matches a pattern using LIBRARYNAME argument.
      STATS
          Return information about the current function running:
          * Function name
          * Command used to run the function
          * Duration in MS that the function is running
          If no function is running, return nil
          In addition, returns a list of available engines.
      KILL
          Kill the current running function.
      FLUSH [ASYNC|SYNC]
          Delete all the libraries.
          When called without the optional mode argument, the behavior is determined by the
          lazyfree-lazy-user-flush configuration directive. Valid modes are:
          * ASYNC: Asynchronously flush the libraries.
          * SYNC: Synchronously flush the libraries.
      DUMP
          Return a serialized payload representing the current libraries, can be restored \
      using FUNCTION RESTORE command
      RESTORE <PAYLOAD> [FLUSH|APPEND|REPLACE]
          Restore the libraries represented by the given payload, it is possible to give a \
      restore policy to
          control how to handle existing libraries (default APPEND):
          * FLUSH: delete all existing libraries.
          * APPEND: appends the restored libraries to the existing libraries. On collision, abort.
          * REPLACE: appends the restored libraries to the existing libraries, On collision, \
      replace the old
            libraries with the new libraries (notice that even on this option there is a \
      chance of failure
            in case of functions name collision with another library).
      """;

  private static final String WORST =
      "We cannot tell how the keys will be used so we assume the worst, ";
  private static final String ALL_SHARDS = "request_policy:all_shards";
  private static final String ALL_SUCCEEDED = "response_policy:all_succeeded";

  private final ScriptRunner runner;
  private final Functions functions;

  FunctionCommands(ScriptRunner runner, Functions functions) {
    this.runner = runner;
    this.functions = functions;
  }

  List<CommandSpec> specs() {
    FunctionDump dump = new FunctionDump(functions);
    return List.of(
        command("fcall", -3)
            .flags(NOSCRIPT, STALE, SKIP_MONITOR, MAY_REPLICATE, NO_MANDATORY_KEYS, MOVABLEKEYS)
            .categories(SCRIPTING)
            .keys(KeySpec.counted(2, "RW", "ACCESS", "UPDATE").withNotes(WORST + "RW and UPDATE"))
            .handler(call -> fcall(call, false))
            .docs(
                """
                Invoke a function
                arguments: function numkeys:integer [key#0 ...] [arg ...]
                group: scripting since 7.0.0
                complexity: Depends on the function that is executed.
                """),
        command("fcall_ro", -3)
            .flags(NOSCRIPT, STALE, SKIP_MONITOR, READONLY, NO_MANDATORY_KEYS, MOVABLEKEYS)
            .categories(SCRIPTING)
            .keys(KeySpec.counted(2, "RO", "ACCESS").withNotes(WORST + "RO and ACCESS"))
            .handler(call -> fcall(call, true))
            .docs(
                """
                Invoke a read-only function
                arguments: function numkeys:integer [key#0 ...] [arg ...]
                group: scripting since 7.0.0
                complexity: Depends on the function that is executed.
                """),
        command("function", -2)
            .subcommands(
                HelpSubcommand.of("function", HELP, SCRIPTING)
                    .docs(
                        """
                        Show helpful text about the different subcommands
                        group: scripting since 7.0.0
                        complexity: O(1)
                        """),
                sub("load", -3)
                    .flags(WRITE, DENYOOM)
                    .tips(ALL_SHARDS, ALL_SUCCEEDED)
                    .handler(this::load)
                    .docs(
                        """
                        Create a function with the given arguments (name, code, description)
                        arguments: [REPLACE] function-code
                        group: scripting since 7.0.0
                        complexity: O(1) (considering compilation time is redundant)
                        """),
                sub("delete", 3)
                    .flags(WRITE)
                    .tips(ALL_SHARDS, ALL_SUCCEEDED)
                    .handler(this::delete)
                    .docs(
                        """
                        Delete a function by name
                        arguments: library-name
                        group: scripting since 7.0.0
                        complexity: O(1)
                        """),
                sub("flush", -2)
                    .flags(WRITE)
                    .tips(ALL_SHARDS, ALL_SUCCEEDED)
                    .handler(this::flush)
                    .docs(
                        """
                        Deleting all functions
                        arguments: [async:(ASYNC | SYNC)]
                        group: scripting since 7.0.0
                        complexity: O(N) where N is the number of functions deleted
                        """),
                sub("dump", 2)
                    .handler(dump::dump)
                    .docs(
                        """
                        Dump all functions into a serialized binary payload
                        group: scripting since 7.0.0
                        complexity: O(N) where N is the number of functions
                        """),
                sub("restore", -3)
                    .flags(WRITE, DENYOOM)
                    .tips(ALL_SHARDS, ALL_SUCCEEDED)
                    .handler(dump::restore)
                    .docs(
                        """
                        Restore all the functions on the given payload
                        arguments: serialized-value [policy:(FLUSH | APPEND | REPLACE)]
                        group: scripting since 7.0.0
                        complexity: O(N) where N is the number of functions on the payload
                        """),
                sub("list", -2)
                    .tips("nondeterministic_output_order")
                    .handler(this::list)
                    .docs(
                        """
                        List information about all the functions
                        arguments: [LIBRARYNAME library-name-pattern] [WITHCODE]
                        group: scripting since 7.0.0
                        complexity: O(N) where N is the number of functions
                        """),
                sub("stats", 2)
                    .flags(ALLOW_BUSY)
                    .tips("nondeterministic_output", ALL_SHARDS, "response_policy:special")
                    .handler(this::stats)
                    .docs(
                        """
                        Return information about the function currently running (name, description,
                          duration)
                        group: scripting since 7.0.0
                        complexity: O(1)
                        """),
                sub("kill", 2)
                    .flags(ALLOW_BUSY)
                    .tips(ALL_SHARDS, "response_policy:one_succeeded")
                    .handler(this::kill)
                    .docs(
                        """
                        Kill the function currently in execution.
                        group: scripting since 7.0.0
                        complexity: O(1)
                        """))
            .docs(
                """
                A container for function commands
                group: scripting since 7.0.0
                complexity: Depends on subcommand.
                """));
  }

  private static CommandSpec.Builder sub(String name, int arity) {
    return command("function|" + name, arity).flags(NOSCRIPT).categories(SCRIPTING);
  }

  // ---- FCALL

  private void fcall(Call call, boolean readOnly) {
    FunctionLibrary.Function function = functions.find(call.arg(1).toLatin1());
    if (function == null) {
      throw new CommandError("ERR Function not found");
    }
    int keys = keyCount(call);
    ScriptRunner.requireAllowed(call, function.flags());
    if (readOnly && !function.isReadOnly()) {
      throw ScriptRunner.mayWrite();
    }
    LuaTable keyList = ScriptRunner.list(call.args(), 3, 3 + keys);
    LuaTable arguments = ScriptRunner.list(call.args(), 3 + keys, call.size());
    runner.run(
        call,
        new ScriptRun.Identity(ScriptRun.Kind.FUNCTION, function.name()),
        new ScriptRun.Permissions(
            function.isReadOnly(),
            function.allowsOom(),
            function.flags().contains(ScriptRunner.ALL_SLOTS)),
        () -> function.callback().call(keyList, arguments));
  }

  private static int keyCount(Call call) {
    OptionalLong count = Numbers.parseLong(call.arg(2));
    if (count.isEmpty()) {
      throw new CommandError("ERR Bad number of keys provided");
    }
    if (count.getAsLong() > call.size() - 3) {
      throw new CommandError("ERR Number of keys can't be greater than number of args");
    }
    if (count.getAsLong() < 0) {
      throw new CommandError("ERR Number of keys can't be negative");
    }
    return (int) count.getAsLong();
  }

  // ---- FUNCTION

  private void load(Call call) {
    boolean replace = false;
    for (int i = 2; i < call.size() - 1; i++) {
      if (!call.isOption(i, "replace")) {
        throw new CommandError("ERR Unknown option given: " + call.arg(i).toLatin1());
      }
      replace = true;
    }
    FunctionLibrary library = functions.add(call.arg(call.size() - 1), replace);
    call.addDirty(1);
    call.reply().bulk(library.name());
  }

  private void delete(Call call) {
    if (!functions.delete(call.arg(2).toLatin1())) {
      throw new CommandError("ERR Library not found");
    }
    call.addDirty(1);
    call.reply().ok();
  }

  private void flush(Call call) {
    if (call.size() > 3) {
      throw call.subcommandError();
    }
    FlushMode.begin(call, functions.count(), "ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
    functions.flush();
    call.addDirty(1);
    call.reply().ok();
  }

  private void list(Call call) {
    boolean withCode = false;
    Bytes pattern = null;
    for (int i = 2; i < call.size(); i++) {
      if (!withCode && call.isOption(i, "withcode")) {
        withCode = true;
      } else if (pattern == null && call.isOption(i, "libraryname")) {
        if (!call.has(++i)) {
          throw new CommandError("ERR library name argument was not given");
        }
        pattern = call.arg(i).toLowerCase();
      } else {
        throw new CommandError("ERR Unknown argument " + call.arg(i).toLatin1());
      }
    }
    Bytes wanted = pattern;
    List<FunctionLibrary> libraries =
        functions.libraries().stream()
            .filter(one ->
                wanted == null || Glob.matches(wanted, Bytes.fromLatin1(one.name()).toLowerCase()))
            .toList();
    call.reply().array(libraries.size());
    for (FunctionLibrary library : libraries) {
      write(call.reply(), library, withCode);
    }
  }

  private static void write(ReplyWriter reply, FunctionLibrary library, boolean withCode) {
    reply.map(withCode ? 4 : 3);
    reply.bulk("library_name");
    reply.bulk(library.name());
    reply.bulk("engine");
    reply.bulk("LUA");
    reply.bulk("functions");
    reply.array(library.functions().size());
    library.functions().values().forEach(function -> write(reply, function));
    if (withCode) {
      reply.bulk("library_code");
      reply.bulk(library.source());
    }
  }

  private static void write(ReplyWriter reply, FunctionLibrary.Function function) {
    reply.map(3);
    reply.bulk("name");
    reply.bulk(function.name());
    reply.bulk("description");
    Bytes description = function.description();
    if (description == null) {
      reply.nil();
    } else {
      reply.bulk(description);
    }
    reply.bulk("flags");
    reply.set(function.flags().size());
    function.flags().forEach(reply::status);
  }

  private void stats(Call call) {
    ScriptRun run = runner.running();
    if (run != null && run.identity().kind() == ScriptRun.Kind.SCRIPT) {
      throw new CommandError(run.identity().kind().busyReply());
    }
    ReplyWriter reply = call.reply();
    reply.map(2);
    reply.bulk("running_script");
    running(reply, run);
    reply.bulk("engines");
    reply.map(1);
    reply.bulk("LUA");
    reply.map(2);
    reply.bulk("libraries_count");
    reply.integer(functions.libraries().size());
    reply.bulk("functions_count");
    reply.integer(functions.count());
  }

  private static void running(ReplyWriter reply, @Nullable ScriptRun run) {
    if (run == null) {
      reply.nil();
      return;
    }
    reply.map(3);
    reply.bulk("name");
    reply.bulk(run.identity().name());
    reply.bulk("command");
    reply.array(run.request().size());
    for (Bytes word : run.request().args()) {
      reply.bulk(word);
    }
    reply.bulk("duration_ms");
    reply.integer(run.millis());
  }

  private void kill(Call call) {
    runner.kill(ScriptRun.Kind.FUNCTION);
    call.reply().ok();
  }
}
