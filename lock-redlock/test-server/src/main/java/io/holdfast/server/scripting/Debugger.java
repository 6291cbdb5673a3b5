package io.holdfast.server.scripting;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.protocol.ProtocolException;
import io.holdfast.server.protocol.Reply;
import io.holdfast.server.scripting.lua.DebugFrame;
import io.holdfast.server.scripting.lua.LineHook;
import io.holdfast.server.scripting.lua.LuaError;
import io.holdfast.server.scripting.lua.LuaFunction;
import io.holdfast.server.scripting.lua.LuaRuntime;
import io.holdfast.server.scripting.lua.LuaSyntaxError;
import io.holdfast.server.scripting.lua.LuaTable;
import io.holdfast.server.scripting.lua.Results;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The Lua debugger behind {@code redis-cli --ldb}. Where the script stops, the client inspects it,
 * and the server waits until the client continues. After the client has disconnected, the script
 * runs to its end.
 */
final class Debugger implements LineHook {

  private static final int MAX_BREAKPOINTS = 64;
  private static final int MAX_WORDS_SHOWN = 10;
  private static final int MIN_LENGTH = 60;
  private static final int LINES_AROUND = 5;
  private static final long DEFAULT_LIMIT_MILLIS = 5_000;

  private static final String HELP =
      """
      Redis Lua debugger help:
      [h]elp               Show this help.
      [s]tep               Run current line and stop again.
      [n]ext               Alias for step.
      [c]ontinue           Run till next breakpoint.
      [l]ist               List source code around current line.
      [l]ist [line]        List source code around [line].
                           line = 0 means: current position.
      [l]ist [line] [ctx]  In this form [ctx] specifies how many lines
                           to show before/after [line].
      [w]hole              List all source code. Alias for 'list 1 1000000'.
      [p]rint              Show all the local variables.
      [p]rint <var>        Show the value of the specified variable.
                           Can also show global vars KEYS and ARGV.
      [b]reak              Show all breakpoints.
      [b]reak <line>       Add a breakpoint to the specified line.
      [b]reak -<line>      Remove breakpoint from the specified line.
      [b]reak 0            Remove all breakpoints.
      [t]race              Show a backtrace.
      [e]val <code>        Execute some Lua code (in a different callframe).
      [r]edis <cmd>        Execute a Redis command.
      [m]axlen [len]       Trim logged Redis replies and Lua var dumps to len.
                           Specifying zero as <len> means unlimited.
      [a]bort              Stop the execution of the script. In sync
                           mode dataset changes will be retained.

      Debugger functions you can call from Lua scripts:
      redis.debug()        Produce logs in the debugger console.
      redis.breakpoint()   Stop execution like if there was a breakpoint in the
                           next line of code.\
      """;

  private final Session session;
  private final ScriptRunner runner;
  private final LuaRuntime lua;
  private final String[] source;
  private final Set<Integer> breakpoints = new LinkedHashSet<>();
  private final List<String> said = new ArrayList<>();
  private boolean steps = true;
  private boolean wasAskedToStop;
  private boolean isAlone;
  private int line;
  private long goesOnSinceMillis;
  private int longest = 256;
  private boolean knowsOfLongest;

  /**
   * Creates the debugger of a script.
   *
   * @param session the client's session
   * @param lua runs the script
   */
  Debugger(Session session, ScriptRunner runner, LuaRuntime lua, Bytes source) {
    this.session = session;
    this.runner = runner;
    this.lua = lua;
    this.source = source.toLatin1().replaceFirst("[\r\n]+$", "").split("\n", -1);
  }

  // ---- called while the script runs

  @Override
  public void reached(int reached) {
    line = reached;
    boolean isBreakpoint = wasAskedToStop || breakpoints.contains(line);
    boolean isLate = !steps && !isBreakpoint && hasRunTooLong();
    if (isAlone && !isLate) {
      return;
    }
    if (steps || isBreakpoint || isLate) {
      String reason = isLate ? "timeout reached, infinite loop?" : "step over";
      if (isBreakpoint) {
        reason = wasAskedToStop ? "redis.breakpoint() called" : "break point";
      }
      steps = false;
      wasAskedToStop = false;
      say("* Stopped at " + line + ", stop reason = " + reason);
      sayLine(line);
      send();
      converse();
      if (isAlone && isLate) {
        throw RedisLuaApi.failure("timeout during Lua debugging with client closing connection");
      }
      goesOnSinceMillis = runner.millis();
    }
  }

