package io.holdfast.server.engine.client;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandFlag;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.command.TrackingOptions;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.engine.config.ServerVersion;
import io.holdfast.server.host.Host;
import io.holdfast.server.keyspace.Database;
import io.holdfast.server.keyspace.KeyspaceListener;
import io.holdfast.server.protocol.RespWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Client side caching: remembers which sessions have read which key, and sends them an invalidation
 * when it changes. Each key is reported once until it is read again. Changes that are broadcast by
 * prefix are collected during an event loop iteration and sent together.
 */
public final class Tracking implements KeyspaceListener {

  private static final Bytes CHANNEL = Bytes.of("__redis__:invalidate");

  private final Host host;
  private final ServerConfig config;
  private final ClientRegistry clients;
  private final Map<Bytes, Set<Session>> readers = new HashMap<>();
  private final Map<Bytes, Set<Session>> byPrefix = new TreeMap<>();
  // The keys that have changed below each prefix since the last broadcast, with the session that
  // changed them.
  private final Map<Bytes, Map<Bytes, @Nullable Session>> changedByPrefix = new TreeMap<>();
  // Keys that the running command has changed and that its client tracks; null for all keys. Sent
  // after the reply.
  private final List<@Nullable Bytes> ownChanges = new ArrayList<>();
  private boolean broadcastScheduled;
  private boolean forgetScheduled;
  private int sessions;

  public Tracking(Host host, ServerConfig config, ClientRegistry clients) {
    this.host = host;
    this.config = config;
    this.clients = clients;
  }

  /** Returns the number of sessions that use tracking. */
  public int sessions() {
    return sessions;
  }

  /** Returns the number of tracked keys. */
  public int keys() {
    return readers.size();
  }

  /** Returns the total number of sessions over all tracked keys. */
  public long items() {
    return readers.values().stream().mapToLong(Set::size).sum();
  }

  /** Returns the number of prefixes that are broadcast. */
  public int prefixes() {
    return byPrefix.size();
  }

  /** Turns tracking on for the session, or changes its options. */
  public void begin(Session session, TrackingOptions options) {
    if (session.tracking().options() == null) {
      sessions++;
    }
    session.tracking().begin(options);
    for (Bytes prefix : options.prefixes()) {
      byPrefix.computeIfAbsent(prefix, any -> new LinkedHashSet<>()).add(session);
    }
  }

  /** Turns tracking off for the session. */
  public void end(Session session) {
    TrackingOptions options = session.tracking().options();
    if (options == null) {
      return;
    }
    sessions--;
    session.tracking().end();
    for (Bytes prefix : options.prefixes()) {
      Set<Session> told = byPrefix.get(prefix);
      if (told != null && told.remove(session) && told.isEmpty()) {
        byPrefix.remove(prefix);
        changedByPrefix.remove(prefix);
      }
    }
  }

  /** Remembers the keys that a command of the session has read. */
  public void read(Session session, CommandSpec spec, Bytes[] args) {
    // In this case, only the commands of the script count as reading.
    boolean runsScript = spec.is(CommandFlag.SKIP_MONITOR);
    if (spec.is(CommandFlag.READONLY) && !runsScript) {
      remember(session, spec, args);
    }
  }

  /**
   * Remembers keys after a script has run a command that reads. Since Redis 7.2 the client tracks
   * the keys of that command; before, it tracked those that it had passed to the script, whichever
   * keys the command used.
   */
  public void readInScript(Call script, CommandSpec spec, Bytes[] args) {
    if (!spec.is(CommandFlag.READONLY)) {
      return;
    }
    if (config.isAtLeast(ServerVersion.V7_2)) {
      remember(script.session(), spec, args);
    } else {
      remember(script.session(), script.spec(), script.args());
    }
  }

  private void remember(Session session, CommandSpec spec, Bytes[] args) {
    TrackingOptions options = session.tracking().options();
    if (options == null
        || options.broadcast()
        || (options.optIn() && !session.tracking().isCaching())
        || (options.optOut() && session.tracking().isCaching())) {
      return;
    }
    spec.forEachKey(
        args, at -> readers.computeIfAbsent(args[at], any -> new LinkedHashSet<>()).add(session));
    limitTableSoon();
  }

  /** Before the next command, as in Redis. */
  public void limitTableSoon() {
    if (isFull() && !forgetScheduled) {
      forgetScheduled = true;
      host.after(Duration.ZERO, this::forgetSome);
    }
  }

  private boolean isFull() {
    long most = config.trackingMostKeys.get();
    return most > 0 && readers.size() > most;
  }

