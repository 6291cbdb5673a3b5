package io.holdfast.server.scripting;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.HashSlot;
import io.holdfast.server.engine.CommandChecks;
import io.holdfast.server.engine.CommandExecutor;
import io.holdfast.server.engine.client.Tracking;
import io.holdfast.server.engine.command.Acl;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.CommandFlag;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.CommandTable;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.engine.stats.Stats;
import io.holdfast.server.host.Host;
import io.holdfast.server.host.RedisLog;
import io.holdfast.server.protocol.Reply;
import io.holdfast.server.scripting.lua.LuaError;
import io.holdfast.server.scripting.lua.LuaTable;
import java.io.Serial;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An execution of a script or function: the commands that it may call, and how it is stopped if it
 * takes too long.
 */
final class ScriptRun {

  /** Ends a script. It is a Java error, so that pcall cannot catch it. */
  private static final class Killed extends Error {
    @Serial private static final long serialVersionUID = 1;

    final int line;

    Killed(int line) {
      super(null, null, false, false);
      this.line = line;
    }
  }

  /** Scripts and functions. */
  enum Kind {
    SCRIPT("@user_script", "SCRIPT KILL"),
    FUNCTION("@user_function", "FUNCTION KILL");

    private final String chunk;
    private final String killedBy;

    Kind(String chunk, String killedBy) {
      this.chunk = chunk;
      this.killedBy = killedBy;
    }

    /** Returns the name of the source in messages. */
    String chunk() {
      return chunk;
    }

    /** Returns the command that ends it. */
    String killedBy() {
      return killedBy;
    }

    /** Returns the BUSY error that other clients receive. */
    String busyReply() {
      return "BUSY Redis is busy running a script. You can only call "
          + killedBy
          + " or SHUTDOWN NOSAVE.";
    }
  }

  /**
   * What is running, for messages.
   *
   * @param name the digest of a script, or the name of a function
   */
  record Identity(Kind kind, String name) {}

  /**
   * The restrictions.
   *
   * @param readOnly whether it must not write
   * @param allowsOom whether it may write when memory is full
   * @param allSlots whether it may use keys of several hash slots
   */
  record Permissions(boolean readOnly, boolean allowsOom, boolean allSlots) {}

  private static final int NO_SLOT = -1;

  /** The parts of the server that a script's commands need. */
  record Services(
      CommandTable commands,
      CommandExecutor executor,
      CommandChecks checks,
      Stats stats,
      Tracking tracking) {}

  private final CommandTable commands;
  private final ServerConfig config;
  private final CommandExecutor executor;
  private final CommandChecks gates;
  private final Host host;
  private final Stats stats;
  private final Tracking tracking;
  private final Session session;
  private final Call call;
  private final Identity identity;
  private final Permissions rights;
  private final long beganNanos;
  private int slot = NO_SLOT;
  private boolean tooLong;
  private boolean wrote;
  private boolean killed;
  private @Nullable Debugger debugger;

  ScriptRun(Services server, Session session, Call call, Identity identity, Permissions rights) {
    this.commands = server.commands();
    this.config = call.config();
    this.executor = server.executor();
    this.gates = server.checks();
    this.host = call.host();
    this.stats = server.stats();
    this.tracking = server.tracking();
    this.session = session;
    this.call = call;
    this.identity = identity;
    this.rights = rights;
    this.beganNanos = host.nanoTime();
  }

  /** Sets the debugger, which is notified of the script's commands. */
  void debuggedBy(@Nullable Debugger other) {
    debugger = other;
  }

  /** Returns what is running. */
  Identity identity() {
    return identity;
  }

  /** Returns the request that has started it. */
  Call request() {
    return call;
  }

  /** Returns its running time. */
  long millis() {
    return (host.nanoTime() - beganNanos) / 1_000_000;
  }

  /** Returns the session of its commands. */
  Session session() {
    return session;
  }

  /** Returns whether it has run for longer than {@code busy-reply-threshold}. */
  boolean isTooLong() {
    return tooLong;
  }

  /**
   * Returns whether it has changed the data, so that stopping it would leave an inconsistent state.
   */
  boolean hasWritten() {
    return wrote;
  }

  /** Ends it at the next call of {@link #beat}. */
  void kill() {
    killed = true;
  }

  /** Called regularly while it runs. Serves other clients if it takes too long. */
  void beat(int line) {
    if (!tooLong) {
      tooLong = millis() >= config.busyReplyMillis.get();
      if (tooLong) {
        RedisLog.WARNING.log(
            ("Slow script detected: still in execution after %s milliseconds. You can try killing"
                    + " the script using the %s command. Script name is: %s.")
                .formatted(millis(), identity.kind().killedBy(), identity.name()));
      }
    }
    if (tooLong) {
      host.pollWhileBusy();
    }
    if (killed || host.isEnding()) {
      throw new Killed(line);
    }
  }

