package io.holdfast.server.scripting;

import static io.holdfast.server.engine.command.CommandSpec.command;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.CommandExecutor;
import io.holdfast.server.engine.RollbackScope;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.protocol.RespWriter;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * The clients that debug scripts after SCRIPT DEBUG, and whether changes are kept. If they are not,
 * Redis forks and serves others in the meantime; here the others wait, and the data is restored.
 */
final class DebugSessions {

  private enum Mode {
    UNDONE,
    KEPT
  }

  private final CommandExecutor executor;
  private final RollbackScope rehearsal;
  private final ScriptRunner runner;
  private final ScriptCache scripts;
  private final Map<Session, Mode> modes = new WeakHashMap<>(0);

  DebugSessions(
      CommandExecutor executor, RollbackScope rehearsal, ScriptRunner runner, ScriptCache scripts) {
    this.executor = executor;
    this.rehearsal = rehearsal;
    this.runner = runner;
    this.scripts = scripts;
  }

  /** SCRIPT DEBUG. */
  void choose(Call call) {
    if (call.session().out().size() > 0) {
      throw new CommandError("ERR SCRIPT DEBUG must be called outside a pipeline");
    }
    if (call.isOption(2, "no")) {
      modes.remove(call.session());
    } else if (call.isOption(2, "yes")) {
      modes.put(call.session(), Mode.UNDONE);
    } else if (call.isOption(2, "sync")) {
      modes.put(call.session(), Mode.KEPT);
    } else {
      throw new CommandError("ERR Use SCRIPT DEBUG YES/SYNC/NO");
    }
    call.reply().ok();
  }

  /** Rejects EVALSHA for clients that debug, because the debugger needs the source. */
  void rejectDigest(Call call) {
    if (!modes.isEmpty() && modes.containsKey(call.session())) {
      throw new CommandError("ERR Please use EVAL instead of EVALSHA for debugging");
    }
  }

  /** Runs an EVAL in the debugger if its client debugs; returns whether it does. */
  boolean takes(Call call, boolean readOnly) {
    Mode mode = modes.isEmpty() ? null : modes.get(call.session());
    if (mode == Mode.UNDONE) {
      rehearsal.run(() -> debug(call, readOnly));
    } else if (mode == Mode.KEPT) {
      debug(call, readOnly);
    }
    return mode != null;
  }

  /** The reply follows the output of the debugger, and then the connection closes. */
  private void debug(Call call, boolean readOnly) {
    Session session = call.session();
    Bytes source = call.arg(1);
    Debugger debugger = new Debugger(session, runner, scripts.lua(), source);
    CommandSpec watched =
        command(call.spec().name(), -3)
            .handler(inner -> {
              int keys = ScriptCommandGroup.keyCount(inner);
              scripts.runWatched(inner, debugger, keys, readOnly);
            });
    RespWriter reply = new RespWriter();
    reply.resp3(session.out().isResp3());
    runner.debug(debugger, () -> executor.runInside(session, watched, call.args(), reply));
    debugger.end();
    session.out().raw(reply.array(), reply.offset(), reply.size());
    session.closeAfterReply();
  }
}
