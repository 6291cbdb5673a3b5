package io.holdfast.server.engine;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.client.Monitors;
import io.holdfast.server.engine.client.Tracking;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandContext;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.stats.Metrics;
import io.holdfast.server.host.ServerLogger;
import io.holdfast.server.protocol.Reply;
import io.holdfast.server.protocol.ReplyCollector;
import io.holdfast.server.protocol.ReplyWriter;

/** Runs commands that have passed all checks, and records what they do. */
public final class CommandExecutor {

  private static final System.Logger LOG = new ServerLogger(CommandExecutor.class);

  private final CommandContext context;
  private final ExecutionUnit unit;
  private final Metrics metrics;
  private final Monitors monitors;
  private final Tracking tracking;

  CommandExecutor(
      CommandContext context,
      ExecutionUnit unit,
      Metrics metrics,
      Monitors monitors,
      Tracking tracking) {
    this.context = context;
    this.unit = unit;
    this.metrics = metrics;
    this.monitors = monitors;
    this.tracking = tracking;
  }

  /** Runs the request of a client, which may block it. */
  void run(Session session, CommandSpec spec, Bytes[] args) {
    run(new Call(context, session, spec, args, session.out(), true));
  }

  /**
   * Runs a command of a transaction or a script as part of the unit that is open.
   *
   * @param args the request, which the command accepts
   * @param reply where its reply goes
   */
  public void runInside(Session session, CommandSpec spec, Bytes[] args, ReplyWriter reply) {
    run(new Call(context, session, spec, args, reply, false));
  }

  /** Runs a command like {@link #runInside}, and returns the reply as a value. */
  public Reply runForReply(Session session, CommandSpec spec, Bytes[] args) {
    ReplyCollector collector = new ReplyCollector(session.out().isResp3());
    runInside(session, spec, args, collector);
    return collector.reply();
  }

  /** Runs a blocked command again because the key is ready; returns whether it has replied. */
  boolean runAgain(Session session, CommandSpec spec, Bytes[] args, Bytes key, Bytes[] asked) {
    unit.readClock();
    Call call = new Call(context, session, spec, args, session.out(), true);
    call.reexecuteFor(key, asked);
    return run(call);
  }

  private boolean run(Call call) {
    CommandSpec spec = call.spec();
    ReplyWriter reply = call.reply();
    long began = unit.open();
    int mark = reply.mark();
    try {
      if (!call.isReexecuted()) {
        monitors.show(call.session(), spec, call.args(), false);
      }
      spec.run(call);
    } catch (CommandError e) {
      reply.reset(mark);
      metrics.stats().failed(spec, e.isCounted() ? null : e.reply());
      reply.error(e.reply());
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "Command " + spec.name() + " failed", e);
      reply.reset(mark);
      metrics.stats().failed(spec, "ERR");
      reply.error("ERR internal error: " + e);
    } finally {
      // A failed command may have read its keys, too.
      if (call.session().tracking().options() != null) {
        tracking.read(call.session(), spec, call.args());
      }
      long took = unit.commandEnded() - began;
      if (!call.isReexecuted()) {
        monitors.show(call.session(), spec, call.args(), true);
      }
      metrics.commandRan(call, took);
      if (unit.hasSinks()) {
        unit.add(call.propagated());
      }
      if (unit.close()) {
        unit.advanceKeys();
      }
    }
    return !call.waits();
  }

  /** Replays a command from the append-only file: counts changes, but propagates nothing. */
  public void replay(Session session, CommandSpec spec, Bytes[] args) {
    int mark = session.out().mark();
    unit.run(() -> {
      Call call = new Call(context, session, spec, args, session.out(), false);
      try {
        spec.run(call);
        metrics.stats().changed(call.dirty());
      } catch (CommandError e) {
        LOG.log(System.Logger.Level.DEBUG, "Replayed command {0} failed", spec.name());
      }
    });
    session.out().reset(mark);
  }
}