  private boolean hasRunTooLong() {
    long limit = runner.busyMillis();
    return runner.millis() - goesOnSinceMillis >= (limit == 0 ? DEFAULT_LIMIT_MILLIS : limit);
  }

  /** Called when the script requests a stop at its next line. */
  void stopAtNextLine() {
    wasAskedToStop = true;
  }

  /** Called when the script prints values for the debugger. */
  void tell(@Nullable Object[] values) {
    say(
        "<debug> line %s: %s"
            .formatted(
                line, String.join(", ", Arrays.stream(values).map(DebugFormatter::of).toList())));
  }

  /** Called before the script runs a command. */
  void calls(Bytes[] args) {
    if (steps) {
      StringBuilder shown = new StringBuilder("<redis>");
      for (int i = 0; i < Math.min(args.length, MAX_WORDS_SHOWN); i++) {
        shown.append(' ').append(args[i].toLatin1());
      }
      if (args.length > MAX_WORDS_SHOWN) {
        shown.append(" ... (%s more)".formatted(args.length - MAX_WORDS_SHOWN - 1));
      }
      say(shown.toString());
    }
  }

  /** Reports an error of the script. */
  void fails(String error) {
    if (steps) {
      say("<error> " + (error.startsWith("ERR ") ? error.substring(4) : "-" + error));
    }
  }

  /** Called with the reply of a command of the script. */
  void answers(Reply reply) {
    if (steps) {
      if (reply instanceof Reply.Failure failure) {
        say("<error> -" + failure.text());
      }
      sayAtMost("<reply> " + DebugFormatter.of(reply, runner.isResp3()));
    }
  }

  /** Called when the script has ended, before its reply is sent. */
  void end() {
    say("<endsession>");
    send();
  }

  // ---- output to the client

  private void say(String text) {
    said.add(text);
  }

  private void sayAtMost(String text) {
    if (longest == 0 || text.length() <= longest) {
      say(text);
      return;
    }
    say(text.substring(0, longest) + " ...");
    if (!knowsOfLongest) {
      knowsOfLongest = true;
      say("<hint> The above reply was trimmed. Use 'maxlen 0' to disable trimming.");
    }
  }

  private void send() {
    session.out().array(said.size());
    said.forEach(session.out()::status);
    said.clear();
    session.outputReady();
  }

  private void sayLine(int number) {
    boolean isThere = number > 0 && number <= source.length;
    say(
        "%s%s%-3s %s"
            .formatted(
                number == line ? "->" : "  ",
                breakpoints.contains(number) ? "#" : " ",
                number,
                isThere ? source[number - 1] : "<out of range source code line>"));
  }

  private void sayLines(IntPredicate wanted) {
    for (int number = 1; number <= source.length; number++) {
      if (wanted.test(number)) {
        sayLine(number);
      }
    }
  }

  // ---- commands of the client

  private void converse() {
    try {
      Bytes[] args = session.awaitRequest(runner.maxBulkLength());
      while (args != null && !obey(args)) {
        args = session.awaitRequest(runner.maxBulkLength());
      }
      isAlone = args == null;
    } catch (ProtocolException e) {
      throw RedisLuaApi.failure("protocol error");
    }
  }

  /** Runs a debugger command; returns whether the script continues. */
  private boolean obey(Bytes[] args) {
    switch (args[0].toLatin1().toLowerCase(Locale.ROOT)) {
      case "s", "step", "n", "next" -> {
        steps = true;
        return true;
      }
      case "c", "continue" -> {
        return true;
      }
      case "a", "abort" -> throw RedisLuaApi.failure("script aborted for user request");
      case "h", "help" -> HELP.lines().forEach(this::say);
      case "l", "list" -> list(args);
      case "w", "whole" -> sayLines(any -> true);
      case "p", "print" -> print(args);
      case "b", "break" -> changeBreakpoints(args);
      case "t", "trace" -> trace();
      case "e", "eval" -> evaluate(args);
      case "r", "redis" -> runCommand(args);
      case "m", "maxlen" -> limitLength(args);
      default -> sayUnknown();
    }
    send();
    return false;
  }

  private void sayUnknown() {
    say("<error> Unknown Redis Lua debugger command or wrong number of arguments.");
  }

  private static int number(Bytes[] args, int index, int otherwise) {
    return index < args.length ? (int) Numbers.parseLong(args[index]).orElse(0) : otherwise;
  }