  /**
   * Removes keys while there are too many, and sends invalidations for them as if they had changed.
   */
  private void forgetSome() {
    forgetScheduled = false;
    while (isFull()) {
      forget(null, readers.keySet().iterator().next());
    }
  }

  @Override
  public void changed(Database database, Bytes key) {
    Session by = clients.running();
    if (readers.isEmpty() && byPrefix.isEmpty()) {
      return;
    }
    rememberForBroadcast(by, key);
    forget(by, key);
  }

  private void forget(@Nullable Session by, Bytes key) {
    Set<Session> told = readers.remove(key);
    if (told == null) {
      return;
    }
    for (Session session : told) {
      TrackingOptions options = session.tracking().options();
      if (options == null || options.broadcast() || (session == by && options.noLoop())) {
        continue;
      }
      if (session == by) {
        ownChanges.add(key);
      } else {
        tell(session, options, List.of(key));
      }
    }
  }

  /** Called when all keys have been removed. Invalidates the whole cache of each session. */
  public void flushed() {
    Session by = clients.running();
    for (Session session : clients.all()) {
      TrackingOptions options = session.tracking().options();
      if (options != null && session == by) {
        ownChanges.add(null);
      } else if (options != null) {
        tell(session, options, null);
      }
    }
    readers.clear();
  }

  /** Sends the invalidations that the command itself has caused, behind its reply. */
  public void commandEnded(Session session) {
    if (session.tracking().isCaching()
        && session.transaction() == null
        && !session.lastCommand().startsWith("client|")) {
      session.tracking().caching(false); // CLIENT CACHING applies only to the next command.
    }
    tellOwnChanges(session);
  }

  /**
   * Notifies the session of the running command about the tracked keys that it has changed so far.
   */
  public void tellOwnChanges(Session session) {
    if (ownChanges.isEmpty()) {
      return;
    }
    TrackingOptions options = session.tracking().options();
    if (options != null) {
      for (Bytes key : ownChanges) {
        tell(session, options, key == null ? null : List.of(key));
      }
    }
    ownChanges.clear();
  }

  // ---- broadcasting

  private void rememberForBroadcast(@Nullable Session by, Bytes key) {
    for (Bytes prefix : byPrefix.keySet()) {
      if (key.startsWith(prefix)) {
        changedByPrefix.computeIfAbsent(prefix, any -> new TreeMap<>()).put(key, by);
        if (!broadcastScheduled) {
          broadcastScheduled = true;
          host.after(Duration.ZERO, this::broadcast);
        }
      }
    }
  }

  private void broadcast() {
    broadcastScheduled = false;
    changedByPrefix.forEach((prefix, changes) -> {
      for (Session session : List.copyOf(byPrefix.getOrDefault(prefix, Set.of()))) {
        broadcast(session, changes);
      }
    });
    changedByPrefix.clear();
  }

  private void broadcast(Session session, Map<Bytes, @Nullable Session> changes) {
    TrackingOptions options = session.tracking().options();
    if (options == null) {
      return;
    }
    List<Bytes> keys = new ArrayList<>();
    changes.forEach((key, by) -> {
      if (!options.noLoop() || by != session) {
        keys.add(key);
      }
    });
    if (!keys.isEmpty()) {
      tell(session, options, keys);
    }
  }

  // ---- sending invalidations

  /**
   * Sends the message to the session, or to the one that it redirects to. A null list means all
   * keys.
   */
  private void tell(Session session, TrackingOptions options, @Nullable List<Bytes> keys) {
    Session target = options.redirect() == 0 ? session : clients.find(options.redirect());
    if (target == null) {
      redirectIsBroken(session, options);
      return;
    }
    RespWriter out = target.out();
    if (out.isResp3()) {
      out.push(2);
      out.bulk("invalidate");
    } else if (options.redirect() != 0 && target.subscriptions() > 0) {
      out.push(3);
      out.bulk("message");
      out.bulk(CHANNEL);
    } else {
      return; // RESP2 cannot express it.
    }
    if (keys == null) {
      out.nil();
    } else {
      out.array(keys.size());
      keys.forEach(out::bulk);
    }
    target.outputReady();
  }

  private static void redirectIsBroken(Session session, TrackingOptions options) {
    session.tracking().redirectBroken();
    if (session.out().isResp3()) {
      session.out().push(2);
      session.out().bulk("tracking-redir-broken");
      session.out().integer(options.redirect());
      session.outputReady();
    }
  }
}