  /** Runs the body; its errors come out as the reply that Redis gives. */
  @Nullable Object call(Supplier<@Nullable Object> body) {
    try {
      return body.get();
    } catch (LuaError e) {
      throw new CommandError(
          withPlace(message(e.value()), e.source(), e.line()), isCounted(e.value()));
    } catch (Killed e) {
      throw new CommandError(
          withPlace(
              "ERR Script killed by user with SCRIPT KILL...", // Also for functions.
              identity.kind().chunk(),
              e.line));
    }
  }

  static String message(@Nullable Object value) {
    if (value instanceof LuaTable table) {
      Object err = table.get("err");
      return err instanceof Bytes || err instanceof Double
          ? CStrings.of(Bytes.fromLatin1(ReplyToLua.text(err)))
          : "ERR unknown error";
    }
    return "ERR " + (value instanceof Bytes text ? CStrings.of(text) : ReplyToLua.text(value));
  }

  /** Returns whether INFO has already counted the error when the command failed. */
  @SuppressWarnings("ReferenceEquality") // The constant is a marker.
  static boolean isCounted(@Nullable Object error) {
    return error instanceof LuaTable table && table.get(ReplyToLua.COUNTED) == Boolean.TRUE;
  }

  private String withPlace(String message, @Nullable String source, int line) {
    return source == null
        ? message
        : "%s script: %s, on %s:%s.".formatted(message, identity.name(), source, line);
  }

  /** Runs a command for the script; a rejection is a reply too. */
  Reply command(Bytes[] words) {
    if (debugger != null) {
      debugger.calls(words);
    }
    CommandSpec spec = commands.find(words);
    if (spec == null) {
      return rejected(null, "ERR Unknown Redis command called from script");
    }
    String rejection = rejection(spec, words);
    if (rejection != null) {
      return rejected(spec, rejection);
    }
    wrote |= spec.writes();
    Reply reply = executor.runForReply(session, spec, words);
    tracking.readInScript(call, spec, words);
    if (debugger != null) {
      debugger.answers(reply);
    }
    return reply;
  }

  Reply rejected(@Nullable CommandSpec spec, String rejection) {
    if (debugger != null) {
      debugger.fails(rejection);
    }
    stats.rejected(spec, rejection);
    return new Reply.Failure(rejection);
  }

  /** Returns whether the user of the script may run the command. */
  boolean mayRun(Bytes[] words) {
    CommandSpec spec = commands.find(words);
    if (spec == null) {
      throw new LuaError(
          ReplyToLua.table("err", Bytes.of("ERR Invalid command passed to redis.acl_check_cmd()")));
    }
    return call.acl().mayRun(session, spec, words);
  }

  private @Nullable String rejection(CommandSpec spec, Bytes[] words) {
    if (!spec.acceptsCount(words.length)) {
      return "ERR Wrong number of args calling Redis command from script";
    }
    if ((spec.is(CommandFlag.NOSCRIPT) && config.enforcesNoScript())
        || spec.name().equals(config.refusedInScripts.get())) {
      return "ERR This Redis command is not allowed from script";
    }
    if (rights.readOnly() && (spec.writes() || spec.is(CommandFlag.MAY_REPLICATE))) {
      return "ERR Write commands are not allowed from read-only scripts.";
    }
    if (gates.checkStage(CommandChecks.Stage.LOADING, session, spec, words) != null) {
      return "ERR Can not execute the command on a stale replica";
    }
    String notPermitted = call.acl().rejection(session, spec, words, Acl.Context.SCRIPT);
    if (notPermitted != null) {
      return notPermitted;
    }
    String notWritable = spec.writes() ? writeRefusal(spec, words) : null;
    if (notWritable != null) {
      return notWritable;
    }
    String noMemory =
        spec.is(CommandFlag.DENYOOM) && !wrote && !rights.allowsOom()
            ? gates.checkStage(CommandChecks.Stage.MEMORY, session, spec, words)
            : null;
    if (noMemory != null) {
      return noMemory;
    }
    String elsewhere = gates.checkStage(CommandChecks.Stage.ROUTING, session, spec, words);
    return elsewhere != null || rights.allSlots() || !config.cluster.enabled.get()
        ? elsewhere
        : slotRefusal(spec, words);
  }

  private @Nullable String writeRefusal(CommandSpec spec, Bytes[] words) {
    String notKept = gates.checkStage(CommandChecks.Stage.DISK, session, spec, words);
    return notKept != null
        ? notKept
        : gates.checkStage(CommandChecks.Stage.REPLICATION, session, spec, words);
  }

  /** Checks that all keys are in the hash slot of the first one that was declared or used. */
  private @Nullable String slotRefusal(CommandSpec spec, Bytes[] words) {
    slot = slot == NO_SLOT ? slotOf(call.spec(), call.args()) : slot;
    int wanted = slotOf(spec, words);
    slot = slot == NO_SLOT ? wanted : slot;
    return wanted == NO_SLOT || wanted == slot
        ? null
        : "ERR Script attempted to access keys that do not hash to the same slot";
  }

  private static int slotOf(CommandSpec spec, Bytes[] words) {
    int[] found = {NO_SLOT};
    spec.forEachKey(words, at -> found[0] = HashSlot.of(words[at]));
    return found[0];
  }
}