  private void list(Bytes[] args) {
    int asked = number(args, 1, 0);
    int middle = asked > 0 ? asked : line;
    int around = number(args, 2, LINES_AROUND);
    sayLines(number -> Math.abs(middle - number) <= around);
  }

  private void print(Bytes[] args) {
    List<DebugFrame> calls = DebugFrame.of(lua);
    if (args.length == 2) {
      printOne(calls, args[1]);
      return;
    }
    List<DebugFrame.Local> locals = calls.get(0).locals();
    locals.forEach(local ->
        sayAtMost("<value> %s = %s".formatted(local.name(), DebugFormatter.of(local.value()))));
    if (locals.isEmpty()) {
      say("No local variables in the current context.");
    }
  }

  private void printOne(List<DebugFrame> calls, Bytes name) {
    for (DebugFrame call : calls) {
      for (DebugFrame.Local local : call.locals()) {
        if (local.name().equals(name)) {
          sayAtMost("<value> " + DebugFormatter.of(local.value()));
          return;
        }
      }
    }
    boolean isGiven = name.equalsIgnoreCase("keys") || name.equalsIgnoreCase("argv");
    Object given = isGiven ? lua.globals().get(name) : null;
    if (given == null) {
      say("No such variable.");
    } else {
      sayAtMost("<value> " + DebugFormatter.of(given));
    }
  }

  private void changeBreakpoints(Bytes[] args) {
    if (args.length == 1 && breakpoints.isEmpty()) {
      say("No breakpoints set. Use 'b <line>' to add one.");
    } else if (args.length == 1) {
      say(breakpoints.size() + " breakpoints set:");
      breakpoints.forEach(this::sayLine);
    }
    for (int i = 1; i < args.length; i++) {
      OptionalLong number = Numbers.parseLong(args[i]);
      if (number.isEmpty()) {
        say("Invalid argument:'" + args[i].toLatin1() + "'");
      } else {
        changeBreakpoint(number.getAsLong());
      }
    }
  }

  private void changeBreakpoint(long number) {
    if (number == 0) {
      breakpoints.clear();
      say("All breakpoints removed.");
    } else if (number < 0) {
      boolean removed = breakpoints.remove((int) -number);
      say(removed ? "Breakpoint removed." : "No breakpoint in the specified line.");
    } else if (breakpoints.size() == MAX_BREAKPOINTS) {
      say("Too many breakpoints set.");
    } else if (number <= source.length && breakpoints.add((int) number)) {
      sayLines(near -> Math.abs(near - number) <= 1);
    } else {
      say("Wrong line number.");
    }
  }

  private void trace() {
    String where = "In ";
    for (DebugFrame call : DebugFrame.of(lua)) {
      say(where + (call.name() == null ? "top level" : call.name()) + ":");
      sayLine(call.line());
      where = "From ";
    }
  }

  private void evaluate(Bytes[] args) {
    String code = String.join(" ", Arrays.stream(args).skip(1).map(Bytes::toLatin1).toList());
    try {
      sayAtMost("<retval> " + DebugFormatter.of(Results.first(compiled(code).call())));
    } catch (LuaSyntaxError e) {
      say("<error> " + e.text().toLatin1());
    } catch (LuaError e) {
      say("<error> " + (e.value() instanceof LuaTable table ? table.get("err") : e.getMessage()));
    }
  }

  /** Compiles code as an expression if possible, otherwise as statements. */
  private LuaFunction compiled(String code) {
    try {
      return lua.compile(Bytes.fromLatin1("return " + code), "@ldb_eval");
    } catch (LuaSyntaxError e) {
      return lua.compile(Bytes.fromLatin1(code), "@ldb_eval");
    }
  }

  private void runCommand(Bytes[] args) {
    if (args.length == 1) {
      sayUnknown();
      return;
    }
    steps = true; // The value is only shown when the script stops.
    Object redis = lua.globals().get("redis");
    if (redis instanceof LuaTable library && library.get("pcall") instanceof LuaFunction pcall) {
      pcall.callAll(Arrays.copyOfRange(args, 1, args.length));
    }
    steps = false;
  }

  private void limitLength(Bytes[] args) {
    if (args.length == 2) {
      int length = number(args, 1, 0);
      knowsOfLongest = true;
      longest = length == 0 ? 0 : Math.max(length, MIN_LENGTH);
    }
    say(
        longest == 0
            ? "<value> replies are unlimited."
            : "<value> replies are truncated at " + longest + " bytes.");
  }
}
